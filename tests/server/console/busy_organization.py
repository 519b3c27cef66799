"""An organization with something on every page, on an API server without a controller.

Metrics, logs, queries and the cloud account are fakes.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from uuid import UUID

import pytest
from lightkube import Client
from sqlalchemy import insert

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.operations.cluster import BACKUP, PIPE, SERVICE, WAREHOUSE, Cluster
from clickhouse_byoc.operations.pod_logs import LogLine
from clickhouse_byoc.operations.services.logs import ServiceLogs
from clickhouse_byoc.operations.services.query_shapes import QueryShape
from clickhouse_byoc.server.api.services import queries
from clickhouse_byoc.server.database.tables.infrastructure import RunState
from clickhouse_byoc.server.database.tables.usage import DailyCost
from tests.cli.play import Play
from tests.fake_pipe_check import fake_pipe_check
from tests.server.access_requests import NEW as ACCESS_REQUEST
from tests.server.access_requests import people_roles
from tests.server.conftest import PASSWORD, Api
from tests.server.console.fake_prometheus import FakePrometheus
from tests.server.console.played_service import (
    COPY,
    OLD,
    WATCHDOG,
    alert,
    operation,
    replica,
)
from tests.server.identity.holders import SERVICE as ON_SERVICES
from tests.server.identity.holders import new_key, new_role, policy, result, role_id
from tests.server.pipes.bodies import BUCKET, EVERYTHING
from tests.server.provisioning.drafts import AWS, drafts, start
from tests.server.provisioning.fake_account import FakeAccount, fake_account
from tests.server.services_client import NEW
from tests.server.tasks.fake_everyday import fake_everyday
from tests.server.tasks.lake import DONE, ENDPOINTS, Lake
from tests.waiting import wait_for

MEMBER = "grace@acme.example"
"""Has the role Member."""
LONG_NAME = "customer_facing_analytics_for_europe_without_space"
FIXED_SIZE = {"minReplicaMemoryGb": 8, "maxReplicaMemoryGb": 8, "numReplicas": 2, "tags": []}
VERSION = {"image": "clickhouse/clickhouse-server:26.8.2.1", "version": "26.8.2.1"}
NIGHT = {"name": "night", "at": "22:00", "until": "06:00", "replicas": 2}
COSTED_DAYS = 31
SHAPE = QueryShape(
    hash="1",
    text="SELECT country, count() FROM visits WHERE day >= ? GROUP BY country ORDER BY ? DESC",
    kind="Select",
    runs=18_240,
    failures=0,
    total_seconds=2210.5,
    median_seconds=0.08,
    p95_seconds=1.9,
    earlier_p95_seconds=0.3,
    read_rows=91_000_000_000,
    read_bytes=340 << 30,
    peak_memory_bytes=210 << 20,
    last_error="",
)
FAILING_SHAPE = replace(
    SHAPE, hash="2", text="INSERT INTO visits VALUES", failures=3, last_error="Too many parts"
)
LOG_LINES = tuple(
    LogLine(time=f"2026-05-04T12:00:0{n}.000000000Z", replica="bcdfg0", text=f"<{level}> {text}")
    for n, (level, text) in enumerate(
        (
            ("Information", "Application: Ready for connections."),
            ("Warning", f"default.{LONG_NAME}: Delaying inserting block by 10 ms"),
            ("Error", "executeQuery: Code: 252. DB::Exception: Too many parts (3001)."),
        )
    )
)


@dataclass(frozen=True, kw_only=True)
class BusyOrganization:
    api: Api
    ids: dict[str, str]
    """By the parameters of the console's paths."""


@contextmanager
def busy_organization(
    folder: Path, empty_database: Path, client: Client
) -> Iterator[BusyOrganization]:
    with pytest.MonkeyPatch.context() as patch, people_roles(client):
        patch.setattr(queries, "service_queries", lambda *_, **__: [SHAPE, FAILING_SHAPE])
        patch.setattr(ServiceLogs, "search", lambda *_: list(LOG_LINES))
        fake_everyday(patch)
        opening = contextmanager(fake_account)
        with (
            opening(folder, empty_database, lambda _: Cluster(client), patch) as account,
            Lake(account.api, client).ingress("0.0.0.0/0"),
        ):
            yield fill(account, client)


def fill(account: FakeAccount, client: Client) -> BusyOrganization:
    api = account.api
    infrastructure_id = UUID(start_build(account, "production", "eu-central-1"))
    account.end_run(RunState.SUCCEEDED)
    play = Play(client=client)
    shop = add_service(api, play, "Running")
    readers = {"dataWarehouseId": shop["dataWarehouseId"], "isReadonly": True, **FIXED_SIZE}
    services = [
        shop,
        add_service(api, play, "Idle", name="Dashboards", **readers),
        add_service(api, play, "Stopped", name=LONG_NAME, **FIXED_SIZE),
    ]
    add_costs(api, infrastructure_id, services)
    play.change(shop["objectName"], {"schedule": [NIGHT]})
    play.reach(shop["objectName"])
    ingest = add_service(api, play, "Running", name="Ingest", **readers | {"isReadonly": False})
    begin_resize(play, ingest["objectName"])
    warehouse = play.read(shop["objectName"])["spec"]["warehouse"]
    firing = alert("MemoryHigh", warehouse=warehouse, service=shop["objectName"])
    api.plane.metrics.connect = lambda _: FakePrometheus(WATCHDOG, firing)
    ids = {
        "organization_id": str(api.founded.organization_id),
        "infrastructure_id": str(infrastructure_id),
        "service_id": shop["id"],
        "resizing_id": ingest["id"],
        **add_data(api, play, shop),
    }
    new_key(api, "Developer", name="Terraform")
    new_role(api, "On call", policy(api, f"{ON_SERVICES}:manage", f"{ON_SERVICES}:manage-backups"))
    token = invite(api, MEMBER)
    body = {"token": token, "name": "Grace", "password": PASSWORD}
    result(api.client.post("/auth/join", json=body, auth=None))
    api.client.cookies.clear()
    asked = ACCESS_REQUEST | {"infrastructureId": ids["infrastructure_id"]}
    path = f"{api.organization}/accessRequests"
    wait_for(lambda: api.client.post(path, json=asked).is_success, within_s=30, what="a request")
    ids |= {"building_id": start_build(account, "staging", "eu-west-1")}
    ids |= {"draft_id": add_draft(api, "america", "us-east-2")}
    ids |= {"token": invite(api, "alan@acme.example")}
    return BusyOrganization(api=api, ids=ids)


def start_build(account: FakeAccount, name: str, region: str) -> str:
    draft_id = add_draft(account.api, name, region)
    result(account.api.client.post(f"{drafts(account.api)}/{draft_id}/build"))
    account.start_run()
    return draft_id


def add_draft(api: Api, name: str, region: str) -> str:
    """It has passed its check."""
    path, draft = start(api, AWS | {"displayName": name, "regionId": region})
    result(api.client.post(f"{path}/check"))
    return str(draft["id"])


def add_service(api: Api, play: Play, phase: str, **fields: Any) -> Document:
    made = result(api.client.post(f"{api.organization}/services", json=NEW | fields))["service"]
    found = Cluster(play.client).list(SERVICE, NAMESPACE)
    [name] = [each["metadata"]["name"] for each in found if each["metadata"]["uid"] == made["id"]]
    if phase == "Stopped":
        play.change(name, {"desired": "Stopped"})
    sizes = [made["minReplicaMemoryGb"]] * made["numReplicas"] if phase == "Running" else []
    replicas = [replica(f"bcdfg{number}", int(gib)) for number, gib in enumerate(sizes)]
    play.reach(name, replicas=replicas, **service_status(phase))
    path = f"{api.organization}/services/{made['id']}"
    wait_for(
        lambda: result(api.client.get(path))["state"] == phase.lower(), within_s=30, what=phase
    )
    return made | {"objectName": name}


def service_status(phase: str) -> Document:
    asleep = {} if phase == "Running" else {"readyReplicas": 0, "wantedReplicas": 0}
    return {"phase": phase, "version": VERSION["version"], "endpoints": ENDPOINTS, **asleep}


def begin_resize(play: Play, name: str) -> None:
    play.change(name, {"memory": {"minGib": 16, "maxGib": 16, "gib": 16}})
    new = [replica("new111", 16, "Syncing", copy=COPY), replica("new222", 16, "Pending")]
    play.reach(name, phase="Scaling", replicas=[*OLD, *new], op=operation("Sync", "Syncing"))


def add_data(api: Api, play: Play, service: Document) -> dict[str, str]:
    """Storage figures, a pipe and a backup. Returns the ids of the last two."""
    path, moment = f"{api.organization}/services/{service['id']}", datetime.now(UTC)
    now = f"{moment:%Y-%m-%dT%H:%M:%SZ}"
    warehouse = play.read(service["objectName"])["spec"]["warehouse"]
    report = {"measuredAt": now, "storedBytes": 310 << 30}
    play.report(WAREHOUSE, warehouse, {"collector": {"report": report}, **VERSION})
    with fake_pipe_check():
        result(api.client.post(f"{path}/clickpipes", json=BUCKET))
    [pipe] = Cluster(play.client).list(PIPE, NAMESPACE)
    play.report(PIPE, pipe["metadata"]["name"], EVERYTHING | {"observedGeneration": 1})
    backup = result(api.client.post(f"{path}/backups"))
    done = DONE | {"sizeBytes": 102 << 30, "durationSeconds": 412}
    play.report(BACKUP, backup["backupName"], done | {"startedAt": now, "finishedAt": now})
    wait_for(
        lambda: result(api.client.get(f"{path}/backups/{backup['id']}"))["status"] == "done",
        within_s=30,
        what="the backup",
    )
    result(api.client.post(f"{path}/tableRestore", json={"table": "d.visits", "newName": "again"}))
    return {"backup_id": backup["id"], "pipe_id": pipe["metadata"]["uid"]}


def add_costs(api: Api, infrastructure_id: UUID, services: Iterable[Document]) -> None:
    today = datetime.now(UTC).date()
    rows = [
        {
            "infrastructure_id": infrastructure_id,
            "organization_id": api.founded.organization_id,
            "day": today - timedelta(days=age),
            "warehouse": each["dataWarehouseId"],
            "service": each["id"] if is_service else "",
            "warehouse_id": UUID(each["dataWarehouseId"]),
            "service_id": UUID(each["id"]) if is_service else None,
            "name": each["name"],
            "tags": {},
            "metrics": metrics,
            "fee": 0,
            "total": sum(metrics.values()),
        }
        for each in services
        for age in range(COSTED_DAYS)
        for is_service, metrics in (
            (True, {"computeCHC": each["minReplicaMemoryGb"] * (0.5 + age % 7 / 20)}),
            (False, {"storageCHC": 0.24, "backupCHC": 0.08}),
        )
        if is_service or each["isPrimary"]
    ]
    with api.plane.database.write() as session:
        session.execute(insert(DailyCost), rows)


def invite(api: Api, email: str) -> str:
    """Returns the token."""
    body = {"email": email, "assignedRoleIds": [role_id(api, "Member")]}
    link = result(api.client.post(f"{api.organization}/invitations", json=body))["link"]
    return str(link.rpartition("=")[2])
