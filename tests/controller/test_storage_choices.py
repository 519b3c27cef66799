"""Packed parts, volumes that follow the replica, and the warm-up of new replicas."""

import json
from datetime import timedelta

import pytest

from clickhouse_byoc.contract.volume import CLASSES_FACT
from clickhouse_byoc.controller.clickhouse.sql_client import SqlError
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.health.late_mutations import LateMutations
from clickhouse_byoc.controller.kubernetes.client import SERVICE
from clickhouse_byoc.controller.kubernetes.client import WAREHOUSE as WAREHOUSE_KIND
from clickhouse_byoc.operations.warehouses.view import warehouse_view
from clickhouse_byoc.warehouses.server import late_mutations
from tests.controller.stage import PRIMARY, READER, WAREHOUSE, Stage

SETTING = "min_bytes_for_full_part_storage"
CLASSES = {250: "gp3-250", 500: "gp3-500", 1000: "gp3-1000"}
LARGER = {"minGib": 32, "maxGib": 32}


def in_bucket(services: dict | None = None, **spec: object) -> Stage:
    stage, services = Stage(), services or {"main": PRIMARY}
    facts = {"data_bucket": "data", CLASSES_FACT: json.dumps(CLASSES)}
    stage.kube.patch("ConfigMap", "byoc-system", "deployment", {"data": facts})
    stage.kube.person_makes("Warehouse", "lake", WAREHOUSE | {"disk": "objectStorage", **spec})
    for name, service in services.items():
        stage.kube.person_makes("Service", name, service)
        stage.kube.tick()
    return stage.run_until_running(*services)


@pytest.fixture(scope="module")
def running() -> Stage:
    return in_bucket()


@pytest.fixture
def lake(running: Stage) -> Stage:
    return running.copy()


def configs(stage: Stage) -> list[str]:
    found = stage.kube.list("ConfigMap", "clickhouse", {"byoc.clickhouse.dev/service": "main"})
    return [each["data"]["config.xml"] for each in found]


def all_pack(stage: Stage) -> bool:
    return all(SETTING in each for each in configs(stage)) and stage.is_running("main")


def advice(stage: Stage) -> str:
    return " ".join(warehouse_view(stage.kube.find(WAREHOUSE_KIND, "clickhouse", "lake")).advice)


def test_the_first_replicas_of_a_new_warehouse_pack_parts_and_skip_the_warm_up() -> None:
    stage = in_bucket(packedParts=True)
    assert all_pack(stage) and len(stage.databases.joined) == 2
    assert not stage.databases.warmed and not advice(stage)


def test_an_existing_warehouse_packs_parts_only_on_request(lake: Stage) -> None:
    assert not any(SETTING in each for each in configs(lake))
    assert "`byoc warehouse pack-parts lake`" in advice(lake)
    window = {"weekday": "Sat", "startHourUtc": 0}
    lake.kube.person_edits("Warehouse", "lake", {"packedParts": True, "maintenanceWindow": window})
    lake.run(lambda: all_pack(lake))


def test_packed_parts_wait_for_a_stopped_service_with_older_replicas() -> None:
    stage = in_bucket({"main": PRIMARY, "reader": READER})
    stage.edit("reader", desired="Stopped")
    stage.run(lambda: stage.status("reader")["phase"] == "Stopped")
    stage.kube.patch_status(SERVICE, "clickhouse", "reader", {"version": "26.3.1.1"})
    stage.kube.person_edits("Warehouse", "lake", {"packedParts": True})
    stage.run(lambda: "service reader has older replicas" in advice(stage))
    assert "packedParts" not in stage.status("lake", "Warehouse")
    stage.edit("reader", desired="Running")
    stage.run(lambda: all_pack(stage))


def test_no_replica_is_created_that_cannot_read_packed_parts() -> None:
    stage = in_bucket(packedParts=True)
    before = stage.serving("main")
    stage.edit("main", image="clickhouse/clickhouse-server:26.7")
    stage.run(lambda: "cannot read the packed parts" in stage.status("main")["op"]["message"])
    assert stage.serving("main") == before and len(stage.sets("main")) == 2


@pytest.mark.parametrize(
    ("volume", "size", "cache", "storage_class"),
    [
        ({"grows": True, "throughput": "auto"}, "214Gi", "128Gi", "gp3-500"),
        ({"sizeGib": 50, "throughput": "250MiB"}, "50Gi", "30Gi", "gp3-250"),
        ({"grows": True, "throughput": "auto", "storageClass": "mine"}, "214Gi", "128Gi", "mine"),
        ({}, "100Gi", "60Gi", None),
    ],
)
def test_the_volume_follows_a_resize_unless_it_was_set(volume, size, cache, storage_class) -> None:
    stage = in_bucket(replicaVolume=volume)
    stage.edit("main", memory=LARGER)
    stage.run_until_running("main")
    for each in stage.sets("main"):
        claim = each["spec"]["volumeClaimTemplates"][0]["spec"]
        assert claim["resources"]["requests"]["storage"] == size
        assert claim.get("storageClassName") == storage_class
    assert all(f"<max_size>{cache}<" in each for each in configs(stage))


def resize_until_warming(lake: Stage) -> set[str]:
    old = lake.serving("main")
    lake.edit("main", memory=LARGER)
    lake.run(lambda: len(lake.databases.warmed) == 2)
    assert all(set(sources) == old for sources in lake.databases.warmed.values())
    lake.databases.probes = {rid: {"warming": True} for rid in lake.databases.warmed}
    lake.one_round()
    assert lake.status("main")["op"]["state"] == "Warm" and lake.serving("main") == old
    return set(lake.databases.warmed)


@pytest.mark.parametrize("end", ["finished", "too slow", "the old replicas hang"])
def test_new_replicas_serve_when_the_warm_up_ends(lake: Stage, end: str) -> None:
    old, new = lake.serving("main"), resize_until_warming(lake)
    began = lake.kube.now
    if end == "finished":
        lake.databases.probes = {}
    if end == "the old replicas hang":
        lake.databases.silent = set(old)
    lake.run(lambda: new <= lake.serving("main"))
    waited = lake.kube.now - began
    assert (waited > timedelta(seconds=170)) == (end == "too slow")
    assert waited < timedelta(seconds=190)


def test_a_warm_up_that_fails_is_reported_and_holds_up_nothing(lake: Stage, monkeypatch) -> None:
    def refuse(*arguments: object) -> None:
        raise SqlError("the bucket answers 503")

    monkeypatch.setattr(lake.databases, "start_warm_up", refuse)
    lake.edit("main", memory=LARGER)
    lake.run_until_running("main")
    assert sum(each["reason"] == "NotWarmed" for each in lake.kube.events) >= 1


def test_a_change_that_is_taken_back_ends_the_warm_up(lake: Stage) -> None:
    new = resize_until_warming(lake)
    lake.edit("main", memory=PRIMARY["memory"])
    lake.run_until_running("main")
    assert not any(lake.databases.probes[rid]["warming"] for rid in new)


class FakeMutations:
    """The first replica that is asked cannot finish a mutation until the settings change."""

    def __init__(self) -> None:
        self.late, self.fetches, self.statements, self.searches = "", False, [], 0

    def rows(self, login, address, statement) -> list[dict]:
        table = {"database": "default", "table": "t"}
        if statement == late_mutations.WITH_THRESHOLDS:
            self.searches += 1
            return [table | {"is_ours": 1}] if self.fetches else []
        self.late = self.late or address
        is_stuck = address == self.late and not self.statements
        return [table | {"id": "0", "fails": 1}] if is_stuck else []

    def run(self, login, address, statement, settings) -> None:
        self.fetches = "MODIFY" in statement
        self.statements.append(statement)


def test_settings_for_a_late_mutation_are_reset_also_by_the_next_controller(lake: Stage) -> None:
    sql, key = FakeMutations(), Key("clickhouse", "lake")
    first, second = (
        LateMutations(
            cluster=lake.world.cluster, sql=sql, namespace="clickhouse", clock=lake.world.clock
        )
        for _ in range(2)
    )
    first.check(key)
    assert sql.fetches
    for _ in range(5):
        second.check(key)
    assert [each.split()[3] for each in sql.statements] == ["MODIFY", "RESET"]
    assert sql.searches == 3, "tables are not searched in every round"
