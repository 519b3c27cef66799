"""`python -m tests.stack.mortal_controller CHANGES [WAIT=SECONDS...]`: the controller, with short
waits and a death foretold.

It ends like a killed process after so many changes that it made to the world, between any two of
them; 0 lets it live.
"""

from __future__ import annotations

import asyncio
import os
import sys
import threading
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import timedelta

from lightkube import Client, KubeConfig
from lightkube.config.models import User
from lightkube.models.authentication_v1 import TokenRequestSpec
from lightkube.models.meta_v1 import ObjectMeta
from lightkube.resources.core_v1 import ServiceAccountToken
from prometheus_client import CollectorRegistry

from clickhouse_byoc.common.logs import configure_logs
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import NAMESPACE, SYSTEM_NAMESPACE
from clickhouse_byoc.controller.__main__ import build_world, now
from clickhouse_byoc.controller.clickhouse.databases.sql_databases import SqlDatabases
from clickhouse_byoc.controller.clickhouse.databases.throttling import ThrottledDatabases
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.controller.collection.passes import Passes, collect_forever
from clickhouse_byoc.controller.kubernetes.cached_client import CachedKube, scopes
from clickhouse_byoc.controller.kubernetes.cluster import KubernetesCluster
from clickhouse_byoc.controller.operator import Operator, run_operator
from clickhouse_byoc.controller.reconcile.journal import Journal
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.scaling.time_limits import Limits
from clickhouse_byoc.telemetry.program import cloud_of_pod

KILLED = 137
QUICK = replace(
    Limits(),
    soak=timedelta(seconds=2),
    settle=timedelta(seconds=2),
    schedule=timedelta(seconds=20),
    start=timedelta(seconds=60),
    first_backoff=timedelta(seconds=5),
)


@dataclass
class Life:
    """Changes left to make. Events are not counted: telling is no change."""

    left: int
    lock: threading.Lock = field(default_factory=threading.Lock)

    def spend(self) -> None:
        if self.left == 0:
            return
        with self.lock:
            self.left -= 1
            if self.left == 0:
                sys.stderr.flush()
                os._exit(KILLED)


class MortalKube(CachedKube):
    def __init__(self, client: Client, life: Life) -> None:
        super().__init__(client, scopes(NAMESPACE), now)
        self.life = life

    def apply(self, document: Document) -> Document:
        applied = super().apply(document)
        self.life.spend()
        return applied

    def patch(self, kind: str, namespace: str, name: str, change: Document) -> Document:
        changed = super().patch(kind, namespace, name, change)
        self.life.spend()
        return changed

    def patch_status(self, kind: str, namespace: str, name: str, status: Document) -> Document:
        changed = super().patch_status(kind, namespace, name, status)
        self.life.spend()
        return changed

    def delete(self, kind: str, namespace: str, name: str, grace_s: int | None = None) -> None:
        super().delete(kind, namespace, name, grace_s)
        self.life.spend()


@dataclass(frozen=True, kw_only=True)
class MortalSql(HttpSql):
    life: Life

    def run(
        self,
        login: Login,
        address: str,
        statement: str,
        settings: Mapping[str, str | int] | None = None,
    ) -> None:
        super().run(login, address, statement, settings)
        self.life.spend()


async def run(changes: int, limits: Limits) -> None:
    life = Life(changes)
    kube = MortalKube(Client(config=controller_config(KubeConfig.from_env()), http2=False), life)
    world = mortal_world(kube, life, limits)
    passes = Passes(kube=kube, cluster=world.cluster, namespace=NAMESPACE, clock=now)
    async with run_operator(Operator(world), kube):
        await collect_forever(passes, kube.listen, lambda: True)


def controller_config(admin: KubeConfig) -> KubeConfig:
    """With a token of the controller's own account. Nobody else may delete a replica's claim."""
    spec = TokenRequestSpec(audiences=[], expirationSeconds=24 * 3600)
    asked = ServiceAccountToken(metadata=ObjectMeta(), spec=spec)
    token = (
        Client(config=admin).create(asked, "controller", namespace=SYSTEM_NAMESPACE).status.token
    )
    context = admin.get()
    return KubeConfig.from_one(cluster=context.cluster, user=User(token=token), fname=context.fname)


def mortal_world(kube: MortalKube, life: Life, limits: Limits) -> World:
    """The controller's own, but for its limits and its death."""
    cloud = cloud_of_pod()
    built = build_world(kube, CollectorRegistry(), cloud)
    cluster = KubernetesCluster(kube, clock=now, server_cloud=cloud.servers, cloud=cloud.name)
    return replace(
        built,
        cluster=cluster,
        databases=ThrottledDatabases(SqlDatabases(MortalSql(life=life))),
        journal=Journal(cluster=cluster, metrics=built.journal.metrics),
        limits=limits,
    )


def quick_limits(waits: Iterable[str]) -> Limits:
    named = (wait.partition("=") for wait in waits)
    return replace(QUICK, **{name: timedelta(seconds=float(text)) for name, _, text in named})


def act_as_engineer_on_google_cloud(token: str) -> None:
    """Only pods have a metadata server."""
    import google.auth
    from google.oauth2.credentials import Credentials

    google.auth.default = lambda **_: (Credentials(token), None)


if __name__ == "__main__":
    if token := os.environ.get("GOOGLE_OAUTH_ACCESS_TOKEN"):
        act_as_engineer_on_google_cloud(token)
    configure_logs(level="INFO")
    asyncio.run(run(int(sys.argv[1]), quick_limits(sys.argv[2:])))
