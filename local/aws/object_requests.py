"""Answers ordinary reads and writes of objects from moto's store, on connections that stay open.

Through Flask a request costs several milliseconds under one interpreter lock, and each part of a
table is a dozen objects on every replica. On a busy machine ClickHouse then gives up its first
attempts and repeats them, until no replica catches up. Everything that is not an ordinary success
is left to moto.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any

from moto.iam.access_control import PermissionResult
from moto.moto_server.werkzeug_app import MotoRequestHandler
from moto.s3.models import FakeBucket, S3Backend, s3_backends
from moto.s3.utils import metadata_from_headers

from clickhouse_byoc.local.aws.application import CREDENTIAL_SCOPE

PATH = re.compile(r"/([a-z0-9-]+)/((?:[\w-][\w.-]*/)*[\w-][\w.-]*)", re.ASCII)
RANGE = re.compile(r"bytes=(\d+)-(\d*)")
ORDINARY_HEADER = re.compile(
    r"accept|accept-encoding|amz-sdk-.*|authorization|clickhouse-request|connection|expect|host"
    r"|content-(length|md5|type)|keep-alive|range|user-agent"
    r"|x-amz-(api-version|content-sha256|date|security-token)"
)


@dataclass(frozen=True, kw_only=True)
class Target:
    store: S3Backend
    bucket: FakeBucket
    key: str


class ObjectRequestHandler(MotoRequestHandler):
    disable_nagle_algorithm = True

    def run_wsgi(self) -> None:
        headers = {name.lower(): value for name, value in self.headers.items()}
        application: Any = self.server.app
        if not application.may_refuse("s3") and (
            target := find_target(self.command, self.path, headers)
        ):
            answer = self.put if self.command == "PUT" else self.get
            if answer(target, headers):
                return
        super().run_wsgi()

    def put(self, target: Target, headers: Mapping[str, str]) -> bool:
        if "content-length" not in headers or "range" in headers:
            return False
        length = int(headers["content-length"])
        content = self.rfile.read(length)
        if len(content) < length:
            raise ConnectionAbortedError
        key = target.store.put_object(target.bucket.name, target.key, content)
        key.set_metadata(metadata_from_headers(dict(self.headers)))
        key.set_acl(target.bucket.acl)
        self.respond(HTTPStatus.OK, key.response_dict, b"")
        return True

    def get(self, target: Target, headers: Mapping[str, str]) -> bool:
        key = target.store.get_object(target.bucket.name, target.key)
        if key is None or key.storage_class != "STANDARD" or int(headers.get("content-length", 0)):
            return False
        described = {**key.response_dict, **key.metadata, "Accept-Ranges": "bytes"}
        if "range" not in headers:
            self.respond(HTTPStatus.OK, described, key.value)
            return True
        if not (asked := RANGE.fullmatch(headers["range"])):
            return False
        first, last = int(asked[1]), min(int(asked[2] or key.size), key.size - 1)
        if first > last:
            return False
        described["content-range"] = f"bytes {first}-{last}/{key.size}"
        self.respond(HTTPStatus.PARTIAL_CONTENT, described, key.value[first : last + 1])
        return True

    def respond(self, status: HTTPStatus, headers: Mapping[str, object], content: bytes) -> None:
        fields = {**headers, "content-length": len(content)}
        lines = [f"HTTP/1.1 {status.value} {status.phrase}"]
        lines += [f"{name}: {value}" for name, value in fields.items()]
        self.wfile.write("\r\n".join([*lines, "", ""]).encode("latin-1") + content)


def find_target(method: str, path: str, headers: Mapping[str, str]) -> Target | None:
    """The object of a signed request without options, in a bucket that neither locks nor logs."""
    named, signed = PATH.fullmatch(path), CREDENTIAL_SCOPE.search(headers.get("authorization", ""))
    if not (
        method in ("GET", "PUT")
        and named
        and signed
        and signed[1] == "s3"
        and named[1] in s3_backends.bucket_accounts
        and all(map(ORDINARY_HEADER.fullmatch, headers))
        and not headers.get("x-amz-content-sha256", "").startswith("STREAMING")
    ):
        return None
    partition, account = s3_backends.bucket_accounts[named[1]]
    store = s3_backends[account][partition]
    bucket = store.get_bucket(named[1])
    permission = bucket.get_permission(f"s3:{method.title()}Object", f"{bucket.arn}/{named[2]}")
    if bucket.object_lock_enabled or bucket.logging or permission is PermissionResult.DENIED:
        return None
    return Target(store=store, bucket=bucket, key=named[2])
