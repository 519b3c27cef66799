"""Runs statements on one replica, and retries steps after a transient failure."""

from __future__ import annotations

import json
import time
import uuid
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from threading import Event, Thread
from typing import Any, TypeVar

import httpx2

from clickhouse_byoc.errors import OperationError, UnreachableError
from clickhouse_byoc.operations.sql.target import Target
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE
from clickhouse_byoc.warehouses.server.statements import literal

Result = TypeVar("Result")
Row = dict[str, Any]
Settings = Mapping[str, int | str]
Connect = Callable[[], tuple[httpx2.Client, Target]]
"""Opens a connection to one serving replica. Raises UnreachableError while there is none."""

QUERY_PREFIX = "byoc-import-"
RETRY_TIMEOUT_S = 900.0
MAX_PAUSE_S = 30.0
MAX_LONG_ATTEMPTS = 5
RECONNECT_AFTER_S = 60.0
"""The session reconnects between steps, so that it leaves a replica that is being replaced."""
SILENCE = httpx2.Timeout(30, read=1800)
WATCH_INTERVAL_S = 1.0
MAX_ERROR_LENGTH = 600
NETWORK_CODES = frozenset({"32", "198", "209", "210", "279", "519"})
PASSING_CODES = NETWORK_CODES | {
    *("159", "202", "236", "252", "394", "439"),  # timeouts, overload, a stopping server
    *("225", "242", "244", "319", "499", "999"),  # Keeper and object storage
}
SETTINGS: Settings = {
    # A header every two minutes keeps load balancers from closing the connection.
    "send_progress_in_http_headers": 1,
    "http_headers_progress_interval_ms": 120_000,
    "wait_end_of_query": 1,
    "max_query_size": 1 << 24,
    "http_write_exception_in_output_format": 0,
    "default_format": "JSONEachRow",
    "output_format_json_quote_64bit_integers": 0,
    # These also reach the source. A profile on either side must not cut or change a result.
    "max_execution_time": 0,
    "max_rows_to_read": 0,
    "max_bytes_to_read": 0,
    "max_result_rows": 0,
    "max_result_bytes": 0,
    "max_rows_to_group_by": 0,
    "max_rows_to_sort": 0,
    "final": 0,
    "use_query_cache": 0,
    "force_primary_key": 0,
    "force_index_by_date": 0,
    "skip_unavailable_shards": 0,
    "do_not_merge_across_partitions_select_final": 1,
    "query_plan_remove_redundant_sorting": 0,
}


class StatementError(OperationError):
    """The warehouse or the source has refused a statement."""

    def __init__(self, code: str, text: str) -> None:
        self.code = code
        self.text = text
        lines = text.partition("Stack trace")[0].replace("DB::Exception: ", "").split()
        super().__init__(" ".join(lines)[:MAX_ERROR_LENGTH])


class Session:
    """All statements of a step run on the same replica. `hide` removes secrets from errors."""

    def __init__(
        self,
        connect: Connect,
        hide: Callable[[str], str],
        on_retry: Callable[[str], None],
        retry_timeout_s: float = RETRY_TIMEOUT_S,
    ) -> None:
        self.connect = connect
        self.hide = hide
        self.on_retry = on_retry
        self.retry_timeout_s = retry_timeout_s
        self.id = uuid.uuid4().hex[:12]
        self.connection: tuple[httpx2.Client, Target] | None = None
        self.connected_s = 0.0

    def close(self) -> None:
        if self.connection:
            self.connection[0].close()
        self.connection = None

    def run(self, statement: str, settings: Settings | None = None) -> str:
        if self.connection is None:
            self.connection, self.connected_s = self.connect(), time.monotonic()
        client, target = self.connection
        try:
            answer = client.post(
                target.base,
                params={**SETTINGS, "query_id": self.new_query_id(), **(settings or {})},
                headers=target.headers(),
                content=statement.encode(),
                timeout=SILENCE,
            )
        except (httpx2.HTTPError, OperationError, OSError) as error:
            raise UnreachableError(f"The connection to the warehouse failed: {error}") from error
        # After a progress header, the status is 200 even if the statement fails.
        if (code := answer.headers.get(EXCEPTION_CODE)) or not answer.is_success:
            raise StatementError(code or "", self.hide(answer.text or answer.reason_phrase))
        return answer.text

    def rows(self, statement: str, settings: Settings | None = None) -> list[Row]:
        return [json.loads(line) for line in self.run(statement, settings).split("\n") if line]

    def new_query_id(self) -> str:
        return f"{QUERY_PREFIX}{self.id}-{uuid.uuid4().hex[:12]}"

    def insert(self, statement: str, settings: Settings, on_rows: Callable[[int], None]) -> None:
        """Reports the rows written so far while it runs."""
        query_id = self.new_query_id()
        written = f"SELECT written_rows FROM system.processes WHERE query_id = {literal(query_id)}"

        def watch() -> None:
            with suppress(OperationError):  # this only shows progress
                for row in self.rows(written) if self.connection else ():
                    on_rows(row["written_rows"])

        with in_background(watch):
            self.run(statement, {**settings, "query_id": query_id})

    def cancel_inserts(self, session: str = "") -> None:
        """Cancels the INSERTs of one session or all. A server continues them without a client."""
        ours = f"startsWith(query_id, {literal(QUERY_PREFIX + session)})"
        self.run(f"KILL QUERY WHERE {ours} AND query_kind = 'Insert' ASYNC")

    def retry(self, step: Callable[[], Result]) -> Result:
        """The step must be safe to repeat from its start, also on another replica."""
        if time.monotonic() - self.connected_s > RECONNECT_AFTER_S:
            self.close()
        failing_s, pause_s, long_attempts = 0.0, 0.5, 0
        while True:
            started_s = time.monotonic()
            try:
                return step()
            except (StatementError, UnreachableError) as error:
                if isinstance(error, StatementError) and error.code not in PASSING_CODES:
                    raise
                spent_s = time.monotonic() - started_s
                if spent_s > self.retry_timeout_s and long_attempts < MAX_LONG_ATTEMPTS:
                    failing_s, pause_s, long_attempts = 0.0, 0.5, long_attempts + 1
                else:
                    failing_s += spent_s + pause_s
                if failing_s > self.retry_timeout_s:
                    remedy = "Run the command again. It continues where it stopped."
                    raise UnreachableError(error.problem, remedy) from error
                self.on_retry(error.problem)
            self.close()
            time.sleep(pause_s)
            pause_s = min(2 * pause_s, MAX_PAUSE_S)


@contextmanager
def in_background(call: Callable[[], None]) -> Iterator[None]:
    ended = Event()

    def repeat() -> None:
        while not ended.wait(WATCH_INTERVAL_S):
            call()

    thread = Thread(target=repeat, daemon=True)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join(WATCH_INTERVAL_S)
