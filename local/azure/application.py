"""Resource Manager, Entra ID and Key Vault over HTTP, and the controls for tests below /local."""

from __future__ import annotations

import asyncio
import json
import logging
import uuid
from dataclasses import asdict

from aiohttp import web
from aiohttp.typedefs import Handler

from clickhouse_byoc.local.azure import kubernetes, manager
from clickhouse_byoc.local.azure.documents import AzureError, Document, merged, parse, require, same
from clickhouse_byoc.local.azure.entra import CREDENTIALS, GRAPH, MANAGEMENT, VAULT, Entra
from clickhouse_byoc.local.azure.environment import OWNER
from clickhouse_byoc.local.azure.keys import answer_for_vault
from clickhouse_byoc.local.azure.kinds.vaults import SUFFIX
from clickhouse_byoc.local.azure.rights import ASSIGNMENTS, DEFINITIONS, OWNER_ROLE
from clickhouse_byoc.local.azure.store import Settings, Store
from clickhouse_byoc.local.azure.zone_file import zone_file

log = logging.getLogger(__name__)

CREDENTIAL_WRITE_S = 0.05
"""A write takes this long so that a concurrent write can conflict with it."""
FULL_GROUP_PAUSE_S = 0.2
"""Before it deletes a group, the provider lists it without pausing until it is empty."""


class LocalAzure:
    def __init__(self, settings: Settings, subscription: str) -> None:
        self.store = Store(settings)
        self.entra = Entra(self.store)
        self.busy_identities: set[str] = set()
        self.store.seed(f"/subscriptions/{subscription}", {})
        role = f"/providers/{DEFINITIONS}/{OWNER_ROLE}"
        owner = {"principalId": OWNER, "principalType": "ServicePrincipal", "scope": "/"}
        assignment = {"properties": owner | {"roleDefinitionId": role}}
        self.store.seed(f"/providers/{ASSIGNMENTS}/{uuid.uuid4()}", assignment)

    def application(self) -> web.Application:
        application = web.Application(middlewares=[self.answer_errors])
        application.add_routes(
            [
                web.get("/metadata/endpoints", self.metadata),
                web.get("/common/discovery/instance", self.discovery),
                web.get("/{tenant}/v2.0/.well-known/openid-configuration", self.discovery),
                web.post("/{tenant}/oauth2/v2.0/token", self.token),
                web.get("/operations/{id}", self.operation),
                web.get("/local/dns", self.public_zones),
                web.route("*", "/local/{what:.+}", self.control),
                web.route("*", "/vaults/{vault}/{path:.*}", self.vault),
                web.route("*", "/{path:.*}", self.by_host),
            ]
        )
        return application

    @web.middleware
    async def answer_errors(self, request: web.Request, handler: Handler) -> web.StreamResponse:
        try:
            return await handler(request)
        except AzureError as error:
            refusal = error
        except (AttributeError, LookupError, TypeError, ValueError) as error:
            # Avoid 500, which the provider would retry for minutes.
            log.exception("%s %s", request.method, request.path)
            refusal = AzureError(400, "InvalidRequestContent", f"Cannot read the body: {error!r}")
        if refusal.status not in (401, 404):
            log.warning("%s %s: %s", request.method, request.path, refusal)
        body: Document = {"error": {"code": refusal.code, "message": refusal.message}}
        if request.path.endswith("/token"):
            body = {"error": refusal.code, "error_description": refusal.message}
        settings = self.store.settings
        challenge = f'Bearer authorization="{settings.url}/{settings.tenant}", resource="{VAULT}"'
        headers = {"WWW-Authenticate": challenge} if refusal.status == 401 else {}
        return web.json_response(body, status=refusal.status, headers=headers)

    async def metadata(self, request: web.Request) -> web.Response:
        url = self.store.settings.url
        login = {"loginEndpoint": url, "tenant": "common", "identityProvider": "AAD"}
        return web.json_response(
            {
                "name": "AzureCloud",
                "resourceManager": url,
                "microsoftGraphResourceId": GRAPH,
                "authentication": login | {"audiences": MANAGEMENT},
                "suffixes": {"keyVaultDns": SUFFIX[1:], "storage": "core.windows.net"},
            }
        )

    async def discovery(self, request: web.Request) -> web.Response:
        """What Microsoft's libraries read before they ask for a token."""
        root = f"https://{request.host}/{self.store.settings.tenant}"
        return web.json_response(
            {
                "tenant_discovery_endpoint": f"{root}/v2.0/.well-known/openid-configuration",
                "metadata": [],
                "issuer": f"{root}/v2.0",
                "authorization_endpoint": f"{root}/oauth2/v2.0/authorize",
                "token_endpoint": f"{root}/oauth2/v2.0/token",
            }
        )

    async def token(self, request: web.Request) -> web.Response:
        form = {name: str(value) for name, value in (await request.post()).items()}
        return web.json_response(self.entra.grant(request.match_info["tenant"], form))

    async def operation(self, request: web.Request) -> web.Response:
        self.claims(request, *MANAGEMENT, self.store.settings.url)
        return web.json_response({"name": request.match_info["id"], "status": "Succeeded"})

    def claims(self, request: web.Request, *audiences: str) -> Document:
        token = request.headers.get("Authorization", "").removeprefix("Bearer ")
        return self.entra.verify(token, audiences)

    async def by_host(self, request: web.Request) -> web.Response:
        is_vault = (request.url.host or "").endswith(SUFFIX)
        return await (self.vault(request) if is_vault else self.resource_manager(request))

    async def vault(self, request: web.Request) -> web.Response:
        claims = self.claims(request, VAULT)
        require("api-version" in request.query, "BadParameter", "api-version must be specified.")
        name = request.match_info.get("vault") or request.host.partition(".")[0]
        path = "/".join(filter(None, request.match_info["path"].split("/")))
        body = await body_of(request)
        found = await answer_for_vault(self.store, claims, name, f"{request.method} {path}", body)
        return web.Response(status=204) if found is None else web.json_response(found)

    async def resource_manager(self, request: web.Request) -> web.Response:
        call = manager.Request(
            caller=self.claims(request, *MANAGEMENT, self.store.settings.url)["oid"],
            method=request.method,
            path=parse(request.path),
            query=request.query,
            body=await body_of(request),
        )
        if same(call.path.type, CREDENTIALS) and call.method != "GET":
            await self.occupy(call.path.parent.lower())
        answer = manager.answer(self.store, call)
        if answer.body is None:
            return web.Response(status=answer.status)
        if call.path.text.endswith("/resources") and "$top" in call.query and answer.body["value"]:
            await asyncio.sleep(FULL_GROUP_PAUSE_S)
        headers = {"ETag": answer.body["etag"]} if "etag" in answer.body else {}
        if answer.is_async:
            url = f"https://{request.host}/operations/{uuid.uuid4()}?{request.query_string}"
            headers |= {"Azure-AsyncOperation": url, "Retry-After": "0"}
        return web.json_response(answer.body, status=answer.status, headers=headers)

    async def occupy(self, identity: str) -> None:
        require(
            identity not in self.busy_identities,
            "ConcurrentFederatedIdentityCredentialsWritesForSingleManagedIdentity",
            "Concurrent writes of the federated credentials of one identity are not supported.",
            409,
        )
        self.busy_identities.add(identity)
        try:
            await asyncio.sleep(CREDENTIAL_WRITE_S)
        finally:
            self.busy_identities.remove(identity)

    async def public_zones(self, request: web.Request) -> web.Response:
        return web.Response(text=zone_file(self.store))

    async def control(self, request: web.Request) -> web.Response:
        store, body, result = self.store, await body_of(request), {}
        match request.method, *request.match_info["what"].split("/"):
            case "GET", "healthz":
                pass
            case "POST", "aks", "token-review":
                result = kubernetes.token_review(self.entra, body)
            case "POST", "aks", "access-review":
                result = kubernetes.access_review(store, body)
            case "POST", "assertions":
                result = {"token": self.entra.fake_assertion(body)}
            case "GET", "journal":
                result = {"value": [asdict(each) for each in store.journal]}
            case "DELETE", "journal":
                store.journal.clear()
            case "PATCH", "settings":
                for name, value in body.items():
                    require(hasattr(store.settings, name), "NoSetting", f"{name} is no setting.")
                    setattr(store.settings, name, value)
            case "GET", "resources":
                result = {"value": [each.body for each in store.entries.values()]}
            case "PATCH", "resources", *id_:
                entry = store.find("/" + "/".join(id_)) or store.seed("/".join(id_), {})
                result = entry.body = merged(entry.body, body)
            case _:
                raise AzureError(404, "NotFound", f"There is no control {request.path}.")
        return web.json_response(result)


async def body_of(request: web.Request) -> Document:
    return dict(json.loads(await request.read() or "{}") or {})
