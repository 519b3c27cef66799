"""The HTTP server around the local Google Cloud, which handles one call at a time."""

from __future__ import annotations

import asyncio
import json
import logging
from dataclasses import asdict

from aiohttp import web

from clickhouse_byoc.local.gcp.call import Answer, Request
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.container.access_review import access_review
from clickhouse_byoc.local.gcp.container.token_review import token_review

log = logging.getLogger(__name__)

MAX_BODY_BYTES = 1 << 30
HOSTS = ".googleapis.com"


def make_application(cloud: Cloud) -> web.Application:
    application = web.Application(client_max_size=MAX_BODY_BYTES)
    pages = Pages(cloud)
    application.router.add_get("/local/healthz", pages.healthz)
    application.router.add_get("/local/trace", pages.trace)
    application.router.add_delete("/local/trace", pages.trace)
    application.router.add_get("/local/enforcement", pages.enforcement)
    application.router.add_put("/local/enforcement", pages.enforcement)
    application.router.add_put("/local/propagation", pages.propagation)
    application.router.add_post("/local/gke/token-review", pages.token_review)
    application.router.add_post("/local/gke/access-review", pages.access_review)
    application.router.add_route("*", "/{path:.*}", pages.call)
    return application


class Pages:
    def __init__(self, cloud: Cloud) -> None:
        self.cloud = cloud

    async def healthz(self, _: web.Request) -> web.Response:
        return web.json_response({"status": "ok"})

    async def trace(self, request: web.Request) -> web.Response:
        gate = self.cloud.gate
        traced = [asdict(call) for call in gate.trace]
        if request.method == "DELETE":
            gate.trace.clear()
        return web.json_response(traced)

    async def enforcement(self, request: web.Request) -> web.Response:
        gate = self.cloud.gate
        if request.method == "PUT":
            wanted = await request.json()
            gate.principals = tuple(wanted["principals"])
            gate.refuse = bool(wanted.get("refuse", True))
        return web.json_response({"principals": gate.principals, "refuse": gate.refuse})

    async def propagation(self, request: web.Request) -> web.Response:
        self.cloud.gate.propagation_s = float((await request.json())["seconds"])
        return web.json_response({"seconds": self.cloud.gate.propagation_s})

    async def token_review(self, request: web.Request) -> web.Response:
        return web.json_response(token_review(self.cloud.store, await request.json()))

    async def access_review(self, request: web.Request) -> web.Response:
        return web.json_response(access_review(self.cloud.store, await request.json()))

    async def call(self, web_request: web.Request) -> web.Response:
        request = Request(
            http=web_request.method,
            path=service_path(web_request.host, web_request.rel_url.raw_path),
            query=dict(web_request.query),
            body=await web_request.read(),
            headers=web_request.headers,
        )
        answer = answer_of(self.cloud, request)
        while answer.again_in_s:
            await asyncio.sleep(answer.again_in_s)
            answer = answer_of(self.cloud, request)
        body = answer.body
        if isinstance(body, dict):
            body = json.dumps(body).encode()
        return web.Response(
            status=answer.status, body=body, headers={"Content-Type": answer.content_type}
        )


def answer_of(cloud: Cloud, request: Request) -> Answer:
    try:
        return cloud.answer(request)
    except Exception as error:
        log.exception("%s %s failed", request.http, request.path)
        text = f"the local Google Cloud: {error!r}"
        return Answer(status=500, body={"error": {"code": 500, "message": text}})


def service_path(host: str, path: str) -> str:
    """Prefixes the path with the service's name if the host is one of Google's."""
    path = path.lstrip("/")
    service, dot, rest = host.partition(".")
    if f"{dot}{rest}" == HOSTS and not path.startswith(f"{service}/"):
        return f"{service}/{path}"
    return path
