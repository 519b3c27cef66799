"""Checks each request as Azure Storage does, and passes it on to Azurite.

PUT /local/object-age is that of the other local clouds, with a bucket as account.container.
"""

import asyncio
import re
import ssl
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path
from urllib.parse import parse_qsl, quote, urlsplit

from aiohttp import ClientSession, ClientTimeout, TCPConnector, web
from yarl import URL

from clickhouse_byoc.local.azure.storage.azurite import run_azurite
from clickhouse_byoc.local.azure.storage.delegation import Delegations
from clickhouse_byoc.local.azure.storage.gate import Gate, InvalidTokenError
from clickhouse_byoc.local.azure.storage.needs import (
    DELEGATION_KEY,
    QUEUE_SUFFIX,
    RefusalError,
    Target,
    need_of,
    resolve_path,
    target_of,
)
from clickhouse_byoc.local.azure.storage.soft_delete import PERMANENT, with_deleted

ALLOWS = {"x-gateway-allows": "true"}
OF_ONE_CONNECTION = ("connection", "keep-alive", "transfer-encoding", "expect")
IN_BATCH = re.compile(r"^(DELETE|PUT) (\S+) HTTP/1\.1\r\n((?:[^\r]+\r\n)*)", re.MULTILINE)
BEARER = re.compile(r"^authorization: Bearer (\S+)\r\n", re.MULTILINE | re.IGNORECASE)
OLDEST_VERSION_WITH_TOKENS = "2017-11-09"
MAX_BODY_BYTES = 5000 * 1024**2
NOT_ALLOWED = "This request is not authorized to perform this operation using this permission."
SOURCE_TOKEN = "x-ms-copy-source-authorization"  # noqa: S105 - the name of a header


class Gateway:
    def __init__(self, gate: Gate, session: ClientSession, urls: Mapping[str, str]) -> None:
        self.gate, self.session, self.urls = gate, session, urls
        self.created: dict[tuple[str, str], str] = {}
        self.creating = asyncio.Lock()
        self.delegations = Delegations()
        self.deleted: dict[tuple[str, str], dict[str, bytes]] = {}

    async def handle(self, request: web.Request) -> web.Response:
        body = await request.read()
        target = target_of(request.host, resolve_path(request.raw_path))
        try:
            verdict = self.admit(request, target)
            operation = request.query.get("comp")
            if operation == DELEGATION_KEY:
                return self.delegate(request, target, body)
            await self.require_holder(target)
            if operation == "undelete":
                return await self.undelete(target)
            if SOURCE_TOKEN in request.headers:
                body = await self.read_source(request)
            deleted = [target] if request.method == "DELETE" else []
            if operation == "batch":
                body = IN_BATCH.sub(
                    lambda part: self.admit_part(request, part, deleted), body.decode()
                ).encode()
        except RefusalError as refusal:
            return refusal_response(refusal)
        is_soft = target.service == "blob" and self.gate.keeps_deleted(target.account)
        for each in deleted if is_soft else ():
            if (content := await self.send("GET", each, f"/{quote(each.name)}")) is not None:
                self.deleted[target.account, target.child][each.name] = content
        answer = await self.forward(request, target, verdict, body)
        if request.method == "DELETE":
            answer.headers[PERMANENT] = str(not is_soft).lower()
        if "deleted" in request.query.get("include", "") and isinstance(answer.body, bytes):
            kept = self.deleted[target.account, target.child]
            answer.body = with_deleted(answer.body, kept, request.query.get("prefix", ""))
        return answer

    async def forward(
        self, request: web.Request, target: Target, verdict: dict[str, str], body: bytes
    ) -> web.Response:
        headers = {
            name: value
            for name, value in request.headers.items()
            if not name.lower().startswith((*OF_ONE_CONNECTION, "content-length", "x-gateway-"))
            and not (SOURCE_TOKEN in request.headers and "-source" in name.lower())
        }
        path = resolve_path(request.raw_path)
        path = path.replace(f"/{target.account}{QUEUE_SUFFIX}", f"/{target.account}", 1)
        async with self.session.request(
            request.method,
            URL(f"{self.urls[target.service]}{path}", encoded=True),
            headers=headers | verdict,
            data=body or None,
        ) as answer:
            kept = {n: v for n, v in answer.headers.items() if n.lower() not in OF_ONE_CONNECTION}
            return web.Response(
                status=answer.status, headers=kept, body=await answer.read() or None
            )

    def admit(self, request: web.Request, target: Target) -> dict[str, str]:
        """The headers that tell Azurite how to treat the request. Raises RefusalError."""
        if not self.gate.has_account(target.account):
            raise RefusalError(404, "ResourceNotFound", "The specified resource does not exist.")
        scheme, _, token = request.headers.get("Authorization", "").partition(" ")
        source = copy_source(request, target)
        if scheme == "Bearer":
            if request.headers.get("x-ms-version", "") < OLDEST_VERSION_WITH_TOKENS:
                message = "Authentication scheme Bearer is not supported in this version."
                raise RefusalError(403, "AuthenticationFailed", message)
            self.require(token, request.method, target, request.query)
            if source is not None:
                self.require(token, "GET", source, {})
            return ALLOWS
        if "skoid" in request.query:
            self.require_delegated(request.method, target, request.query)
            if source is not None:
                self.require_delegated("GET", source, request.query)
            return ALLOWS
        if not scheme and "sig" not in request.query:
            message = "Server failed to authenticate the request."
            raise RefusalError(401, "NoAuthenticationInformation", message)
        if (key := self.gate.key_of(target.account)) is None:
            message = "Key based authentication is not permitted on this storage account."
            raise RefusalError(403, "KeyBasedAuthenticationNotPermitted", message)
        return {"x-gateway-key": key}

    def delegate(self, request: web.Request, target: Target, body: bytes) -> web.Response:
        scheme, _, token = request.headers.get("Authorization", "").partition(" ")
        if scheme != "Bearer":
            raise RefusalError(403, "AuthenticationFailed", "Only Bearer is supported.")
        key = self.delegations.issue(target.account, token, request.headers["x-ms-version"], body)
        return web.Response(text=key, content_type="application/xml")

    async def read_source(self, request: web.Request) -> bytes:
        """Returns the content for Put Block From URL, whose source may be in another account."""
        url = urlsplit(request.headers["x-ms-copy-source"])
        source = target_of(url.netloc, url.path)
        self.require(request.headers[SOURCE_TOKEN].removeprefix("Bearer "), "GET", source, {})
        wanted = {"x-ms-range": request.headers.get("x-ms-source-range", "bytes=0-")}
        content = await self.send("GET", source, f"/{quote(source.name)}", **wanted)
        if content is None or request.query.get("comp") != "block":
            raise RefusalError(404, "CannotVerifyCopySource", "The source cannot be read.")
        return content

    async def undelete(self, target: Target) -> web.Response:
        content = self.deleted[target.account, target.child].pop(target.name, None)
        if await self.send("HEAD", target, blob := f"/{quote(target.name)}") is None:
            if content is None:
                raise RefusalError(404, "BlobNotFound", "The specified blob does not exist.")
            await self.send("PUT", target, blob, content, **{"x-ms-blob-type": "BlockBlob"})
        return web.Response()

    def require_delegated(self, method: str, target: Target, query: Mapping[str, str]) -> None:
        token = self.delegations.token_of(method, target, query)
        self.require(token, method, target, query, is_delegated=True)

    def require(
        self,
        token: str,
        method: str,
        target: Target,
        query: Mapping[str, str],
        *,
        is_delegated: bool = False,
    ) -> None:
        need = replace(need_of(method, target, query), is_delegated=is_delegated)
        try:
            if not self.gate.allows(token, need):
                raise RefusalError(403, "AuthorizationPermissionMismatch", NOT_ALLOWED)
        except InvalidTokenError as error:
            raise RefusalError(401, "InvalidAuthenticationInfo", str(error)) from error

    def admit_part(self, request: web.Request, part: re.Match[str], deleted: list[Target]) -> str:
        """Each request of a batch has its own token, and Azurite refuses it alone."""
        method, path, headers = part.groups()
        lines = re.sub(r"(?im)^x-gateway-.*\n", "", headers)
        target, query = target_of(request.host, path), dict(parse_qsl(urlsplit(path).query))
        if (token := BEARER.search(lines)) or "skoid" in query:
            lines = BEARER.sub("", lines)
            try:
                if token:
                    self.require(token[1], method, target, {})
                else:
                    self.require_delegated(method, target, query)
                deleted += [target] if method == "DELETE" else []
                lines += "x-gateway-allows: true\r\n"
            except RefusalError:
                lines += "x-gateway-allows: false\r\n"
        return f"{method} {path} HTTP/1.1\r\n{lines}"

    async def require_holder(self, target: Target) -> None:
        """Ensures that Azurite has Resource Manager's container or queue; a new one starts
        empty."""
        creation = self.gate.creation_of(target.account, target.child)
        if creation is None:
            kind = "container" if target.service == "blob" else "queue"
            message = f"The specified {kind} does not exist."
            raise RefusalError(404, f"{kind.title()}NotFound", message)
        async with self.creating:
            if self.created.get((target.account, target.child)) != creation:
                query = "?restype=container" if target.service == "blob" else ""
                for method in ("DELETE", "PUT"):
                    await self.send(method, target, query)
                self.created[target.account, target.child] = creation
                self.deleted[target.account, target.child] = {}

    async def send(
        self, method: str, target: Target, rest: str, body: bytes | None = None, /, **headers: str
    ) -> bytes | None:
        """Returns None if Azurite refuses."""
        url = f"{self.urls[target.service]}/{target.account}/{target.holder}{rest}"
        async with self.session.request(method, url, headers=ALLOWS | headers, data=body) as answer:
            content = await answer.read()
            return content if answer.ok else None

    async def age_objects(self, request: web.Request) -> web.Response:
        asked = await request.json()
        target = target_of("", asked["bucket"].replace(".", "/"))
        for key in asked["keys"]:
            age = {"x-gateway-backdate": str(asked["seconds"])}
            await self.send("HEAD", target, f"/{quote(key)}", **age)
        return web.Response(status=204)


def copy_source(request: web.Request, target: Target) -> Target | None:
    """Azure uses the request's credentials for a source in the same account only. Sources with
    credentials of their own are refused here too: Azurite would fetch them from anywhere."""
    if "x-ms-copy-source" not in request.headers or SOURCE_TOKEN in request.headers:
        return None
    url = urlsplit(request.headers["x-ms-copy-source"])
    source = target_of(url.netloc, url.path)
    if url.netloc != request.host or source.account != target.account or url.query:
        message = "Server failed to authenticate the request."
        raise RefusalError(401, "CannotVerifyCopySource", message)
    return source


def refusal_response(refusal: RefusalError) -> web.Response:
    error = f"<Error><Code>{refusal.code}</Code><Message>{refusal}</Message></Error>"
    return web.Response(
        status=refusal.status,
        headers={"x-ms-error-code": refusal.code},
        content_type="application/xml",
        text=f'<?xml version="1.0" encoding="utf-8"?>{error}',
    )


@asynccontextmanager
async def serve_storage(
    gate: Gate, *, address: str, port: int, tls: ssl.SSLContext, azurite: Path, folder: Path
) -> AsyncIterator[None]:
    async with (
        run_azurite(azurite, address, folder) as urls,
        ClientSession(
            connector=TCPConnector(limit=0, keepalive_timeout=2),  # Azurite's is 5 s
            timeout=ClientTimeout(),
            auto_decompress=False,
            skip_auto_headers=("Content-Type", "Accept-Encoding"),  # Content-Type is signed
        ) as session,
    ):
        gateway, application = (
            Gateway(gate, session, urls),
            web.Application(client_max_size=MAX_BODY_BYTES),
        )
        application.router.add_put("/local/object-age", gateway.age_objects)
        application.router.add_route("*", "/{path:.*}", gateway.handle)
        runner = web.AppRunner(
            application, access_log=None, auto_decompress=False, shutdown_timeout=1
        )
        await runner.setup()
        try:
            await web.TCPSite(runner, address, port, ssl_context=tls).start()
            yield
        finally:
            await runner.cleanup()
