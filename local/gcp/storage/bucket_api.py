"""Calls about buckets themselves, which the API of the local Google Cloud answers."""

from __future__ import annotations

import re
from dataclasses import dataclass

import requests
from werkzeug.wrappers import Request, Response

from clickhouse_byoc.local.gcp.storage.access import Buckets, require
from clickhouse_byoc.local.gcp.storage.json_api import json_response
from clickhouse_byoc.local.gcp.storage.objects import Objects
from clickhouse_byoc.local.gcp.storage.refusal import NOT_EMPTY, NOT_HERE, RefusedError

BUCKET = re.compile(r"/storage/v1/b/(?P<name>[^/]+)")
FORWARDED_HEADERS = ("Authorization", "Content-Type")
TIMEOUT_S = 30


@dataclass(frozen=True, kw_only=True)
class BucketApi:
    objects: Objects
    buckets: Buckets
    url: str
    """The URL of the local Google Cloud; empty if there is none."""

    def answer(self, request: Request, member: str | None) -> Response:
        found = BUCKET.fullmatch(request.path)
        if not self.url and found and request.method == "GET":
            require(self.buckets, member, "storage.buckets.get", found["name"])
            return json_response({"name": found["name"], **self.buckets.settings(found["name"])})
        if not self.url:
            raise RefusedError(NOT_HERE, f"{request.method} {request.path}")
        if request.method == "DELETE" and found and not self.objects.is_empty(found["name"]):
            raise RefusedError(NOT_EMPTY)
        answer = requests.request(
            request.method,
            f"{self.url}{request.full_path}",
            headers={
                name: request.headers[name] for name in FORWARDED_HEADERS if name in request.headers
            },
            data=request.get_data(),
            timeout=TIMEOUT_S,
        )
        kind = answer.headers.get("Content-Type")
        return Response(answer.content, answer.status_code, content_type=kind)
