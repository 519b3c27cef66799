"""A local Azure for tests, on a thread of the test's process and on free ports."""

from __future__ import annotations

import asyncio
import socket
import ssl
import threading
import uuid
from collections.abc import Iterator
from contextlib import AsyncExitStack, ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import httpx2

from clickhouse_byoc.local.azure.application import LocalAzure
from clickhouse_byoc.local.azure.documents import Document
from clickhouse_byoc.local.azure.entra import JWT_BEARER, MANAGEMENT
from clickhouse_byoc.local.azure.environment import (
    CA_FILE,
    CLIENT_SECRET,
    OWNER_CLIENT,
    SUBSCRIPTION,
    TENANT,
    Addresses,
)
from clickhouse_byoc.local.azure.server import serve
from clickhouse_byoc.local.azure.store import Settings, Use
from tests.programs import program

ADDRESS = "127.0.0.1"


@dataclass(frozen=True, kw_only=True)
class RunningAzure:
    addresses: Addresses
    """`addresses.owner()` is the environment of the subscription's owner."""
    http: httpx2.Client

    def control(self, method: str, path: str, body: Document | None = None) -> Any:
        return self.http.request(method, f"/local/{path}", json=body).raise_for_status().json()

    def configure(self, **settings: object) -> None:
        """Fields of `store.Settings`."""
        self.control("PATCH", "settings", settings)

    def seed(self, id_: str, body: Document | None = None) -> None:
        """Creates a resource or a subscription, or merges `body` into it, without any check."""
        self.control("PATCH", f"resources{id_}", body)

    def resources(self) -> dict[str, Document]:
        """By ID, children and role assignments included."""
        return {each["id"]: each for each in self.control("GET", "resources")["value"]}

    def journal(self) -> list[Use]:
        """Each right that was checked, once."""
        return [Use(**each) for each in self.control("GET", "journal")["value"]]

    def denials(self) -> list[Use]:
        return [each for each in self.journal() if not each.allowed]

    def clear_journal(self) -> None:
        self.control("DELETE", "journal")

    def assertion(self, issuer: str, subject: str, **claims: object) -> str:
        """A token of an OIDC issuer, for `addresses.federated`."""
        token: str = self.control("POST", "assertions", {"iss": issuer, "sub": subject, **claims})[
            "token"
        ]
        return token

    def login(
        self, audience: str = MANAGEMENT[0], client_id: str = OWNER_CLIENT, assertion: str = ""
    ) -> httpx2.Response:
        form = {"grant_type": "client_credentials", "client_id": client_id}
        form |= {"scope": f"{audience}/.default"}
        if assertion:
            form |= {"client_assertion": assertion, "client_assertion_type": JWT_BEARER}
        else:
            form |= {"client_secret": CLIENT_SECRET}
        return self.http.post(f"/{self.addresses.tenant}/oauth2/v2.0/token", data=form)

    def token(self, *args: str, **kwargs: str) -> str:
        """With the arguments of `login`."""
        return str(self.login(*args, **kwargs).raise_for_status().json()["access_token"])

    def call(
        self, method: str, path: str, body: Document | None = None, token: str = ""
    ) -> httpx2.Response:
        """To Resource Manager, as the owner unless a token is given."""
        url = httpx2.URL(path).copy_add_param("api-version", "2024-05-01")
        headers = {"Authorization": f"Bearer {token or self.token()}"}
        return self.http.request(method, url, json=body, headers=headers)

    def put(self, id_: str, body: Document) -> Document:
        """As the owner, with all checks."""
        answer = self.call("PUT", id_, body)
        assert answer.is_success, answer.text
        return dict(answer.json())

    def assign(self, principal: str, role: str, scope: str, **more: str) -> str:
        """`role` is a GUID. Returns the ID of the assignment."""
        authorization = "providers/Microsoft.Authorization"
        definition = f"/{authorization}/roleDefinitions/{role}"
        properties = {"principalId": principal, "roleDefinitionId": definition, **more}
        id_ = f"{scope}/{authorization}/roleAssignments/{uuid.uuid4()}"
        return str(self.put(id_, {"properties": properties})["id"])


@contextmanager
def started_local_azure(
    folder: Path, *, storage: bool = False, subscription: str = SUBSCRIPTION, tenant: str = TENANT
) -> Iterator[RunningAzure]:
    """With `storage`, the suite needs the programs node and azurite. Pods' tokens are verified
    with `folder/service-accounts.pub`."""
    with ExitStack() as probes:
        port, storage_port, proxy_port = (
            probes.enter_context(socket.create_server((ADDRESS, 0))).getsockname()[1]
            for _ in range(3)
        )
    addresses = Addresses(
        address=ADDRESS,
        ca_file=folder / CA_FILE,
        port=port,
        storage_port=storage_port,
        proxy_port=proxy_port,
        subscription=subscription,
        tenant=tenant,
    )
    settings = Settings(
        url=addresses.url,
        tenant=tenant,
        aks_ca_file=addresses.ca_file,
        aks_public_key_file=folder / "service-accounts.pub",
    )
    azurite = Path(program("azurite")) if storage else None
    loop, servers = asyncio.new_event_loop(), AsyncExitStack()
    thread = threading.Thread(target=loop.run_forever, daemon=True)
    thread.start()
    try:
        serving = serve(LocalAzure(settings, subscription), addresses, azurite)
        asyncio.run_coroutine_threadsafe(servers.enter_async_context(serving), loop).result()
        tls = ssl.create_default_context(cafile=addresses.ca_file)
        with httpx2.Client(base_url=addresses.url, verify=tls, trust_env=False, timeout=60) as http:
            yield RunningAzure(addresses=addresses, http=http)
    finally:
        asyncio.run_coroutine_threadsafe(servers.aclose(), loop).result()
        loop.call_soon_threadsafe(loop.stop)
        thread.join()
        loop.close()
