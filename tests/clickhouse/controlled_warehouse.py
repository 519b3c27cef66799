"""Genuine servers under the controller's own passes. Kubernetes is in memory."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

from clickhouse_byoc.contract.names import GROUP, REPLICA_LABEL
from clickhouse_byoc.controller.clickhouse.databases.sql_databases import SqlDatabases
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql, Row, Sql
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.controller.keeper_recovery.keeper_client import keeper_session
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.scaling.time_limits import Limits
from tests.clickhouse.processes import OPERATOR_PASSWORD, Server
from tests.clickhouse.product_warehouse import WRITER, product_warehouse
from tests.controller.stage import PRIMARY, READER, Stage
from tests.waiting import wait_for
from tests.warehouses.samples import LAKE, MAIN

OPERATOR = Login(user="byoc_operator", password=OPERATOR_PASSWORD)
SERVICES = {"a": MAIN, "b": MAIN, "c": WRITER}
AT_ONCE = timedelta(0)
LIMITS = Limits(settle=AT_ONCE, share_soon=AT_ONCE, share_again=timedelta(seconds=2))


@dataclass(frozen=True, kw_only=True)
class Controlled:
    """Replicas a and b of the service `main`, and c of the secondary `writer`."""

    stage: Stage
    servers: Mapping[str, Server]

    def rows(self, login: Login, address: str, statement: str) -> list[Row]:
        return HttpSql().rows(OPERATOR, self.server_at(address), statement)

    def run(
        self,
        login: Login,
        address: str,
        statement: str,
        settings: Mapping[str, str | int] | None = None,
    ) -> None:
        HttpSql().run(OPERATOR, self.server_at(address), statement, settings)

    def server_at(self, pod_address: str) -> str:
        pods = self.stage.kube.list("Pod", "clickhouse", {})
        [pod] = [pod for pod in pods if pod["status"].get("podIP") == pod_address]
        return self.servers[pod["metadata"]["labels"][REPLICA_LABEL]].address

    def until(self, reached: Callable[[], object], what: str) -> None:
        """The clock is the real one, because servers log statements with it."""

        def look() -> object:
            for _ in range(10):
                self.stage.kube.now = datetime.now(UTC)
                self.stage.kube.tick(0)
                if self.stage.one_round() or reached():
                    break
            return reached()

        try:
            wait_for(look, within_s=20, what=what)
        except AssertionError as error:
            error.add_note(str([self.stage.status(name) for name in self.stage.names("Service")]))
            error.add_note(str([event["message"] for event in self.stage.kube.events[-5:]]))
            raise

    def settle(self) -> None:
        """Until the controller has nothing to do."""
        self.until(lambda: self.stage.one_round() > timedelta(seconds=5), "nothing is left to do")

    @contextlib.contextmanager
    def secondary_stopped(self) -> Iterator[None]:
        self.stage.edit("writer", desired="Stopped")
        self.until(lambda: self.stage.status("writer")["phase"] == "Stopped", "it is stopped")
        self.servers["c"].stop()
        try:
            yield
        finally:
            self.servers["c"].start()
            self.stage.edit("writer", desired="Running")
        self.until(lambda: self.stage.is_running("writer"), "it runs")


def databases_of(sql: Sql, network: str) -> SqlDatabases:
    """The members of Keeper on the stage have no real addresses."""
    return SqlDatabases(sql, AT_ONCE, lambda _: keeper_session(f"{network}.160"))


@contextlib.contextmanager
def controlled_warehouse(engine: Engine, network: str, folder: Path) -> Iterator[Controlled]:
    stage = Stage()
    stage.kube.now = datetime.now(UTC) - timedelta(hours=1)
    ids = iter(SERVICES)
    stage.world = replace(stage.world, new_id=lambda: next(ids))
    stage.warehouse_with(main=PRIMARY)
    warehouse = stage.kube.documents[f"{GROUP}/Warehouse", "clickhouse", LAKE.name]
    warehouse["metadata"]["uid"] = LAKE.uid
    warehouse["spec"] |= {"carrySystemLogs": False}
    stage.run_until_running("main")
    stage.kube.person_makes("Service", "writer", READER | {"access": "readWrite"})
    stage.run_until_running("writer")
    with product_warehouse(engine, network, folder, SERVICES) as servers:
        made = Controlled(stage=stage, servers=servers)
        stage.world = replace(stage.world, databases=databases_of(made, network), limits=LIMITS)
        made.settle()
        yield made
