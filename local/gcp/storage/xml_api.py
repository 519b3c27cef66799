"""The XML API: Amazon's paths and documents under Google's headers."""

from __future__ import annotations

import io
from collections.abc import Iterator
from urllib.parse import unquote
from xml.etree import ElementTree

from werkzeug.wrappers import Request, Response

from clickhouse_byoc.local.gcp.storage.access import Buckets, require
from clickhouse_byoc.local.gcp.storage.conditions import generation_matches
from clickhouse_byoc.local.gcp.storage.objects import Objects
from clickhouse_byoc.local.gcp.storage.refusal import INVALID, NO_OBJECT, NOT_HERE, RefusedError
from clickhouse_byoc.local.gcp.storage.retention import require_removable

AMAZON, GOOGLE = "HTTP_X_AMZ_", "HTTP_X_GOOG_"
COPY_SOURCE = "x-goog-copy-source"
ONLY_AMAZON = ("x-amz-copy-source", "x-amz-metadata-directive", "x-amz-storage-class", "x-amz-meta")
"""Google ignores these in requests with a token, so that a copy would be an empty object."""
SILENT = ("HTTP_X_GOOG_STORAGE_CLASS", "HTTP_X_GOOG_IF_GENERATION_MATCH")
"""Headers that mean nothing to moto."""
KNOWN_PARAMETERS = frozenset(
    {
        *("delete", "uploads", "uploadId", "partNumber", "location", "list-type", "prefix"),
        *("delimiter", "marker", "max-keys", "start-after", "continuation-token", "fetch-owner"),
        *("encoding-type", "key-marker", "upload-id-marker", "max-uploads", "max-parts"),
        *("part-number-marker", "x-id", "generation", "response-content-type"),
    }
)


class XmlApi:
    def __init__(self, objects: Objects, buckets: Buckets) -> None:
        self.objects = objects
        self.buckets = buckets

    def answer(self, request: Request, member: str | None) -> Response:
        bucket, _, key = request.path.lstrip("/").partition("/")
        unknown = set(request.args) - KNOWN_PARAMETERS
        if not bucket or unknown:
            what = f"?{min(unknown)}" if unknown else "the list of buckets"
            raise RefusedError(NOT_HERE, f"{request.method} {what}")
        refuse_other_dialect(request)
        environ = dict(request.environ)
        if "delete" in request.args:
            environ["wsgi.input"] = io.BytesIO(request.get_data())
        for permission, name in self.needs(request, bucket, key):
            require(self.buckets, member, permission, bucket, name)
            if permission == "storage.objects.delete":
                generation = request.args.get("generation")
                require_removable(self.buckets, self.objects, bucket, name, generation)
        if source := request.headers.get(COPY_SOURCE):
            there, _, name = unquote(source).lstrip("/").partition("/")
            require(self.buckets, member, "storage.objects.get", there, name)
        for name in [name for name in environ if name.startswith(GOOGLE)]:
            value = environ.pop(name)
            if name not in SILENT:
                environ[name.replace(GOOGLE, AMAZON)] = value
        wanted = request.headers.get("x-goog-if-generation-match")
        if deletes(request) and key and not self.objects.version(bucket, key):
            raise RefusedError(NO_OBJECT, f"No such object: {bucket}/{key}")
        with generation_matches(self.objects, bucket, key, wanted, "x-goog-if-generation-match"):
            found = self.objects.forward(bucket, environ)
            self.remember(request, bucket, key)
        return self.with_google_headers(found, bucket, key)

    def needs(self, request: Request, bucket: str, key: str) -> Iterator[tuple[str, str]]:
        """Permissions, and the objects for which they are needed."""
        asked, method = request.args, request.method
        if not key:
            if "delete" in asked:
                for name in object_names(request.get_data()):
                    yield "storage.objects.delete", name
            elif method == "HEAD" or "location" in asked:
                yield "storage.buckets.get", ""
            else:
                listed = "multipartUploads" if "uploads" in asked else "objects"
                yield f"storage.{listed}.list", ""
            return
        if "uploadId" in asked and method in ("GET", "DELETE"):
            yield f"storage.multipartUploads.{'listParts' if method == 'GET' else 'abort'}", key
            return
        if method in ("GET", "HEAD"):
            yield "storage.objects.get", key
        elif method == "DELETE":
            yield "storage.objects.delete", key
        else:
            if "uploadId" in asked or "uploads" in asked:
                yield "storage.multipartUploads.create", key
            yield "storage.objects.create", key
            if completes(request) and self.objects.version(bucket, key):
                yield "storage.objects.delete", key

    def remember(self, request: Request, bucket: str, key: str) -> None:
        if "delete" in request.args:
            for name in object_names(request.get_data()):
                self.objects.forget(bucket, name)
        elif deletes(request):
            self.objects.forget(bucket, key)
        elif completes(request):
            self.objects.note(bucket, key)

    def with_google_headers(self, found: Response, bucket: str, key: str) -> Response:
        for name, value in list(found.headers):
            if name.lower().startswith("x-amz-"):
                del found.headers[name]
                found.headers[f"x-goog-{name[6:].lower()}"] = value
        version = self.objects.version(bucket, key)
        if version:
            found.headers["x-goog-generation"] = str(version.generation)
            found.headers["x-goog-metageneration"] = "1"
        return found


def completes(request: Request) -> bool:
    """Whether the request writes an object, and not a part of one."""
    if request.method == "PUT":
        return "partNumber" not in request.args
    return request.method == "POST" and "uploadId" in request.args


def deletes(request: Request) -> bool:
    """Unlike Amazon, Google says so when there was no such object."""
    return request.method == "DELETE" and "uploadId" not in request.args


def refuse_other_dialect(request: Request) -> None:
    for name, _ in request.headers:
        if name.lower().startswith(ONLY_AMAZON):
            raise RefusedError(INVALID, f"{name} has no meaning in a request with a token")


def object_names(document: bytes) -> list[str]:
    try:
        root = ElementTree.fromstring(document)  # noqa: S314 - from programs on this machine
    except ElementTree.ParseError as error:
        raise RefusedError(INVALID, f"the list of objects is not XML: {error}") from error
    return [each.text or "" for each in root.iter() if each.tag.rpartition("}")[2] == "Key"]
