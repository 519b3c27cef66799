"""Google's official client on a local Google Cloud in the same process."""

from __future__ import annotations

import json
from functools import cache
from typing import Any
from urllib.parse import parse_qsl

import httplib2
from googleapiclient.discovery import build_from_document
from googleapiclient.errors import HttpError
from googleapiclient.http import HttpRequest

from clickhouse_byoc.local.gcp.access.identity import new_token
from clickhouse_byoc.local.gcp.call import Request
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.discovery import DOCUMENTS, read

PROJECT = "byoc-local"
REGION = "europe-west4"
ROOT = "http://local.invalid/"


def new_cloud() -> Cloud:
    """With all services enabled."""
    cloud = Cloud()
    for service in DOCUMENTS:
        cloud.projects.enable(PROJECT, f"{service}.googleapis.com")
    return cloud


class InProcess:
    """Stands where the client has its connection."""

    def __init__(self, cloud: Cloud, member: str | None) -> None:
        self.cloud = cloud
        self.member = member

    def request(
        self, uri: str, method: str = "GET", body: Any = None, headers: Any = None, **_: Any
    ) -> tuple[httplib2.Response, bytes]:
        path, _, query = uri.removeprefix(ROOT).partition("?")
        expires = self.cloud.store.clock() + 3600
        token = new_token(self.member, expires) if self.member else "local"
        answer = self.cloud.answer(
            Request(
                http=method,
                path=path,
                query=dict(parse_qsl(query)),
                body=body.encode() if isinstance(body, str) else body or b"",
                headers={
                    "Authorization": f"Bearer {token}",
                    "Content-Type": (headers or {}).get("content-type", "application/json"),
                },
            )
        )
        status = {"status": str(answer.status), "content-type": answer.content_type}
        content = answer.body if isinstance(answer.body, bytes) else encoded(answer.body)
        return httplib2.Response(status), content


def encoded(body: Any) -> bytes:
    return b"" if body is None else json.dumps(body).encode()


@cache
def document(service: str) -> dict[str, Any]:
    return read(DOCUMENTS[service])


def client(cloud: Cloud, service: str, member: str | None = None) -> Any:
    base = f"{ROOT}compute/v1/" if service == "compute" else f"{ROOT}{service}/"
    if service == "storage":
        base = f"{ROOT}storage/v1/"
    if service == "dns":
        base = ROOT
    return build_from_document(
        document(service),
        http=InProcess(cloud, member),
        client_options={"api_endpoint": base},
        requestBuilder=HttpRequest,
    )


def refusal(request: Any) -> tuple[int, str]:
    """Status and message of the error that a request ends with."""
    try:
        done = request.execute()
    except HttpError as error:
        return int(error.resp.status), error.reason
    raise AssertionError(f"not refused: {done}")
