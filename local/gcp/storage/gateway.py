"""storage.googleapis.com for objects, as a WSGI application.

The local Google Cloud tells it which buckets exist, who may use them, and whose a token is.
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterable
from typing import Any

from werkzeug.wrappers import Request, Response

from clickhouse_byoc.local import object_age
from clickhouse_byoc.local.gcp.storage import batch
from clickhouse_byoc.local.gcp.storage.access import Buckets
from clickhouse_byoc.local.gcp.storage.bucket_api import BucketApi
from clickhouse_byoc.local.gcp.storage.json_api import OBJECTS, JsonApi
from clickhouse_byoc.local.gcp.storage.objects import Objects
from clickhouse_byoc.local.gcp.storage.refusal import UNKNOWN_TOKEN, RefusedError
from clickhouse_byoc.local.gcp.storage.xml_api import XmlApi

log = logging.getLogger(__name__)

BUCKETS = "/storage/v1/"
MemberOf = Callable[[str], str | None]
"""The member that a token belongs to; None if it is not valid."""


class StorageApplication:
    def __init__(self, buckets: Buckets, member_of: MemberOf, api_url: str = "") -> None:
        """`api_url` is that of the local Google Cloud, which answers calls about buckets."""
        self.member_of = member_of
        self.objects = Objects()
        self.xml, self.json = XmlApi(self.objects, buckets), JsonApi(self.objects, buckets)
        self.buckets = BucketApi(objects=self.objects, buckets=buckets, url=api_url)

    def __call__(self, environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
        request = Request(environ)
        return self.answer(request)(environ, start_response)

    def answer(self, request: Request) -> Response:
        if request.path == object_age.PATH:
            return object_age.age_objects(request, self.objects.backdate)
        if request.path == batch.PATH:
            return self.answer_json(request, self.answer_batch)
        if OBJECTS.fullmatch(request.path):
            return self.answer_json(request, self.json.answer)
        if request.path.startswith(BUCKETS):
            return self.answer_json(request, self.buckets.answer)
        try:
            return self.xml.answer(request, self.caller(request))
        except RefusedError as refusal:
            log.info("%s %s: %s", request.method, request.path, refusal)
            return refusal.as_xml()

    def answer_json(
        self, request: Request, answer: Callable[[Request, str | None], Response]
    ) -> Response:
        try:
            return answer(request, self.caller(request))
        except RefusedError as refusal:
            log.info("%s %s: %s", request.method, request.path, refusal)
            return refusal.as_json()

    def answer_batch(self, request: Request, member: str | None) -> Response:
        def call(each: Request) -> Response:
            try:
                return self.json.answer(each, member)
            except RefusedError as refusal:
                return refusal.as_json()

        return batch.answers(request, call)

    def caller(self, request: Request) -> str | None:
        """Returns None without credentials, and raises RefusedError for invalid ones."""
        given = request.headers.get("Authorization")
        if given is None:
            return None
        scheme, _, token = given.partition(" ")
        member = self.member_of(token) if scheme == "Bearer" else None
        if member is None:
            raise RefusedError(UNKNOWN_TOKEN)
        return member
