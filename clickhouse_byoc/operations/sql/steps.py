"""Converts between HTTP responses and the replies that the steps of a statement get."""

from __future__ import annotations

import httpx

from clickhouse_byoc.sql.refusals import EXCEPTION_CODE, NETWORK_ERROR
from clickhouse_byoc.sql.steps import Reply

WHOLE_ANSWER = {"wait_end_of_query": "1", "http_write_exception_in_output_format": "0"}
"""These settings make every error appear in the headers, with a plain-text message."""


def reply_of(answer: httpx.Response) -> Reply:
    """The response must already have been read."""
    code = answer.headers.get(EXCEPTION_CODE, "" if answer.is_success else NETWORK_ERROR)
    return Reply(code, answer.text.strip())


def response_of(reply: Reply) -> httpx.Response:
    if not reply.code:
        return httpx.Response(httpx.codes.OK, stream=httpx.ByteStream(b""))
    headers, body = {EXCEPTION_CODE: reply.code}, httpx.ByteStream(reply.text.encode())
    return httpx.Response(httpx.codes.BAD_REQUEST, headers=headers, stream=body)
