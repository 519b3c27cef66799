"""Listing and reading services through the control plane, against FastAPI returning the same bytes.

Both are called in this process, without a network.
"""

from __future__ import annotations

import argparse
import asyncio
import base64
import logging
import tempfile
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from uuid import UUID, uuid4

import structlog
from fastapi import FastAPI, Response
from starlette.types import ASGIApp, Message

from benchmarks.measure import Run, in_turn, report_ratio
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.server.app import create_app
from clickhouse_byoc.server.clusters.cluster_state import ClusterState, Documents
from clickhouse_byoc.server.clusters.clusters import Clusters
from clickhouse_byoc.server.control_plane import ControlPlane
from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables.infrastructure import (
    Infrastructure,
    InfrastructureState,
)
from clickhouse_byoc.server.database.upgrade import upgrade
from clickhouse_byoc.server.identity.bootstrap import bootstrap_organization
from clickhouse_byoc.server.provisioning.workers import Workers
from clickhouse_byoc.server.settings import RateLimit, Settings

GOAL = 2.0
SERVICES = 1_000
CREATED = "2026-01-05T12:00:00Z"


class FixedClusters(Clusters):
    def __init__(self, database: Database, documents: Documents) -> None:
        super().__init__(database, no_cluster)
        self.documents = documents

    def state(self, infrastructure: Infrastructure) -> ClusterState:
        return ClusterState(
            infrastructure_id=infrastructure.id,
            documents=self.documents,
            seen_at=datetime.now(UTC),
        )


def no_cluster(_: Infrastructure) -> Cluster:
    raise AssertionError("nothing is written")


def documents() -> Documents:
    return Documents(
        Service=[service(number) for number in range(SERVICES)],
        Warehouse=[
            {"metadata": metadata(f"w{number}"), "spec": {}, "status": {}}
            for number in range(SERVICES)
        ],
    )


def service(number: int) -> Document:
    host = f"w{number}-s{number}.clickhouse.svc.cluster.local"
    return {
        "metadata": metadata(f"s{number}"),
        "spec": {
            "warehouse": f"w{number}",
            "displayName": f"Service {number}",
            "role": "primary",
            "replicas": 3,
            "memory": {"minGib": 16, "maxGib": 64},
            "allowlist": [{"cidr": "10.0.0.0/8", "description": "offices"}],
        },
        "status": {
            "phase": "Running",
            "readyReplicas": 3,
            "version": "26.9.2.1",
            "endpoints": [{"name": "http", "host": host, "port": 8123}],
        },
    }


def metadata(name: str) -> Document:
    return {
        "name": name,
        "namespace": "clickhouse",
        "uid": str(uuid4()),
        "creationTimestamp": CREATED,
    }


def control_plane(folder: Path) -> tuple[ASGIApp, str, str, UUID]:
    """Returns the application, the path of its services, a key and the id of one service."""
    settings = Settings(
        database=f"sqlite:///{folder}/server.db",
        data_folder=folder,
        rate_limit=RateLimit(requests=10**9),
    )
    database = Database(settings.database)
    upgrade(database)
    with database.write() as session:
        founded = bootstrap_organization(
            session, name="Acme", email="ada@acme.example", person="Ada", password="x" * 20
        )
        session.add(
            Infrastructure(
                organization_id=founded.organization_id,
                cloud_provider="aws",
                region_id="eu-central-1",
                account_id="111111111111",
                display_name="production",
                deployment="production",
                stack="production",
                state=InfrastructureState.READY,
            )
        )
    found = documents()
    clusters = FixedClusters(database, found)
    plane = ControlPlane(
        settings=settings,
        database=database,
        clusters=clusters,
        workers=Workers(database, settings),
    )
    key = base64.b64encode(f"{founded.key_id}:{founded.key_secret}".encode()).decode()
    path = f"/v1/organizations/{founded.organization_id}/services"
    return create_app(plane), path, key, UUID(found["Service"][0]["metadata"]["uid"])


def bare(body: bytes) -> ASGIApp:
    app = FastAPI()

    @app.get("/")
    def answer() -> Response:
        return Response(body, media_type="application/json")

    return app


async def call(app: ASGIApp, path: str, key: str = "") -> bytes:
    scope = {
        "type": "http",
        "http_version": "1.1",
        "method": "GET",
        "scheme": "http",
        "path": path,
        "raw_path": path.encode(),
        "query_string": b"",
        "headers": [(b"authorization", f"Basic {key}".encode())],
        "client": ("127.0.0.1", 1),
        "server": ("127.0.0.1", 2),
    }
    found: list[bytes] = []

    async def receive() -> Message:
        return {"type": "http.request", "body": b""}

    async def send(message: Message) -> None:
        if message["type"] == "http.response.start":
            assert message["status"] == 200, message
        found.append(message.get("body", b""))

    await app(scope, receive, send)
    return b"".join(found)


def repeat_calls(loop: asyncio.AbstractEventLoop, calls: int, app: ASGIApp, *request: str) -> Run:
    async def all_calls() -> None:
        for _ in range(calls):
            await call(app, *request)

    return lambda: loop.run_until_complete(all_calls())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=15)
    runs = parser.parse_args().runs
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
    loop = asyncio.new_event_loop()
    with tempfile.TemporaryDirectory() as folder:
        app, services, key, service_id = control_plane(Path(folder))
        times = partial(repeat_calls, loop, 200)
        for name, path in (
            (f"list {SERVICES}", services),
            ("read one", f"{services}/{service_id}"),
        ):
            body = loop.run_until_complete(call(app, path, key))
            subjects = {f"{name}, {len(body)} bytes": times(app, path, key)}
            report_ratio(
                *in_turn(subjects | {"FastAPI alone": times(bare(body), "/")}, runs=runs), goal=GOAL
            )


if __name__ == "__main__":
    main()
