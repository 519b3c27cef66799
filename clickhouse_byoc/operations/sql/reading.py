"""Reads rows from a service with an internal query."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any
from urllib.parse import urlencode

import httpx2

from clickhouse_byoc.common.lines import split_lines
from clickhouse_byoc.errors import UnreachableError
from clickhouse_byoc.operations.sql.console import check
from clickhouse_byoc.operations.sql.target import Target


@contextmanager
def connection_errors() -> Iterator[None]:
    try:
        yield
    except httpx2.HTTPError as error:
        raise UnreachableError(f"The connection failed: {error}.") from error


def read_rows(
    client: httpx2.Client, target: Target, statement: str, parameters: Mapping[str, str]
) -> list[dict[str, Any]]:
    """The statement's format is JSONEachRow."""
    given = {f"param_{name}": escaped(value) for name, value in parameters.items()}
    answer = client.post(
        f"{target.base}?{urlencode(given)}", headers=target.headers(), content=statement.encode()
    )
    check(answer)
    return [json.loads(line) for line in split_lines(answer.text)]


def escaped(text: str) -> str:
    """The server reads parameters like fields of a TabSeparated file."""
    return text.replace("\\", "\\\\").replace("\t", "\\t").replace("\n", "\\n")
