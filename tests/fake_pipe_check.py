"""A stand-in for the check of a new pipe, where no service runs."""

from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from unittest.mock import patch

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.errors import InvalidRequestError

MODULE = "clickhouse_byoc.operations.pipes.pipes"
ABSENT = "absent"
"""The only database that does not exist."""


def check_pipe(_replica: None, draft: Pipe) -> list[str]:
    if draft.destination.database == ABSENT:
        raise InvalidRequestError(f"ClickHouse has no database {ABSENT}.")
    return ["CREATE TABLE orders"]


@contextmanager
def fake_pipe_check() -> Iterator[None]:
    with (
        patch(f"{MODULE}.open_replica", lambda *_: nullcontext()),
        patch(f"{MODULE}.check_pipe", check_pipe),
        patch(f"{MODULE}.with_delimiter", lambda _, draft: draft),
    ):
        yield
