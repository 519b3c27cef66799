"""The metadata server and Cloud Storage on loopback addresses, for the buckets and service accounts
of a local Google Cloud."""

from __future__ import annotations

import asyncio
import secrets
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

from aiohttp import web

from clickhouse_byoc.local.gcp.application import make_application
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.metadata.accounts import StoredAccounts
from clickhouse_byoc.local.gcp.metadata.identity import USER, PodAccount, Project
from clickhouse_byoc.local.gcp.metadata.identity_tokens import IdentityTokens
from clickhouse_byoc.local.gcp.metadata.server import Metadata, MetadataServer
from clickhouse_byoc.local.gcp.storage.access import StoredBuckets
from clickhouse_byoc.local.gcp.storage.gateway import StorageApplication
from clickhouse_byoc.local.gcp.storage.serving import serve_in_threads
from clickhouse_byoc.local.gcp.store import Store

PROJECT = Project(id="acme", number="123456789012")
Binding = dict[str, Any]


def binding(role: str, *members: str, only: str = "") -> Binding:
    """`only` is the expression of a condition."""
    made: Binding = {"role": role, "members": list(members)}
    return made | ({"condition": {"title": "only", "expression": only}} if only else {})


@dataclass
class StandIns:
    store: Store = field(default_factory=Store)
    pods: dict[str, PodAccount] = field(default_factory=dict)
    tokens: dict[str, str] = field(default_factory=dict)
    identity_tokens: IdentityTokens = field(default_factory=IdentityTokens)

    def new_token(self, member: str, expires_at: float) -> str:
        token = f"ya29.{secrets.token_urlsafe(24)}"
        self.tokens[token] = member
        return token

    def bound_pod(self, address: str, name: str) -> str:
        """A pod whose service account may act as a Google service account; returns its member."""
        email = f"{name}@acme.iam.gserviceaccount.com"
        itself = f"serviceAccount:{PROJECT.pool}[clickhouse/{name}]"
        self.store.add(f"iam/projects/acme/serviceAccounts/{email}", "accounts", {"email": email})
        self.set_policy(f"iam/projects/acme/serviceAccounts/{email}", binding(USER, itself))
        self.pods[address] = PodAccount(namespace="clickhouse", name=name, google_account=email)
        return f"serviceAccount:{email}"

    def grant(self, bucket: str, role: str, *members: str) -> None:
        """Its only grant from now on."""
        self.make_bucket(bucket, binding(role, *members))

    def make_bucket(self, bucket: str, *bindings: Binding) -> None:
        self.store.add(f"storage/b/{bucket}", "storage.buckets", {"projectNumber": PROJECT.number})
        self.set_policy(f"storage/b/{bucket}", *bindings)

    def lock(self, bucket: str, *, versioning: bool) -> None:
        self.store.entries[f"storage/b/{bucket}"].document.update(
            retentionPolicy={"retentionPeriod": "86400", "isLocked": True},
            versioning={"enabled": versioning},
        )

    def keep_deleted(self, bucket: str, seconds: int) -> None:
        policy = {"retentionDurationSeconds": str(seconds)}
        self.store.entries[f"storage/b/{bucket}"].document["softDeletePolicy"] = policy

    def set_policy(self, resource: str, *bindings: Binding) -> None:
        self.store.add(f"{resource}:policy", "policies", {"bindings": list(bindings)})

    @property
    def metadata(self) -> Metadata:
        return Metadata(
            project=PROJECT,
            pods=self.pods,
            accounts=StoredAccounts(self.store),
            new_token=self.new_token,
            identity_tokens=self.identity_tokens,
        )


@contextmanager
def storage(stand_ins: StandIns) -> Iterator[str]:
    """Its address."""
    gateway = StorageApplication(StoredBuckets(stand_ins.store), stand_ins.tokens.get)
    with serve_in_threads(gateway, "127.0.0.1") as url:
        yield url


@contextmanager
def metadata(stand_ins: StandIns, address: str, port: int) -> Iterator[None]:
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    server = MetadataServer(stand_ins.metadata)

    def run(coroutine: Any) -> None:
        asyncio.run_coroutine_threadsafe(coroutine, loop).result(10)

    try:
        run(server.listen(address, port))
        yield
    finally:
        run(server.stop())
        loop.call_soon_threadsafe(loop.stop)


@contextmanager
def api(cloud: Cloud) -> Iterator[str]:
    """The address of a local Google Cloud in this process."""
    loop = asyncio.new_event_loop()
    runner = web.AppRunner(make_application(cloud))

    async def start() -> None:
        await runner.setup()
        await web.TCPSite(runner, "127.0.0.1", 0).start()

    threading.Thread(target=loop.run_forever, daemon=True).start()
    asyncio.run_coroutine_threadsafe(start(), loop).result(20)
    yield f"http://127.0.0.1:{runner.addresses[0][1]}"
    asyncio.run_coroutine_threadsafe(runner.cleanup(), loop).result(20)
    loop.call_soon_threadsafe(loop.stop)
