"""Puts the statement that a client has sent into the query log, beside its translation.

All requests for one statement have the same mark, which the log keeps: as their Referer, or as
the OS user of a native query. The first one has the typed text, and the last one the result that
the client got. The text is sent as `EXPLAIN AST`, which runs nothing. That checks its syntax, and
the server hides secrets only in queries that it parses.
"""

from __future__ import annotations

import re
import uuid

from clickhouse_byoc.contract.ingress import HELPER_QUERY
from clickhouse_byoc.sql.forms import READ_LIMITS, Record, Reply, StepError

EXPLAIN = b"EXPLAIN AST "
POSITION = re.compile(r"(?:(?<=failed at position )|(?<=\(line 1, col ))\d+")
MARK_PREFIX = "byoc-statement-"
RECORD_PREFIX = f"{HELPER_QUERY}record-"
"""Of the ids of queries that exist only for the log. One can end with `:` and an error code."""


def new_mark() -> str:
    return f"{MARK_PREFIX}{uuid.uuid4()}"


def helper_id() -> str:
    return f"{HELPER_QUERY}{uuid.uuid4()}"


def text_record(typed: bytes) -> Record:
    return Record(EXPLAIN + typed, {"query_id": f"{RECORD_PREFIX}{uuid.uuid4()}"})


def check_record(reply: Reply) -> None:
    """Raises StepError unless the text was parsed. Its tree may exceed a limit on results."""
    if reply.code not in ("", *READ_LIMITS):
        text = POSITION.sub(lambda found: str(int(found[0]) - len(EXPLAIN)), reply.text)
        raise StepError(Reply(reply.code, text))


def result_record(code: str) -> Record:
    """For a result other than that of the last request, as after the cleanup of a failed step."""
    return Record(b"SELECT 1", {"query_id": f"{RECORD_PREFIX}{uuid.uuid4()}:{code}"})
