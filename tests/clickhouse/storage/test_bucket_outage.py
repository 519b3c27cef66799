"""What the controller finds on genuine servers whose bucket refuses requests."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from moto.moto_server.werkzeug_app import DomainDispatcherApplication

from clickhouse_byoc.contract.loss import Loss
from clickhouse_byoc.contract.warehouse_spec import Disk, Encryption
from clickhouse_byoc.controller.clickhouse.missing_parts import read_replica
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql
from clickhouse_byoc.controller.health.write_checks import check_replica
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.seeding.pointers import parse_pointer
from clickhouse_byoc.warehouses.loss import statements
from clickhouse_byoc.warehouses.loss.record import Reports, with_reports
from clickhouse_byoc.warehouses.loss.restoration import attachments
from clickhouse_byoc.warehouses.server.write_check import Cause
from tests.clickhouse.bucket_warehouse import (
    OPERATOR,
    BucketWarehouse,
    bucket_warehouse,
    peer,
)
from tests.waiting import wait_for
from tests.warehouses.samples import LAKE

CODES = {403: "AccessDenied", 503: "SlowDown"}
START = datetime(2026, 1, 5, tzinfo=UTC)
LOGGED = statements.logged_losses(START)


@dataclass
class Outage:
    status: int | None = None
    concerns: Callable[[str], bool] = lambda path: True
    puts: int = 0


@pytest.fixture
def outage(monkeypatch: pytest.MonkeyPatch) -> Outage:
    now, serve = Outage(), DomainDispatcherApplication.__call__

    def answer(self: Any, request: dict[str, Any], start: Any) -> Any:
        now.puts += request["REQUEST_METHOD"] == "PUT"
        if (status := now.status) is None or not now.concerns(request["PATH_INFO"]):
            return serve(self, request, start)
        code = CODES[status]
        start(f"{status} {code}", [("Content-Type", "application/xml")])
        return [f"<Error><Code>{code}</Code><Message>{code}</Message></Error>".encode()]

    monkeypatch.setattr(DomainDispatcherApplication, "__call__", answer)
    return now


@pytest.fixture(scope="module")
def house(
    engine: Engine, network: str, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[BucketWarehouse]:
    warehouse = replace(LAKE, disk=Disk.OBJECT_STORAGE, encryption=Encryption(made=1))
    with bucket_warehouse(engine, network, tmp_path_factory.mktemp("outage"), warehouse) as made:
        a, b = made.define("a"), made.define("b")
        a.start()
        b.start()
        made.join(a)
        made.join(b, a)
        yield made


def test_the_check_of_writes_finds_each_outage_and_leaves_nothing(
    house: BucketWarehouse, outage: Outage
) -> None:
    def cause(timeout_s: int = 60) -> Cause | None:
        sql = HttpSql(
            query_timeout=timedelta(seconds=60), statement_timeout=timedelta(seconds=timeout_s)
        )
        failure = check_replica(sql, OPERATOR, house.warehouse, peer(house.servers["a"]))
        return failure.cause if failure else None

    def files() -> set[object]:
        return set((house.volume("a") / "disks/objects").rglob("*_tmp_*"))

    before = house.objects()
    assert (cause(), outage.puts) == (None, 3)
    outage.status = 403
    assert cause() is Cause.STORAGE_REFUSES
    outage.status = 503
    assert [cause(timeout_s=2), cause()] == [Cause.STORAGE_SLOW, Cause.STORAGE_SLOW]
    outage.status = None
    wait_for(lambda: cause() is None, within_s=120, what="writes succeed again")
    wait_for(lambda: house.objects() == before, within_s=60, what="the objects are deleted")
    assert not files()


def test_the_check_of_writes_works_on_a_volume(house: BucketWarehouse) -> None:
    sql = HttpSql(query_timeout=timedelta(seconds=60))
    for encryption in (None, house.warehouse.encryption):
        warehouse = replace(house.warehouse, disk=Disk.VOLUME, encryption=encryption)
        assert check_replica(sql, OPERATOR, warehouse, peer(house.servers["a"])) is None


def test_parts_that_all_replicas_set_aside_at_their_start_come_back_once(
    house: BucketWarehouse, outage: Outage
) -> None:
    sql, loss = HttpSql(query_timeout=timedelta(seconds=60)), Loss()
    a, b = servers = house.servers["a"], house.servers["b"]

    def survey() -> Reports:
        nonlocal loss
        reports = {each.rid: read_replica(sql, OPERATOR, each.address, loss) for each in servers}
        loss = with_reports(loss, reports, "ab", START)
        return reports

    def keys(rid: str, part: str) -> set[str]:
        files = (house.volume(rid) / "disks/objects").glob(f"**/{part}/*")
        return {each.key for file in files for each in parse_pointer(file.read_bytes()).objects}

    a.query("CREATE TABLE `my sales` (id UInt32) PARTITION BY id % 3 ORDER BY id")
    a.query("INSERT INTO `my sales` SELECT number FROM numbers(900)")
    b.query("SYSTEM SYNC REPLICA `my sales`")
    survey()
    assert loss == Loss()
    refused = keys("a", "0_*") | keys("b", "0_*") | keys("a", "1_*")
    for each in servers:
        each.stop()
        shutil.rmtree(house.volume(each.rid) / "cache")
    outage.status, outage.concerns = 403, lambda path: path.split("/", 2)[-1] in refused
    a.start()
    wait_for(lambda: awaits_parts(sql, a.address), within_s=120, what="a waits for b")
    b.start()
    outage.status = None

    def is_named() -> bool:
        survey()
        return any(table.parts and not table.awaited for table in loss.tables)

    wait_for(is_named, within_s=180, what="the lost part is named")
    [table] = loss.tables
    assert (table.lost, [part.name for part in table.parts]) == (1, ["0_0_0_0"])
    assert loss.holders == ("a", "b")
    rows = "SELECT count() FROM `my sales`"
    wait_for(lambda: a.query(rows) == "600", within_s=60, what="a has the part that b has kept")
    for each in servers:
        each.query("SYSTEM FLUSH LOGS")
    logged = [r for e in servers for r in sql.rows(OPERATOR, e.address, LOGGED)]
    assert logged == [{"name": "0_0_0_0", "table": "default.my sales"}]
    signs = [sql.rows(OPERATOR, each.address, statements.SIGNS)[0] for each in servers]
    assert [sum(row[name] for row in signs) for name in ("given_up", "broken")] == [1, 3]
    [due] = attachments(loss, survey(), "a")
    assert due.folder
    sql.run(OPERATOR, a.address, statements.attach(due.database, due.table, due.key[1], due.folder))
    for each in servers:
        each.query("SYSTEM SYNC REPLICA `my sales`")
        assert each.query("SELECT count(), uniqExact(id) FROM `my sales`") == "900\t900"


def awaits_parts(sql: HttpSql, address: str) -> bool:
    """Whether it reports broken parts that no running replica has."""
    reports = {"a": read_replica(sql, OPERATOR, address, Loss())}
    return any(table.awaited for table in with_reports(Loss(), reports, "a", START).tables)
