"""The cloud keeps warehouses apart, however they were created. The stacks on the other clouds
import these tests."""

from __future__ import annotations

import json
from collections.abc import Iterator
from itertools import permutations, product

import pytest
from lightkube.resources.core_v1 import ConfigMap

from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.names import FACTS, NAMESPACE, SERVER_ACCOUNT, SYSTEM_NAMESPACE
from clickhouse_byoc.contract.objects import deployment_from, warehouse_from
from clickhouse_byoc.contract.restore import CopyState
from clickhouse_byoc.contract.server_cloud import ServerCloud
from clickhouse_byoc.warehouses.identities import LEDGER
from tests.stack.checkout import Checkout
from tests.stack.operating import WAREHOUSES
from tests.stack.server_identities import ACTIONS, enforcing, identity_of
from tests.stack.sql import cell, connect, service_address
from tests.stack.sweeps import open_bucket
from tests.waiting import wait_for

DECLARED, ORDERED, RESTORED = NAMES = ("main", "ordered", "separated")
BACKUPS = ("separation-base", "separation")
TABLE = "default.salaries"


def warehouse(stack: Checkout, name: str) -> Warehouse:
    return warehouse_from(dict(stack.kube().get(WAREHOUSES, name, namespace=NAMESPACE)))


def deployment(stack: Checkout) -> Deployment:
    facts = stack.kube().get(ConfigMap, FACTS, namespace=SYSTEM_NAMESPACE).data
    return deployment_from(facts, ServerCloud())


def folders(stack: Checkout, name: str) -> list[tuple[str, str]]:
    found, facts = warehouse(stack, name), deployment(stack)
    return [
        (facts.data_bucket_of(found), f"{found.prefix}/replicas/"),
        (facts.backup_bucket_of(found), f"{found.prefix}/backups/"),
    ]


def holders(stack: Checkout) -> set[str]:
    ledger = stack.kube().get(ConfigMap, LEDGER, namespace=NAMESPACE).data or {}
    return {each.partition("/")[0] for each in ledger.values()}


@pytest.fixture(scope="module")
def three_warehouses(stack: Checkout) -> Iterator[None]:
    """The restored backup is incremental, so its base must come along."""
    original = connect(stack, service_address(stack, "primary"), close_connections=True)
    original.command(f"CREATE TABLE {TABLE} (n UInt8) ORDER BY n")
    with enforcing(stack):
        stack.byoc("warehouse", "create", ORDERED, "--keeper=1", "--delete-data", "--no-wait").ok()
        for number, name in enumerate(BACKUPS, 1):
            original.command(f"INSERT INTO {TABLE} VALUES ({number})")
            stack.byoc("backup", "create", DECLARED, "--name", name).ok()
        stack.byoc("backup", "restore", RESTORED, "--backup", BACKUPS[-1]).ok()
        yield
    stack.byoc("service", "delete", RESTORED, "--yes").ok()
    stack.byoc("warehouse", "delete", RESTORED, "--yes").ok()
    for name in reversed(BACKUPS):
        stack.byoc("backup", "delete", name, "--yes").ok()
    original.command(f"DROP TABLE {TABLE} SYNC")


def test_a_restored_warehouse_has_the_rows_and_keeps_no_copy_of_the_backup(
    stack: Checkout, three_warehouses: None
) -> None:
    address = service_address(stack, RESTORED, RESTORED)
    copy = connect(stack, address, warehouse=RESTORED, close_connections=True)
    assert cell(copy, f"SELECT sum(n) FROM {TABLE}") == 3
    wait_for(
        lambda: warehouse(stack, RESTORED).restore.copy is CopyState.ERASED,
        within_s=60,
        what="the erasure of the copy",
    )
    found = warehouse(stack, RESTORED)
    bucket = open_bucket(stack, deployment(stack).data_bucket_of(found))
    assert found.restore.copied_files > 0
    assert list(bucket.objects(f"{found.prefix}/restore/")) == []


def test_each_identity_is_denied_everything_of_the_other_warehouses(
    stack: Checkout, three_warehouses: None
) -> None:
    identities = {n: identity_of(stack, warehouse(stack, n).service_account) for n in NAMES}
    identities["shared"] = identity_of(stack, SERVER_ACCOUNT)
    places = {name: folders(stack, name) for name in NAMES} | {"shared": []}
    own = [(name, bucket, f"{path}note") for name in NAMES for bucket, path in places[name]]
    for (name, bucket, key), action in product(own, ("write", "read", "list")):
        assert identities[name].status(action, bucket, key) < 300, (name, action, key)
    for name, other in permutations(identities, 2):
        for bucket, path in places[other]:
            attempts = [*product(ACTIONS, [f"{path}note"]), *product(["list"], ["", "ch-s3-"])]
            answers = {each: identities[name].status(each[0], bucket, each[1]) for each in attempts}
            assert answers == dict.fromkeys(attempts, 403), (name, other, bucket)
    for name, bucket, key in own:
        assert identities[name].status("delete", bucket, key) < 300


def test_no_warehouse_is_reported_to_share_its_identity(
    stack: Checkout, three_warehouses: None
) -> None:
    warnings = json.loads(stack.byoc("status", "--json").ok().out)["identityWarnings"]
    assert [each for each in warnings if "share" in each] == []


def test_the_identity_of_a_warehouse_that_left_nothing_is_free_again(
    stack: Checkout, three_warehouses: None
) -> None:
    account = warehouse(stack, ORDERED).service_account
    assert ORDERED in holders(stack)
    stack.byoc("warehouse", "delete", ORDERED, "--yes").ok()
    wait_for(lambda: ORDERED not in holders(stack), within_s=60, what=f"the release of {account}")
