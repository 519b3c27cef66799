"""A service on the API server of the tests, whose controller and monitoring the test plays."""

from collections.abc import Callable
from typing import Any
from uuid import UUID, uuid4

import httpx2
from lightkube import Client

from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.controller.kubernetes.events import event_document
from clickhouse_byoc.operations.cluster import EVENT, SERVICE, WAREHOUSE, Cluster
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.organization import Assignment
from clickhouse_byoc.server.identity.system_roles import MEMBER
from tests.cli.play import Play
from tests.server.conftest import Api
from tests.server.console.ways import SHOP
from tests.waiting import wait_for

GIB = 1024**3


def replica(rid: str, gib: int, phase: str = "Serving", **more: Any) -> Document:
    return {
        "rid": rid,
        "size": f"{gib // 4}u",
        "phase": phase,
        "serving": phase == "Serving",
    } | more


OLD = [replica("old111", 8), replica("old222", 8)]
COPY = {"bytes": GIB, "totalBytes": 4 * GIB, "bytesPerSecond": GIB // 100, "remainingSeconds": 300}


def operation(state: str, reason: str, **more: Any) -> Document:
    return {"state": state, "reason": reason, "started": "2026-05-04T12:00:00Z"} | more


def alert(name: str, severity: str = "warning", state: str = "firing", **labels: str) -> Document:
    return {
        "labels": {"alertname": name, "severity": severity, **labels},
        "annotations": {"summary": f"About {name}.", "remedy": f"Run `fix <{name}>`."},
        "state": state,
        "activeAt": "2026-05-04T12:00:00.123456789Z",
    }


WATCHDOG = alert("Watchdog", "none")


class FakeMonitoring:
    """Every series has one value at the start of the range: 0 for failures, otherwise 1."""

    def __init__(self) -> None:
        self.alerts = [WATCHDOG]
        self.responds = self.has_samples = True
        self.requests = 0

    def connect(self, _: object = None) -> Prometheus:
        client = httpx2.Client(transport=httpx2.MockTransport(self.answer))
        return Prometheus("http://fake", client=client)

    def answer(self, request: httpx2.Request) -> httpx2.Response:
        self.requests += 1
        if not self.responds:
            raise httpx2.ConnectError("refused")
        asked = httpx2.QueryParams(request.content.decode())
        kind = "matrix" if "start" in asked else "vector"
        fails = any(word in asked.get("query", "") for word in ("Failed", "Exceeded", "Rejected"))
        point = [int(asked.get("start", 0)), "0" if fails else "1"]
        series = {"metric": {}, "value": point, "values": [point]}
        data = {"alerts": self.alerts, "resultType": kind, "result": [series] * self.has_samples}
        return httpx2.Response(200, json={"status": "success", "data": data})


class PlayedService:
    """`shop`, the running primary of the warehouse `lake`."""

    def __init__(self, api: Api, client: Client, **spec: Any) -> None:
        self.api, self.play, self.cluster = api, Play(client=client), Cluster(client)
        self.monitoring = FakeMonitoring()
        api.plane.metrics.connect = self.monitoring.connect
        self.play.make(WAREHOUSE, "lake", {})
        self.play.report(WAREHOUSE, "lake", {"data": {"bytes": 4 * GIB, "parts": 90}})
        self.play.make(SERVICE, "shop", SHOP | {"replicas": 2} | spec)
        self.id = self.play.read("shop")["metadata"]["uid"]
        self.path = f"/services/{self.id}"
        self.report(replicas=OLD)

    def report(self, **status: Any) -> None:
        """Returns when the control plane has seen it."""
        self.play.reach("shop", **status)
        written = self.play.read("shop")["status"]
        self.wait_until(
            lambda known: (
                known.document.get("status") == written and "status" in (known.warehouse or ())
            )
        )

    def wait_until(self, holds: Callable[[Any], object]) -> None:
        def is_seen() -> object:
            known = self.api.plane.clusters.service(self.api.founded.organization_id, UUID(self.id))
            return known and holds(known)

        wait_for(is_seen, within_s=30, what="the objects in the control plane")

    def begin_resize(self) -> None:
        self.play.change("shop", {"memory": {"minGib": 16, "maxGib": 16, "gib": 16}})
        new = [replica("new111", 16, "Syncing", copy=COPY), replica("new222", 16, "Pending")]
        self.report(phase="Scaling", replicas=[*OLD, *new], op=operation("Sync", "Syncing"))

    def announce(self, reason: str, message: str) -> None:
        service = service_from(self.play.read("shop"))
        event = event_document(service, reason, message, now(), warning=False)
        event["metadata"]["name"] = str(uuid4())
        self.cluster.create(EVENT, event)

    def get(self, path: str) -> Any:
        answer = self.api.client.get(self.api.organization + self.path + path)
        assert answer.status_code == 200, answer.text
        return answer.json()["result"]

    def demote_visitor(self) -> None:
        """To the role Member."""
        with self.api.plane.database.write() as session:
            role_id = MEMBER.id_in(self.api.founded.organization_id)
            session.query(Assignment).update({"role_id": role_id})
