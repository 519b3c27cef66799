"""What the controller finds on genuine servers whose bucket refuses requests."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from datetime import timedelta
from typing import Any

import pytest
from moto.moto_server.werkzeug_app import DomainDispatcherApplication

from clickhouse_byoc.contract.model import Disk, Encryption
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql
from clickhouse_byoc.controller.health.write_checks import check_replica
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.warehouses.server.write_check import Cause
from tests.control.warehouses.samples import LAKE
from tests.local.clickhouse.bucket_warehouse import (
    OPERATOR,
    BucketWarehouse,
    bucket_warehouse,
    peer,
)
from tests.waiting import wait_for

CODES = {403: "AccessDenied", 503: "SlowDown"}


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
