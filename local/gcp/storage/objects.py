"""moto's S3, which holds the objects, and what Cloud Storage knows about them beyond S3."""

from __future__ import annotations

import threading
import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import timedelta
from typing import Any
from urllib.parse import quote, urlencode
from xml.etree import ElementTree

from moto.moto_server.werkzeug_app import create_backend_app
from werkzeug.test import EnvironBuilder
from werkzeug.wrappers import Response

from clickhouse_byoc.local.gcp.storage.refusal import KINDS, Kind, RefusedError

AUTHORIZATION = (
    "AWS4-HMAC-SHA256 Credential=LOCAL/20260101/us-east-1/s3/aws4_request, SignedHeaders=host,"
    " Signature=0"
)
"""moto answers unsigned requests like a public bucket, and does not check signatures."""
HOST = "localhost"
"""With other host names, moto takes the first label for a bucket name."""


@dataclass(frozen=True, kw_only=True)
class ObjectVersion:
    generation: int
    checksum: str = ""
    """CRC32C in Base64, if it is known."""


@dataclass(frozen=True, kw_only=True)
class SoftDeleted:
    kind: str
    content: bytes
    expires_at: float


class Objects:
    def __init__(self) -> None:
        self.app: Any = create_backend_app("s3")
        self.made: set[str] = set()
        self.written: dict[tuple[str, str], ObjectVersion] = {}
        self.soft_deleted: dict[tuple[str, str, int], SoftDeleted] = {}
        """The key is the bucket, name and generation."""
        self.turn = threading.RLock()
        """Conditional writes hold this lock from checking the object until changing it."""

    def ask(
        self,
        method: str,
        bucket: str,
        key: str = "",
        *,
        query: Mapping[str, str] | None = None,
        headers: Mapping[str, str] | None = None,
        body: bytes = b"",
    ) -> Response:
        path = f"/{bucket}/{quote(key)}" if key else f"/{bucket}"
        asked = EnvironBuilder(
            path=path,
            method=method,
            query_string=urlencode(query or {}),
            headers=dict(headers or {}).items(),
            data=body,
        )
        return self.forward(bucket, asked.get_environ())

    def forward(self, bucket: str, environ: dict[str, Any]) -> Response:
        """Raises RefusedError for what moto refuses."""
        self.make(bucket)
        environ |= {"HTTP_HOST": HOST, "HTTP_AUTHORIZATION": AUTHORIZATION}
        answer = Response.from_app(self.app, environ)
        if answer.status_code >= 400:
            raise refusal_of(answer)
        return answer

    def make(self, bucket: str) -> None:
        """Buckets are created by another API, and here with their first object."""
        with self.turn:
            if bucket not in self.made:
                self.made.add(bucket)
                with suppress(RefusedError):  # somebody else in this process uses moto as well
                    self.ask("PUT", bucket)

    def note(self, bucket: str, key: str, checksum: str = "") -> ObjectVersion:
        """Gives a new version of an object its generation."""
        with self.turn:
            last = self.written.get((bucket, key))
            now = time.time_ns() // 1000
            generation = max(now, last.generation + 1) if last else now
            made = ObjectVersion(generation=generation, checksum=checksum)
            self.written[bucket, key] = made
            return made

    def version(self, bucket: str, key: str) -> ObjectVersion | None:
        return self.written.get((bucket, key))

    def backdate(self, bucket: str, key: str, age: timedelta) -> None:
        """A generation is the time of creation in microseconds."""
        with self.turn:
            if found := self.version(bucket, key):
                generation = found.generation - age // timedelta(microseconds=1)
                self.written[bucket, key] = replace(found, generation=generation)

    def forget(self, bucket: str, key: str) -> None:
        self.written.pop((bucket, key), None)

    def is_empty(self, bucket: str) -> bool:
        """Whether the bucket can be deleted."""
        return not any(name == bucket for name, _ in list(self.written))


def refusal_of(answer: Response) -> RefusedError:
    code, message = f"Error{answer.status_code}", answer.status
    if answer.data:
        try:
            error = ElementTree.fromstring(answer.data)  # noqa: S314 - from moto
        except ElementTree.ParseError:
            message = answer.get_data(as_text=True)[:500]
        else:
            code = error.findtext("Code") or code
            message = error.findtext("Message") or message
    elif answer.status_code == 404:
        code = "NoSuchKey"
    known = KINDS.get(code)
    return RefusedError(
        known or Kind(status=answer.status_code, code=code, reason="invalid", message=message)
    )
