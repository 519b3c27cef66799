"""Several calls of the JSON API in one request."""

from __future__ import annotations

import email
import email.policy
from collections.abc import Callable
from urllib.parse import urlsplit

from werkzeug.test import EnvironBuilder
from werkzeug.wrappers import Request, Response

from clickhouse_byoc.local.gcp.storage.refusal import INVALID, RefusedError

PATH = "/batch/storage/v1"
MAX_CALLS = 100
BORDER = "batch_of_answers"


def answers(request: Request, call: Callable[[Request], Response]) -> Response:
    head = f"Content-Type: {request.headers.get('Content-Type', '')}\r\n\r\n".encode()
    message = email.message_from_bytes(head + request.get_data(), policy=email.policy.HTTP)
    parts = list(message.iter_parts()) if message.is_multipart() else []
    if not 0 < len(parts) <= MAX_CALLS:
        raise RefusedError(INVALID, f"a batch has 1 to {MAX_CALLS} calls, not {len(parts)}")
    made = [
        f"--{BORDER}\r\nContent-Type: application/http\r\n\r\n{as_text(call(parse_part(part)))}\r\n"
        for part in parts
    ]
    text = "".join([*made, f"--{BORDER}--\r\n"])
    return Response(text, content_type=f"multipart/mixed; boundary={BORDER}")


def parse_part(part: email.message.Message) -> Request:
    text = part.get_payload(decode=True)
    assert isinstance(text, bytes)
    line = text.decode().lstrip().splitlines()[0]
    method, target, _ = line.split(" ")
    url = urlsplit(target)
    return Request(
        EnvironBuilder(method=method, path=url.path, query_string=url.query).get_environ()
    )


def as_text(answer: Response) -> str:
    headers = "".join(f"{name}: {value}\r\n" for name, value in answer.headers)
    return f"HTTP/1.1 {answer.status}\r\n{headers}\r\n{answer.get_data(as_text=True)}"
