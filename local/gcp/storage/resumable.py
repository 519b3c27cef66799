"""Uploads in several requests. https://cloud.google.com/storage/docs/resumable-uploads"""

from __future__ import annotations

import re
import secrets
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from werkzeug.wrappers import Request, Response

from clickhouse_byoc.local.gcp.storage.refusal import INVALID, NO_UPLOAD, RefusedError

RANGE = re.compile(r"bytes (?:(?P<first>\d+)-\d+|\*)/(?P<total>\d+|\*)")
CHUNK_BYTES = 256 * 1024
"""All chunks but the last are multiples of this."""
INCOMPLETE = 308
Finish = Callable[[Mapping[str, str], str, bytes], Response]
"""Stores an object, given its description, its content type and its content."""


@dataclass(kw_only=True)
class Upload:
    about: Mapping[str, str]
    kind: str
    content: bytearray = field(default_factory=bytearray)


class ResumableUploads:
    def __init__(self) -> None:
        self.open: dict[str, Upload] = {}

    def begin(self, request: Request, about: Mapping[str, str]) -> Response:
        name = secrets.token_urlsafe()
        kind = request.headers.get("X-Upload-Content-Type", "application/octet-stream")
        self.open[name] = Upload(about=about, kind=kind)
        return Response(headers={"Location": f"{request.url}&upload_id={name}"})

    def receive(self, request: Request, finish: Finish) -> Response:
        name, chunk = request.args.get("upload_id", ""), request.get_data()
        if name not in self.open:
            raise RefusedError(NO_UPLOAD)
        upload, given = self.open[name], RANGE.fullmatch(request.headers.get("Content-Range", ""))
        if given is None or int(given["first"] or 0) > len(upload.content):
            raise RefusedError(INVALID, f"Content-Range must begin by byte {len(upload.content)}")
        first = int(given["first"] or len(upload.content))
        last = given["total"] == str(first + len(chunk))
        if not last and len(chunk) % CHUNK_BYTES:
            raise RefusedError(INVALID, f"a chunk must be a multiple of {CHUNK_BYTES} bytes")
        upload.content += chunk[len(upload.content) - first :]
        if last:
            del self.open[name]
            return finish(upload.about, upload.kind, bytes(upload.content))
        received = {"Range": f"bytes=0-{len(upload.content) - 1}"} if upload.content else {}
        return Response(status=INCOMPLETE, headers=received)
