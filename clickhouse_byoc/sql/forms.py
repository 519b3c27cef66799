"""The requests by which a statement is checked and run, and their replies.

Steps are generators that only decide: they yield a request and get its reply. The ingress,
`byoc sql` and the query endpoint each send them.
"""

from __future__ import annotations

import base64
import json
from collections.abc import Callable, Generator, Mapping
from dataclasses import dataclass, field
from typing import Any, TypeVar

NOT_IMPLEMENTED, UNKNOWN_TABLE, UNKNOWN_DATABASE, INCORRECT_DATA = "48", "60", "81", "117"
TIMEOUT_EXCEEDED, ACCESS_DENIED = "159", "497"
VALUE_FORMAT = {b"x-clickhouse-format": b"TSVRaw"}
"""The HTTP header of a question. Unlike `default_format`, it overrides a session's format."""
WHOLE_ANSWER = {"wait_end_of_query": "1", "http_write_exception_in_output_format": "0"}
"""With these HTTP parameters, every error appears in the headers, with a plain-text message."""
IN_BACKGROUND = b"run_query_in_background"
"""No step gets this setting, with which the server answers before it has run."""
QUESTION_TIMEOUT_S = 330
"""The first question may have to wake a service, for which the activator waits five minutes."""
WHOLE_RESULT = (
    b" SETTINGS offset = 0, use_query_cache = 0, read_overflow_mode = 'throw',"
    b" empty_result_for_aggregation_by_empty_set = 0, aggregate_functions_null_for_empty = 0"
)
"""A client's settings must not shorten the answer to a question."""
READ_LIMITS = ("158", "161", "307", "396")
UNLIMITED = (
    b", max_rows_to_read = 0, max_bytes_to_read = 0, max_columns_to_read = 0, max_result_bytes = 0"
)
Result = TypeVar("Result")


@dataclass(frozen=True)
class Form:
    """A statement as it is sent, with the client's settings and these."""

    text: bytes
    settings: Mapping[str, str] = field(default_factory=dict)


class Copy(Form):
    """A step that reads the rows of a query. A cancel interrupts it."""


class Remainder(Form):
    """A step that runs despite a cancel, because the statement has begun to take effect."""


@dataclass(frozen=True, kw_only=True)
class Cleanup(Remainder):
    """A step that needs no session, and may run on any replica that has synced the database."""

    database: str


class Record(Form):
    """A request whose result nobody reads. Only its error counts."""


class Question(Form):
    """A query of ours, whose result is one value in JSON."""


class Wait(Question):
    """A request that waits for replication. It needs no session, and may be abandoned."""


class Page(Wait):
    """A GET request, whose text is the path."""


class Pause(Form):
    """Lets time pass. Its text is the number of seconds."""


@dataclass(frozen=True)
class Reply:
    code: str = ""
    """The error code, if there was an error."""
    text: str = ""

    @property
    def reason(self) -> str:
        return self.text.partition("DB::Exception: ")[2] or self.text

    def with_note(self, note: str) -> Reply:
        return Reply(self.code, f"{self.text} {note}")


Steps = Generator[Form, Reply, Result]


class StepError(Exception):
    """The statement ends, and the client gets this reply."""

    def __init__(self, reply: Reply) -> None:
        super().__init__(reply.code)
        self.reply = reply


def failure(code: str, message: str) -> StepError:
    """Builds an error in the server's format, which clients parse."""
    return StepError(Reply(code, f"Code: {code}. DB::Exception: {message}"))


CANCELLED = failure("394", "The statement was cancelled. (QUERY_WAS_CANCELLED)").reply


def run(form: Form) -> Steps[str]:
    reply = yield form
    if reply.code:
        raise StepError(reply)
    return reply.text


def ask(query: bytes) -> Steps[Any]:
    text = yield from run(Question(query))
    try:
        return json.loads(text)
    except ValueError:
        raise unreadable() from None


def unreadable() -> StepError:
    problem = "The server's answer to a check of the statement cannot be read."
    return failure(INCORRECT_DATA, f"{problem} Reset the settings that change results of queries.")


def select(value: bytes, source: bytes = b"system.one") -> Steps[Any]:
    """Limits on reading do not apply to a schema statement, so they are lifted where allowed."""
    query = b"SELECT toJSONString(%s) FROM %s%s" % (value, source, WHOLE_RESULT)
    try:
        return (yield from ask(query))
    except StepError as error:
        if error.reply.code not in READ_LIMITS:
            raise
    return (yield from ask(query + UNLIMITED))


def select_rows(source: bytes, *columns: bytes) -> Steps[list[list[str]]]:
    texts = b", ".join(b"toString(%s)" % each for each in columns)
    rows: list[list[str]] = yield from select(b"groupArray([%s])" % texts, source)
    return rows


def is_granted(grants: bytes) -> Steps[bool]:
    return bool((yield from ask(b"CHECK GRANT " + grants)) == 1)


def require_grant(grants: bytes) -> Steps[None]:
    if not (yield from is_granted(grants)):
        needed = f"The statement needs the grant {grants.decode(errors='replace')},"
        needed += " and a service and a user that are not read-only."
        raise failure(ACCESS_DENIED, f"Not enough privileges. {needed} (ACCESS_DENIED)")


def run_steps[Result](steps: Steps[Result], send: Callable[[Form], Reply]) -> Result:
    try:
        form = next(steps)
        while True:
            form = steps.send(send(form))
    except StopIteration as end:
        result: Result = end.value
        return result


def login_headers(user: bytes, password: bytes) -> dict[bytes, bytes]:
    """Prefers Base64, since headers cannot hold non-ASCII text or leading and trailing spaces."""
    if b":" in user:  # separates the name from the password
        return {b"x-clickhouse-user": user, b"x-clickhouse-key": password}
    return {b"authorization": b"Basic " + base64.b64encode(user + b":" + password)}
