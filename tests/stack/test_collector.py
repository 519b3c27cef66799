"""The deployed collector, on a warehouse of its own. Each test goes on from the one before."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import pytest
from clickhouse_connect.driver.client import Client
from lightkube import ApiError
from lightkube.resources.apps_v1 import StatefulSet

from clickhouse_byoc.clouds.data_bucket import DataBucket
from clickhouse_byoc.collector.layout import Layout, layout_of
from tests.stack.breaking import lose_volume
from tests.stack.checkout import Checkout
from tests.stack.drill import names
from tests.stack.operating import BACKUPS, SERVICES, WAREHOUSES, rids, service, settle
from tests.stack.sql import NAMESPACE, cell, connect, replica_addresses
from tests.stack.sweeps import bucket_name, open_bucket, read_storage, run_pass, sweep_findings
from tests.waiting import wait_for

NAME, WRITER, SLEEPER = "swept", "swept-writer", "swept-sleeper"
ROWS = 1000


@dataclass(frozen=True, kw_only=True)
class Swept:
    stack: Checkout
    bucket: DataBucket
    layout: Layout

    def keys(self) -> set[str]:
        return {each.key for each in self.bucket.objects(self.layout.data)}

    def client(self, name: str) -> Client:
        address = replica_addresses(self.stack, name)[0]
        return connect(
            self.stack, address, warehouse=NAME, close_connections=True, enable_filesystem_cache=0
        )

    def keys_in_use(self, name: str) -> set[str]:
        paths = "SELECT groupArray(remote_path) FROM system.remote_data_paths"
        found = set(cell(self.client(name), paths))
        assert found
        return found

    def has_all_rows(self, name: str) -> bool:
        client = self.client(name)
        found = cell(client, "EXISTS kept") and cell(client, "SELECT sum(n) FROM kept")
        return bool(found == sum(range(ROWS)))

    def figures(self) -> dict[str, Any]:
        shown = self.stack.byoc("warehouse", "storage", NAME, "--refresh", "--json").ok()
        return dict(json.loads(shown.out)["report"])


@pytest.fixture(scope="module")
def swept(stack: Checkout) -> Iterator[Swept]:
    try:
        stack.byoc("warehouse", "create", NAME, "--keeper=1", "--delete-data", "--no-wait").ok()
        small = (f"--warehouse={NAME}", "--memory=8", "--no-wait")
        stack.byoc("service", "create", WRITER, *small, "--replicas=2").ok()
        stack.byoc("service", "create", SLEEPER, *small, "--read-only", "--idle-after=600").ok()
        settle(stack, WRITER, SLEEPER)
        warehouse, _ = read_storage(stack, NAME)
        bucket = open_bucket(stack, bucket_name(stack, warehouse))
        made = Swept(stack=stack, bucket=bucket, layout=layout_of(warehouse))
        made.client(WRITER).command("CREATE TABLE kept (n UInt64) ORDER BY n")
        made.client(WRITER).command(f"INSERT INTO kept SELECT * FROM numbers({ROWS})")
        wait_for(lambda: made.has_all_rows(SLEEPER), within_s=60, what="the rows")
        yield made
    finally:
        delete(stack, BACKUPS, NAME)
        delete_warehouse(stack)


@pytest.fixture(scope="module")
def garbage(swept: Swept) -> set[str]:
    """The objects of a replica that is discarded, as after the loss of its zone."""
    kube, [rid] = swept.stack.kube(), rids(swept.stack, SLEEPER)
    left = swept.keys_in_use(SLEEPER)
    lose_volume(swept.stack, f"data-{NAME}-{SLEEPER}-{rid}-0")
    kube.delete(StatefulSet, f"{NAME}-{SLEEPER}-{rid}", namespace=NAMESPACE)
    wait_for(lambda: rid not in rids(swept.stack, SLEEPER), within_s=120, what="it is replaced")
    settle(swept.stack, SLEEPER)
    return left


def delete(stack: Checkout, kind: Any, name: str) -> None:
    with suppress(ApiError):
        stack.kube().delete(kind, name, namespace=NAMESPACE)
    wait_for(lambda: name not in names(stack, kind), within_s=120, what=f"{name} is deleted")


def delete_warehouse(stack: Checkout) -> None:
    for kind, name in ((SERVICES, SLEEPER), (SERVICES, WRITER), (WAREHOUSES, NAME)):
        delete(stack, kind, name)


def test_a_sweep_deletes_only_garbage_while_a_service_sleeps(swept: Swept, garbage: set[str]):
    stack = swept.stack
    wait_for(lambda: swept.has_all_rows(SLEEPER), within_s=60, what="the rows")
    in_use = swept.keys_in_use(SLEEPER)
    stack.byoc("service", "sleep", SLEEPER).ok()
    wait_for(lambda: not replica_addresses(stack, SLEEPER), within_s=60, what="its pod is gone")

    assert swept.figures()["garbageObjects"] >= len(garbage)
    assert garbage <= swept.keys()

    report = sweep_findings(stack, NAME)
    assert report.sweep and report.sweep.objects >= len(garbage)
    assert (garbage & swept.keys(), in_use - swept.keys()) == (set(), set())
    assert (report.missing_objects, service(stack, SLEEPER)["status"]["phase"]) == (0, "Idle")
    stack.byoc("service", "wake", SLEEPER).ok()
    assert swept.has_all_rows(WRITER)
    assert swept.has_all_rows(SLEEPER)


def test_a_sweep_is_undone(swept: Swept, garbage: set[str]) -> None:
    [name] = swept.stack.byoc("warehouse", "undo-sweep", NAME).ok().out.split()
    swept.stack.byoc("warehouse", "undo-sweep", NAME, name).ok()
    assert garbage <= swept.keys()


def test_a_wrongly_deleted_object_is_missed_and_restored(swept: Swept) -> None:
    key = cell(
        swept.client(WRITER),
        "SELECT remote_path FROM system.remote_data_paths WHERE local_path LIKE '%/data.packed'",
    )
    swept.bucket.delete([key])
    run_pass(swept.stack, NAME)
    assert swept.figures()["missingExamples"] == [key]
    swept.stack.byoc("warehouse", "undo-sweep", NAME, "--missing").ok()
    assert swept.has_all_rows(WRITER)


def test_a_warehouse_that_is_deleted_with_its_data_leaves_only_backups(
    swept: Swept, garbage: set[str]
) -> None:
    stack = swept.stack
    stack.byoc("backup", "create", NAME, "--name", NAME).ok()
    place = stack.kube().get(BACKUPS, NAME, namespace=NAMESPACE)["status"]["place"]
    backups = open_bucket(stack, place["bucket"])
    files = {each.key for each in backups.objects(place["prefix"])}
    delete_warehouse(stack)
    assert list(swept.bucket.objects(swept.layout.prefix)) == []
    assert files and files <= {each.key for each in backups.objects(place["prefix"])}
