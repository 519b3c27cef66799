"""The JSON API for objects. Buckets themselves belong to the API of the control plane."""

from __future__ import annotations

import base64
import email
import email.policy
import json
import re
from collections.abc import Mapping
from typing import Any
from xml.etree import ElementTree

from google_crc32c import value as crc32c
from werkzeug.wrappers import Request, Response

from clickhouse_byoc.local.gcp.storage.access import Buckets, require
from clickhouse_byoc.local.gcp.storage.conditions import generation_matches
from clickhouse_byoc.local.gcp.storage.objects import Objects
from clickhouse_byoc.local.gcp.storage.refusal import INVALID, NOT_HERE, RefusedError
from clickhouse_byoc.local.gcp.storage.resumable import ResumableUploads
from clickhouse_byoc.local.gcp.storage.retention import require_removable
from clickhouse_byoc.local.gcp.storage.soft_delete import (
    find_soft_deleted,
    keep_soft_deleted,
    list_soft_deleted,
    time_text,
)

OBJECTS = re.compile(r"/(?:(?P<part>download|upload)/)?storage/v1/b/(?P<b>[^/]+)/o(?:/(?P<o>.+))?")
RESTORE = "/restore"
REWRITE = re.compile(r"(.+)/rewriteTo/b/([^/]+)/o/(.+)")
CONDITION = "ifGenerationMatch"
LIST_TAG = "{http://s3.amazonaws.com/doc/2006-03-01/}"
NEITHER = ("startOffset", "endOffset", "matchGlob")
"""`versions` is accepted: an object has only its live version here."""


class JsonApi:
    def __init__(self, objects: Objects, buckets: Buckets) -> None:
        self.objects = objects
        self.buckets = buckets
        self.uploads = ResumableUploads()

    def answer(self, request: Request, member: str | None) -> Response:
        found = OBJECTS.fullmatch(request.path)
        if found is None:
            raise RefusedError(NOT_HERE, f"{request.method} {request.path}")
        bucket, key = found["b"], found["o"]
        match request.method, found["part"], bool(key):
            case "GET", None, False:
                require(self.buckets, member, "storage.objects.list", bucket)
                return json_response(self.list_objects(request, bucket))
            case "GET", _, True:
                require(self.buckets, member, "storage.objects.get", bucket, key)
                if found["part"] or request.args.get("alt") == "media":
                    return self.content(request, bucket, key)
                return json_response(self.resource(bucket, key))
            case "DELETE", None, True:
                require(self.buckets, member, "storage.objects.delete", bucket, key)
                return self.delete_object(request, bucket, key)
            case "POST", None, True if key.endswith(RESTORE):
                name = key.removesuffix(RESTORE)
                return json_response(self.restore_object(request, member, bucket, name))
            case "POST", None, True if rewrite := REWRITE.fullmatch(key):
                return json_response(self.rewrite(request, member, bucket, *rewrite.groups()))
            case "POST", "upload", False if request.args.get("uploadType") == "resumable":
                about = request.get_json(force=True, silent=True) or {}
                self.require_writable(member, bucket, name_of(request, about))
                return self.uploads.begin(request, about)
            case "POST", "upload", False:
                upload = upload_in(request)
                return json_response(self.upload_object(request, member, bucket, *upload))
            case "PUT", "upload", False:
                return self.uploads.receive(
                    request,
                    lambda *upload: json_response(
                        self.upload_object(request, member, bucket, *upload)
                    ),
                )
        raise RefusedError(NOT_HERE, f"{request.method} {request.path}")

    def list_objects(self, request: Request, bucket: str) -> dict[str, Any]:
        asked = {
            name: value for name, value in request.args.items() if value
        }  # Go sends empty ones
        if unknown := [name for name in NEITHER if asked.get(name, "false") != "false"]:
            raise RefusedError(NOT_HERE, f"the parameter {unknown[0]} of a list")
        if asked.get("softDeleted", "false").lower() == "true":
            return list_soft_deleted(self.objects, self.buckets, bucket, asked)
        query = {"list-type": "2", "prefix": asked.get("prefix", "")}
        query["max-keys"] = str(min(int(asked.get("maxResults", "1000")), 1000))
        for name, theirs in {"delimiter": "delimiter", "pageToken": "continuation-token"}.items():
            if name in asked:
                query[theirs] = asked[name]
        document_text = self.objects.ask("GET", bucket, query=query).data
        page = ElementTree.fromstring(document_text)  # noqa: S314 - from moto
        names = [each.findtext(f"{LIST_TAG}Key") or "" for each in page.iter(f"{LIST_TAG}Contents")]
        folders = [
            each.findtext(f"{LIST_TAG}Prefix") for each in page.iter(f"{LIST_TAG}CommonPrefixes")
        ]
        more = page.findtext(f"{LIST_TAG}NextContinuationToken")
        document: dict[str, Any] = {"kind": "storage#objects"}
        if names:
            document["items"] = [self.resource(bucket, name) for name in names]
        if folders:
            document["prefixes"] = folders
        return document | ({"nextPageToken": more} if more else {})

    def content(self, request: Request, bucket: str, key: str) -> Response:
        asked = {"Range": request.headers["Range"]} if "Range" in request.headers else None
        found = self.objects.ask("GET", bucket, key, headers=asked)
        whole = found.status_code == 200
        headers = {"X-Goog-Hash": f"crc32c={checksum(found.data)}"} if whole else {}
        if "Content-Range" in found.headers:
            headers["Content-Range"] = found.headers["Content-Range"]
        return Response(
            found.data, found.status_code, headers, content_type=found.headers["Content-Type"]
        )

    def delete_object(self, request: Request, bucket: str, key: str) -> Response:
        require_removable(self.buckets, self.objects, bucket, key, request.args.get("generation"))
        wanted = request.args.get(CONDITION)
        with generation_matches(self.objects, bucket, key, wanted, CONDITION):
            self.objects.ask("HEAD", bucket, key)
            keep_soft_deleted(self.objects, self.buckets, bucket, key)
            self.objects.ask("DELETE", bucket, key)
            self.objects.forget(bucket, key)
        return Response(status=204)

    def restore_object(
        self, request: Request, member: str | None, bucket: str, key: str
    ) -> dict[str, Any]:
        require(self.buckets, member, "storage.objects.restore", bucket, key)
        require(self.buckets, member, "storage.objects.create", bucket, key)
        generation = request.args.get("generation")
        kept = find_soft_deleted(self.objects, self.buckets, bucket, key, generation)
        return self.upload_object(request, member, bucket, {"name": key}, kept.kind, kept.content)

    def rewrite(
        self, request: Request, member: str | None, bucket: str, key: str, there: str, name: str
    ) -> dict[str, Any]:
        """Google may need several requests for any object, so this always takes two."""
        require(self.buckets, member, "storage.objects.get", bucket, key)
        self.require_writable(member, there, name)
        found = self.objects.ask("GET", bucket, key)
        size = str(len(found.data))
        progress = {"kind": "storage#rewriteResponse", "objectSize": size}
        if not request.args.get("rewriteToken"):
            return progress | {"done": False, "totalBytesRewritten": "0", "rewriteToken": "begun"}
        kind = found.headers["Content-Type"]
        made = self.upload_object(request, member, there, {"name": name}, kind, found.data)
        return progress | {"done": True, "totalBytesRewritten": size, "resource": made}

    def require_writable(self, member: str | None, bucket: str, key: str) -> None:
        require(self.buckets, member, "storage.objects.create", bucket, key)
        if self.objects.version(bucket, key):
            require(self.buckets, member, "storage.objects.delete", bucket, key)
            require_removable(self.buckets, self.objects, bucket, key)

    def upload_object(
        self,
        request: Request,
        member: str | None,
        bucket: str,
        about: Mapping[str, str],
        kind: str,
        content: bytes,
    ) -> dict[str, Any]:
        key = name_of(request, about)
        self.require_writable(member, bucket, key)
        found = checksum(content)
        if about.get("crc32c", found) != found:
            raise RefusedError(INVALID, f"Provided CRC32C {about['crc32c']} is not {found}.")
        wanted = request.args.get(CONDITION)
        with generation_matches(self.objects, bucket, key, wanted, CONDITION):
            self.objects.ask("PUT", bucket, key, headers={"Content-Type": kind}, body=content)
            self.objects.note(bucket, key, found)
        return self.resource(bucket, key)

    def resource(self, bucket: str, key: str) -> dict[str, Any]:
        headers = self.objects.ask("HEAD", bucket, key).headers
        version = self.objects.version(bucket, key)
        generation = str(version.generation) if version else "1"
        document = {
            "kind": "storage#object",
            "id": f"{bucket}/{key}/{generation}",
            "name": key,
            "bucket": bucket,
            "generation": generation,
            "metageneration": "1",
            "contentType": headers["Content-Type"],
            "storageClass": "STANDARD",
            "size": headers["Content-Length"],
            "timeCreated": time_text(int(generation) / 1e6),
            "etag": headers["ETag"].strip('"'),
        }
        return document | ({"crc32c": version.checksum} if version and version.checksum else {})


def name_of(request: Request, about: Mapping[str, str]) -> str:
    key = about.get("name") or request.args.get("name")
    if not key:
        raise RefusedError(INVALID, "Required parameter: name")
    return key


def upload_in(request: Request) -> tuple[Mapping[str, str], str, bytes]:
    """What the request says about the object, its content type and its content."""
    way, body = request.args.get("uploadType"), request.get_data()
    if way == "media":
        return {}, request.headers.get("Content-Type", "application/octet-stream"), body
    if way != "multipart":
        raise RefusedError(NOT_HERE, f"an upload of the type {way}")
    head = f"Content-Type: {request.headers.get('Content-Type', '')}\r\n\r\n".encode()
    message = email.message_from_bytes(head + body, policy=email.policy.HTTP)
    parts = list(message.iter_parts()) if message.is_multipart() else []
    if len(parts) != 2:
        raise RefusedError(INVALID, f"a multipart upload has 2 parts, not {len(parts)}")
    about = json.loads(parts[0].get_content())
    content = exact_content(body, request.headers["Content-Type"])
    return about, about.get("contentType") or parts[1].get_content_type(), content


def exact_content(body: bytes, content_type: str) -> bytes:
    """Returns the second part byte for byte, because the email parser changes line endings."""
    boundary = re.search(r'boundary="?([^";]+)"?', content_type)
    assert boundary
    border = b"--" + boundary[1].encode()
    second = body.split(border, 2)[2]
    second = second[: second.rindex(b"\r\n" + border)]
    return second.split(b"\r\n\r\n", 1)[1]


def checksum(content: bytes) -> str:
    return base64.b64encode(crc32c(content).to_bytes(4, "big")).decode()


def json_response(document: Mapping[str, Any]) -> Response:
    return Response(json.dumps(document), content_type="application/json; charset=UTF-8")
