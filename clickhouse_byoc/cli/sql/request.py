"""Runs one statement over ClickHouse's HTTP interface and prints its rows."""

from __future__ import annotations

import json
import re
import sys
import time
import uuid
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

import httpx2

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.output import say
from clickhouse_byoc.common.lines import stream_lines
from clickhouse_byoc.operations.durations import duration
from clickhouse_byoc.operations.sql.target import Target

PIPE_FORMAT = "TabSeparated"
TABLE_FORMAT = "JSONCompactStringsEachRowWithNamesAndTypes"
FORMAT_HEADER = "x-clickhouse-format"
SUMMARY_HEADER = "x-clickhouse-summary"
EXCEPTION_HEADER = "x-clickhouse-exception-code"
SERVER_ERROR = re.compile(r"Code: \d+\. DB::Exception: [^\r\n]*")
OK = 200
CHUNK_BYTES = 1 << 16


@dataclass(frozen=True, kw_only=True)
class Request:
    statement: bytes
    parameters: Mapping[str, str | list[str]]
    """Database and session."""
    format: str | None = None
    rows: Iterator[bytes] | None = None
    """The data after INSERT ... FORMAT ... ."""
    expects_rows: bool = False

    def body(self) -> Iterator[bytes]:
        yield self.statement
        if self.rows is not None:
            yield b"\n"
            yield from self.rows


def send(client: httpx2.Client, target: Target, request: Request) -> None:
    """Raises CliError with ClickHouse's message if the statement fails."""
    started_s = time.monotonic()
    query_id = str(uuid.uuid4())
    table = request.format is None and sys.stdout.isatty()
    try:
        with client.stream(
            "POST",
            target.base,
            params=parameters(request, query_id, table=table),
            headers=target.headers(),
            content=request.body(),
        ) as response:
            refuse_errors(response)
            count = print_answer(response, table=table)
            if request.expects_rows and received_nothing(response):
                say("The INSERT received no rows.")
    except httpx2.RemoteProtocolError as error:
        raise CliError(f"The response was interrupted: {error}", see_log(query_id)) from error
    except httpx2.HTTPError as error:
        raise CliError(
            f"The service is not responding: {error or type(error).__name__}",
            "`byoc service list` shows whether its replicas are ready.",
        ) from error
    except KeyboardInterrupt:
        raise CliError("Interrupted; the query may still run.", kill(query_id)) from None
    if table:
        say(f"{outcome(response, count)} in {duration(time.monotonic() - started_s)}")


def outcome(response: httpx2.Response, printed: int | None) -> str:
    """Counts the rows printed, or else those written, which include those of materialized views."""
    if printed is not None:
        return rows_text(printed)
    written = int(summary_of(response).get("written_rows", 0))
    return f"{rows_text(written)} written" if written else "done"


def rows_text(count: int) -> str:
    return "1 row" if count == 1 else f"{count:,} rows"


def summary_of(response: httpx2.Response) -> dict[str, str]:
    return dict(json.loads(response.headers.get(SUMMARY_HEADER, "{}")))


def parameters(request: Request, query_id: str, *, table: bool) -> dict[str, str | list[str]]:
    asked = request.format or (TABLE_FORMAT if table else PIPE_FORMAT)
    return {**request.parameters, "default_format": asked, "query_id": query_id}


def refuse_errors(response: httpx2.Response) -> None:
    if response.status_code == OK:
        return
    text = last_of(response)
    if EXCEPTION_HEADER in response.headers:
        raise CliError(server_error(text) or text.strip())
    # The activator answers like this if it may not wake the service.
    raise CliError(f"HTTP {response.status_code}: {text.strip() or response.reason_phrase}")


def received_nothing(response: httpx2.Response) -> bool:
    """This happens, for example, with a file that has only a header."""
    return summary_of(response).get("read_rows") == "0"


def last_of(response: httpx2.Response) -> str:
    """The end of a response, where the error follows the rows already sent."""
    tail = b""
    for chunk in response.iter_bytes():
        tail = (tail + chunk)[-CHUNK_BYTES:]
    return tail.decode(errors="replace")


def server_error(text: str) -> str | None:
    found = SERVER_ERROR.findall(text)
    return found[-1] if found else None


def print_answer(response: httpx2.Response, *, table: bool) -> int | None:
    """Returns the number of rows if they are printed as a table."""
    # The statement may set its own format.
    if not table or response.headers.get(FORMAT_HEADER, TABLE_FORMAT) != TABLE_FORMAT:
        copy(response)
        return None
    from rich.console import Console

    from clickhouse_byoc.cli.sql.rows import print_rows

    return print_rows(stream_lines(response.iter_text()), Console(highlight=False))


def copy(response: httpx2.Response) -> None:
    """Streams the response. A query that fails midway ends it with an error or cuts it off."""
    tail = b""
    try:
        for chunk in response.iter_bytes():
            sys.stdout.buffer.write(chunk)
            tail = (tail + chunk)[-CHUNK_BYTES:]
    except httpx2.RemoteProtocolError as error:
        problem = server_error(tail.decode(errors="replace"))
        raise CliError(problem or f"The response was interrupted: {error}") from error
    finally:
        sys.stdout.buffer.flush()


def see_log(query_id: str) -> str:
    return f"Look for query_id {query_id} in system.query_log."


def kill(query_id: str) -> str:
    return f"To stop it, run: KILL QUERY WHERE query_id = '{query_id}'"
