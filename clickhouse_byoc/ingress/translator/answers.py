"""The answer of a replica to one request, in the form of HTTP for both protocols."""

from __future__ import annotations

from dataclasses import dataclass, field

import httpx2

from clickhouse_byoc.sql.forms import Reply, failure
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE, NETWORK_ERROR

MAX_ANSWER_BYTES = 8 << 20
"""Of a schema statement or a question. The results of queries are streamed."""
STATUSES = {
    **dict.fromkeys(("192", "193", "497", "516"), httpx2.codes.FORBIDDEN),
    **dict.fromkeys(("46", "47", "60", "81", "115"), httpx2.codes.NOT_FOUND),
    "194": httpx2.codes.UNAUTHORIZED,
    "202": httpx2.codes.SERVICE_UNAVAILABLE,
    "290": httpx2.codes.CONTENT_TOO_LARGE,
    NETWORK_ERROR: httpx2.codes.BAD_GATEWAY,
}


@dataclass(frozen=True, kw_only=True)
class Answer:
    status: int = httpx2.codes.OK
    headers: httpx2.Headers = field(default_factory=httpx2.Headers)
    body: bytes = b""
    """The body as the server sent it, possibly compressed."""

    @staticmethod
    def of(error: Reply) -> Answer:
        headers = {EXCEPTION_CODE: error.code, "Content-Type": "text/plain; charset=UTF-8"}
        return Answer(
            status=STATUSES.get(error.code, httpx2.codes.BAD_REQUEST),
            headers=httpx2.Headers(headers),
            body=f"{error.text}\n".encode(),
        )

    @property
    def ok(self) -> bool:
        return not self.code

    @property
    def code(self) -> str:
        """An error without a code is from the activator."""
        otherwise = "" if self.status == httpx2.codes.OK else NETWORK_ERROR
        return str(self.headers.get(EXCEPTION_CODE, otherwise))

    @property
    def reply(self) -> Reply:
        return Reply(self.code, self.body.decode(errors="replace").strip())


def no_answer(address: str, cause: str) -> Answer:
    message = f"The connection to the replica at {address} failed ({cause})."
    return Answer.of(failure(NETWORK_ERROR, message).reply)
