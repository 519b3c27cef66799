"""The work of a pass does not depend on the number of other warehouses."""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from datetime import timedelta
from pkgutil import resolve_name
from typing import Any
from unittest.mock import patch

import pytest

from clickhouse_byoc.contract.backup_record import backup_document
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.collection.passes import Passes
from clickhouse_byoc.controller.kubernetes.client import SERVICE
from clickhouse_byoc.controller.kubernetes.indexes import terms_of
from clickhouse_byoc.controller.reconcile.backups import reconcile_backups
from clickhouse_byoc.controller.reconcile.service import reconcile_service
from clickhouse_byoc.controller.reconcile.warehouse import reconcile_warehouse
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.object_cache.object_store import Term
from tests.controller.memory_kube import MemoryKube
from tests.controller.stage import PRIMARY, READER, WAREHOUSE, Stage

NAMESPACE = "clickhouse"
SLEEPY = PRIMARY | {"idle": {"enabled": True, "timeoutMinutes": 60}}
Document = dict[str, Any]


class CountingKube(MemoryKube):
    """Counts the documents that it hands out. It has an index, as the cache does."""

    def __init__(self) -> None:
        super().__init__()
        self.handed_out: Counter[str] = Counter()
        self.refreshed: Counter[str] = Counter()

    def look_up(self, kind: str, namespace: str, term: Term) -> Sequence[Document]:
        found = [each for each in super().list(kind, namespace, {}) if term in terms_of(each)]
        self.handed_out[kind] += len(found)
        return found

    def list(self, kind: str, *about) -> list[Document]:
        found = super().list(kind, *about)
        self.handed_out[kind] += len(found)
        return found

    def refresh_cache(self, kind: str, namespace: str, labels: Mapping[str, str]) -> bool:
        self.refreshed[kind] += 1
        return True


@pytest.fixture(scope="module")
def running_lake() -> Stage:
    stage = Stage(kube=CountingKube()).warehouse_with(main=SLEEPY, reader=READER)
    stage.run_until_running("main", "reader").one_round()
    return stage


@pytest.fixture
def lake(running_lake: Stage) -> Stage:
    return running_lake.copy()


def counting(stage: Stage) -> CountingKube:
    assert isinstance(stage.kube, CountingKube)
    return stage.kube


def add_others(stage: Stage, count: int) -> None:
    for name in (f"other{number}" for number in range(count)):
        stage.kube.person_makes("Warehouse", name, WAREHOUSE)
        stage.kube.person_makes("Service", name, PRIMARY | {"warehouse": name})
        stage.kube.create(backup_document(name, NAMESPACE, {"warehouse": name}))


@pytest.mark.parametrize(
    ("one_pass", "name"),
    [
        (reconcile_service, "main"),
        (reconcile_service, "reader"),
        (reconcile_warehouse, "lake"),
        (reconcile_backups, "lake"),
    ],
)
def test_a_pass_reads_nothing_of_other_warehouses(
    lake: Stage, one_pass: Callable[[Key, World], timedelta | None], name: str
) -> None:
    def documents_read() -> Counter[str]:
        counting(lake).handed_out.clear()
        one_pass(Key(NAMESPACE, name), lake.world)
        return +counting(lake).handed_out

    alone = documents_read()
    add_others(lake, 5)
    assert documents_read() == alone
    assert alone[SERVICE]


def test_the_collector_reads_only_the_services_of_the_warehouse(lake: Stage) -> None:
    add_others(lake, 5)
    passes = Passes(
        kube=lake.kube, cluster=lake.world.cluster, namespace=NAMESPACE, clock=lake.world.clock
    )
    found = lake.world.cluster.warehouse(Key(NAMESPACE, "lake"))
    assert found is not None
    counting(lake).handed_out.clear()
    passes.refresh(found[0])
    assert counting(lake).handed_out == {SERVICE: 2}


def test_nothing_is_written_or_read_anew_while_nothing_changes(lake: Stage) -> None:
    kube = counting(lake)
    before = (kube.writes, len(kube.events), kube.refreshed.total())
    for _ in range(10):
        kube.tick(31)
        lake.restart()
        lake.one_round()
    assert (kube.writes, len(kube.events), kube.refreshed.total()) == before


@pytest.mark.parametrize(
    ("renderer", "kind", "name", "change"),
    [
        ("reconcile.service_inputs.spec_hash", "Service", "main", {"restartToken": "again"}),
        ("kubernetes.cluster.keeper_manifests", "Warehouse", "lake", {"keeper": {"replicas": 5}}),
    ],
)
def test_configuration_is_rendered_again_only_after_a_change(
    lake: Stage, renderer: str, kind: str, name: str, change: Document
) -> None:
    target = f"clickhouse_byoc.controller.{renderer}"
    one_pass = reconcile_service if kind == "Service" else reconcile_warehouse
    with patch(target, wraps=resolve_name(target)) as rendering:
        lake.restart()
        for _ in range(3):
            one_pass(Key(NAMESPACE, name), lake.world)
        assert rendering.call_count == 1
        lake.kube.person_edits(kind, name, change)
        one_pass(Key(NAMESPACE, name), lake.world)
        assert rendering.call_count > 1


def test_all_services_are_listed_for_the_deletion_of_a_warehouse_but_not_for_its_creation(
    lake: Stage,
) -> None:
    refreshed = counting(lake).refreshed
    assert refreshed["PersistentVolumeClaim"]
    assert not refreshed[SERVICE]
    lake.delete("Warehouse", "lake")
    reconcile_warehouse(Key(NAMESPACE, "lake"), lake.world)
    assert refreshed[SERVICE]


@pytest.mark.parametrize(
    ("first", "second"),
    [
        (("a-b", "c"), ("a", "b-c")),
        (("a", "b-c"), ("a-b", "c")),
        (("a", "b"), ("a-b", "replicas")),
        (("a-b", "replicas"), ("a", "b")),
    ],
)
def test_a_name_that_is_taken_in_another_warehouse_is_found(
    first: tuple[str, str], second: tuple[str, str]
) -> None:
    stage = Stage()
    for warehouse, name in (first, second):
        stage.kube.person_makes("Warehouse", warehouse, WAREHOUSE)
        stage.kube.person_makes("Service", name, PRIMARY | {"warehouse": warehouse})
        stage.kube.tick()
    stage.one_round()
    assert stage.condition(second[1], "Accepted")["reason"] == "NameTaken"


def test_a_port_of_the_activator_that_is_taken_in_another_warehouse_is_given_up(
    lake: Stage,
) -> None:
    port = lake.status("main")["idle"]["port"]
    lake.kube.person_makes("Warehouse", "pond", WAREHOUSE)
    lake.kube.person_makes("Service", "late", SLEEPY | {"warehouse": "pond"})
    lake.kube.patch_status(SERVICE, NAMESPACE, "late", {"idle": {"port": port}})
    lake.one_round()
    assert lake.status("main")["idle"]["port"] == port != lake.status("late")["idle"]["port"]
