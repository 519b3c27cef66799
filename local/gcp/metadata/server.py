"""The metadata server of GKE's nodes.

Every pod reaches it at an address of its own, because all connections on loopback seem to come from
127.0.0.1. Where pods have networks of their own, the address of the caller counts.
"""

from __future__ import annotations

import json
import logging
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol
from urllib.parse import parse_qs

from aiohttp import web

from clickhouse_byoc.local.gcp.metadata.accounts import ServiceAccounts
from clickhouse_byoc.local.gcp.metadata.identity import (
    NotBoundError,
    PodAccount,
    Project,
    email_of,
    member_of,
)
from clickhouse_byoc.local.gcp.metadata.identity_tokens import IdentityTokens

log = logging.getLogger(__name__)

PORT = 80
ROOT = "/computeMetadata/v1/"
ACCOUNTS = f"{ROOT}instance/service-accounts/"
PARTS = "aliases\nemail\nidentity\nscopes\ntoken\n"
FLAVOR = {"Metadata-Flavor": "Google", "Server": "Metadata Server for VM"}
SCOPES = ("https://www.googleapis.com/auth/cloud-platform",)
TOKEN_LIFETIME_S = 3600
NewToken = Callable[[str, float], str]
"""Makes an access token for a member, valid until the time given."""


class Pods(Protocol):
    """The service accounts of pods, by address. A dictionary will do."""

    def get(self, address: str, /) -> PodAccount | None: ...


@dataclass(frozen=True, kw_only=True)
class Metadata:
    project: Project
    pods: Pods
    accounts: ServiceAccounts
    new_token: NewToken
    identity_tokens: IdentityTokens
    universe: str = "googleapis.com"

    async def answer(self, request: web.BaseRequest) -> web.StreamResponse:
        if request.headers.get("Metadata-Flavor") != "Google":
            return text("Missing required header: Metadata-Flavor: Google", 403)
        if "X-Forwarded-For" in request.headers:
            return text("Requests that were forwarded are not answered", 403)
        path = request.path
        if path == "/":
            return text("computeMetadata/")
        facts = {
            "project/project-id": self.project.id,
            "project/numeric-project-id": self.project.number,
            "universe/universe-domain": self.universe,
        }
        if path.removeprefix(ROOT) in facts:
            return text(facts[path.removeprefix(ROOT)])
        if path.startswith(ACCOUNTS):
            return await self.of_account(request, path.removeprefix(ACCOUNTS))
        return text("404 page not found", 404)

    async def of_account(self, request: web.BaseRequest, path: str) -> web.Response:
        account = self.caller(request)
        if account is None:
            return text("the pod of this address is not known yet", 500)
        email = email_of(account, self.project)
        named, _, what = path.partition("/")
        if not named:
            return text(f"default/\n{email}/\n")
        if named not in ("default", email):
            return text("404 page not found", 404)
        match what:
            case "":
                about = {"aliases": ["default"], "email": email, "scopes": SCOPES}
                recursive = "recursive" in request.rel_url.query
                return json_response(about) if recursive else text(PARTS)
            case "email":
                return text(email)
            case "scopes":
                return text("\n".join(SCOPES))
            case "token" | "identity":
                return await self.token(request, account, what)
        return text("404 page not found", 404)

    async def token(self, request: web.BaseRequest, account: PodAccount, kind: str) -> web.Response:
        email = account.google_account
        policy = await self.accounts.policy_of(email) if email else {}
        try:
            member = member_of(account, self.project, policy)
        except NotBoundError as error:
            log.warning("%s/%s: %s", account.namespace, account.name, error)
            return text(str(error), 403)
        if kind == "token":
            token = self.new_token(member, time.time() + TOKEN_LIFETIME_S)
            about = {"access_token": token, "expires_in": TOKEN_LIFETIME_S, "token_type": "Bearer"}
            return json_response(about)
        audience = parse_qs(request.query_string).get("audience", [""])[0]
        if not audience:
            return text("non-empty audience parameter required", 400)
        if not email:
            return text("only a pod with a Google service account has identity tokens", 404)
        return text(self.identity_tokens.make(email, audience))

    def caller(self, request: web.BaseRequest) -> PodAccount | None:
        assert request.transport
        for end in ("peername", "sockname"):
            if found := self.pods.get(request.transport.get_extra_info(end)[0]):
                return found
        return None


class MetadataServer:
    def __init__(self, metadata: Metadata) -> None:
        self.metadata = metadata
        self.runner: web.ServerRunner | None = None
        self.sites: dict[str, web.TCPSite] = {}

    async def listen(self, address: str, port: int = PORT) -> None:
        """Listens for one more pod. A freed address keeps its server for the next one.

        Raises OSError, for example if port 80 needs root.
        """
        if address in self.sites:
            return
        if self.runner is None:
            self.runner = web.ServerRunner(web.Server(self.metadata.answer, access_log=None))
            await self.runner.setup()
        site = web.TCPSite(self.runner, address, port)
        await site.start()
        self.sites[address] = site

    async def stop(self) -> None:
        if self.runner is not None:
            await self.runner.cleanup()


def text(content: str, status: int = 200) -> web.Response:
    return web.Response(
        text=content, status=status, headers=FLAVOR, content_type="application/text"
    )


def json_response(document: object) -> web.Response:
    return web.Response(text=json.dumps(document), headers=FLAVOR, content_type="application/json")
