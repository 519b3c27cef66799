"""Backups on the running stack: made under load, and restored elsewhere.

A drill is the same on every cloud. tests/stack_gcp/test_storage.py runs one.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import pytest
from clickhouse_connect.driver.client import Client

from clickhouse_byoc.contract.names import API_VERSION
from tests.stack.backup_places import (
    KEYS,
    OWN_BUCKET,
    WITHIN_S,
    clear_away,
    keys_below,
    own_bucket,
    place_of,
)
from tests.stack.checkout import Checkout
from tests.stack.operating import (
    BACKUPS,
    SERVICES,
    WAREHOUSES,
    kill_controller,
    settle,
)
from tests.stack.sql import (
    NAMESPACE,
    cell,
    connect,
    password,
    replica_addresses,
    service_address,
)
from tests.stack.traffic import BATCH, Connection, Traffic, Writer
from tests.waiting import wait_for

TABLE = "ledger"
WRITTEN_BEFORE, WRITTEN_AFTER = 20, 5
RESTORED, ELSEWHERE = "again", "elsewhere"
CARRIED = Path(__file__).with_name("backup_of_another_cloud.zip")
"""The objects that `byoc backup create` wrote on another local cloud: a table of 1,000 numbers."""


@pytest.fixture(scope="module")
def ledger(stack: Checkout) -> Iterator[Client]:
    """A table in the data bucket, and a user who may read it."""
    primary = connect(stack, service_address(stack, "primary"))
    columns = "(writer String, batch UInt32, n UInt8)"
    primary.command(f"CREATE TABLE {TABLE} {columns} ORDER BY (writer, batch, n)")
    primary.command("CREATE USER auditor IDENTIFIED BY 'only-for-this-test'")
    primary.command(f"GRANT SELECT ON default.{TABLE} TO auditor")
    yield primary
    primary.command(f"DROP TABLE {TABLE} SYNC")
    primary.command("DROP USER auditor")


@pytest.fixture(scope="module")
def under_load(stack: Checkout, ledger: Client) -> dict[str, Any]:
    """A backup that was made while both replicas were written to."""
    secret = password(stack)

    def to(address: str) -> Connection:
        return Connection(address=lambda: address, password=secret)

    addresses = replica_addresses(stack, "primary")
    writers = [
        Writer(name=each, connection=to(each), table=TABLE, pause_s=0.5) for each in addresses
    ]
    with Traffic(writers) as load:
        wait_for(lambda: load.queries > WRITTEN_BEFORE, within_s=60, what="rows")
        before = load.queries
        made = stack.byoc("backup", "create", "main", "--name", "under-load", "--full", "--json")
        enough = before + WRITTEN_AFTER
        wait_for(lambda: load.queries > enough, within_s=60, what="rows after it")
    assert load.failures == []
    found: dict[str, Any] = json.loads(made.ok().out)
    return found


@pytest.fixture(scope="module")
def restored(stack: Checkout, under_load: dict[str, Any]) -> Iterator[Client]:
    """Its bucket refuses to be read at first, as one does whose policy is being changed."""
    asked = ("backup", "restore", RESTORED, "--backup", under_load["name"])
    try:
        with refused(stack, under_load):
            stack.byoc(*asked, "--no-wait").ok()
            wait_for(
                lambda: "could not" in restoring(stack, RESTORED).get("message", ""),
                within_s=WITHIN_S,
                what="a refused copy that is tried again",
            )
            assert restoring(stack, RESTORED)["copy"] == "Copying"
            service = stack.kube().get(SERVICES, RESTORED, namespace=NAMESPACE)
            assert service["status"]["phase"] == "Pending", "servers start after the copy"
        wait_for(lambda: has_ended(stack, RESTORED), within_s=WITHIN_S, what="a restore")
        settle(stack, RESTORED)  # it admits clients only now
        yield connect(stack, service_address(stack, RESTORED, RESTORED), warehouse=RESTORED)
    finally:
        clear_away(stack, RESTORED)


@contextmanager
def refused(stack: Checkout, backup: Mapping[str, Any]) -> Iterator[None]:
    bucket, prefix = place_of(backup)
    s3 = stack.aws("s3")
    policy = s3.get_bucket_policy(Bucket=bucket)["Policy"]
    document = json.loads(policy)
    document["Statement"].append(
        {
            "Effect": "Deny",
            "Principal": "*",
            "Action": ["s3:GetObject", "s3:HeadObject"],
            "Resource": f"arn:aws:s3:::{bucket}/{prefix}*",
        }
    )
    s3.put_bucket_policy(Bucket=bucket, Policy=json.dumps(document))
    try:
        yield
    finally:
        s3.put_bucket_policy(Bucket=bucket, Policy=policy)


@pytest.fixture(scope="module")
def carried(stack: Checkout, under_load: dict[str, Any]) -> Iterator[dict[str, str]]:
    """The location of a backup from another account, copied into the bucket of this one."""
    s3, (bucket, _) = stack.aws("s3"), place_of(under_load)
    with ZipFile(CARRIED) as objects:
        keys = objects.namelist()
        for key in keys:
            s3.put_object(Bucket=bucket, Key=key, Body=objects.read(key))
    yield {"bucket": bucket, "prefix": "ch-s3-main-35ab45ff/backups/", "path": "carried-98bb16cd/1"}
    for key in keys:
        s3.delete_object(Bucket=bucket, Key=key)


@pytest.fixture(scope="module")
def elsewhere(stack: Checkout, carried: dict[str, str]) -> Iterator[Client]:
    """A warehouse filled from a place in a bucket, with a bucket of its own for its backups."""
    own = {"name": OWN_BUCKET, "path": "clickhouse", "credentialsSecret": KEYS}
    source = dict(stack.kube().get(WAREHOUSES, "main", namespace=NAMESPACE))["spec"]
    spec = {key: source[key] for key in ("version", "image", "storageProfile") if key in source}
    with own_bucket(stack):
        try:
            create(
                stack,
                WAREHOUSES,
                ELSEWHERE,
                {
                    **spec,
                    "keeper": {"replicas": 1},
                    "dataRetention": "delete",
                    "restoreFrom": {"location": carried},
                    "backup": {"enabled": False, "bucket": own},
                },
            )
            memory = {"minGib": 8, "maxGib": 8}
            primary = {"warehouse": ELSEWHERE, "role": "primary", "replicas": 2, "memory": memory}
            create(stack, SERVICES, ELSEWHERE, primary)
            wait_for(lambda: has_ended(stack, ELSEWHERE), within_s=WITHIN_S, what="a restore")
            settle(stack, ELSEWHERE)
            address = service_address(stack, ELSEWHERE, ELSEWHERE)
            yield connect(stack, address, warehouse=ELSEWHERE)
        finally:
            clear_away(stack, ELSEWHERE)


def create(stack: Checkout, kind: Any, name: str, spec: dict[str, Any]) -> None:
    metadata = {"name": name, "namespace": NAMESPACE}
    document = {"apiVersion": API_VERSION, "metadata": metadata, "spec": spec}
    stack.kube().create(kind.from_dict(document))


def status(stack: Checkout, backup: str) -> dict[str, Any]:
    return dict(stack.kube().get(BACKUPS, backup, namespace=NAMESPACE).get("status") or {})


def restoring(stack: Checkout, warehouse: str) -> dict[str, Any]:
    found = dict(stack.kube().get(WAREHOUSES, warehouse, namespace=NAMESPACE))
    return dict((found.get("status") or {}).get("restore") or {})


def has_ended(stack: Checkout, warehouse: str) -> bool:
    seen = restoring(stack, warehouse)
    assert seen.get("phase") != "Failed", seen
    return seen.get("phase") == "Done"


def counted(client: Client, batches: set[tuple[str, int]]) -> Any:
    """Rows of whole inserts, with a checksum over all that is in them."""
    query = f"""
    SELECT count(), sum(cityHash64(writer, batch, n)) FROM {TABLE}
    WHERE (writer, batch) IN {{batches:Array(Tuple(String, UInt32))}}
    """
    return client.query(query, parameters={"batches": sorted(batches)}).result_rows


def test_a_backup_under_load_restores_to_equal_checksums(
    stack: Checkout, ledger: Client, under_load: dict[str, Any], restored: Client
) -> None:
    """Whole inserts only, and what was restored is what the source holds of them."""
    assert restoring(stack, RESTORED)["reason"] == "FiguresEqual"
    [figures] = [each for each in under_load["tables"] if each["table"] == TABLE]
    assert figures["rows"] >= WRITTEN_BEFORE * BATCH
    assert cell(restored, f"SELECT count() FROM {TABLE}") == figures["rows"]
    batches = set(restored.query(f"SELECT DISTINCT writer, batch FROM {TABLE}").result_rows)
    assert len(batches) * BATCH == figures["rows"]
    assert counted(restored, batches) == counted(ledger, batches)


def test_every_replica_of_the_new_warehouse_has_the_rows(
    restored: Client, under_load: dict[str, Any]
) -> None:
    query = f"SELECT count() FROM clusterAllReplicas('default', default.{TABLE})"
    expected = 2 * sum(t["rows"] for t in under_load["tables"] if t["table"] == TABLE)
    assert cell(restored, query) == expected


def test_the_new_warehouse_shares_nothing_with_the_old_one(
    ledger: Client, restored: Client
) -> None:
    paths = "SELECT DISTINCT splitByChar('/', remote_path)[1] FROM system.remote_data_paths"
    paths += " WHERE disk_name LIKE '%objects%'"
    ours, theirs = (
        {row[0] for row in client.query(paths).result_rows} for client in (restored, ledger)
    )
    assert ours
    assert all(re.match(rf"ch-s3-_byoc-servers-\d+_{RESTORED}-", prefix) for prefix in ours)
    assert not ours & theirs
    for identity in (
        f"SELECT uuid FROM system.tables WHERE database = 'default' AND name = '{TABLE}'",
        "SELECT uuid FROM system.databases WHERE name = 'default'",
    ):
        assert cell(restored, identity) != cell(ledger, identity)


def test_users_come_along(stack: Checkout, restored: Client) -> None:
    login = ("auditor", "only-for-this-test")
    auditor = connect(stack, service_address(stack, RESTORED, RESTORED), login=login)
    count = f"SELECT count() FROM {TABLE}"
    assert cell(auditor, count) == cell(restored, count)


def test_a_backup_of_another_cloud_is_restored(elsewhere: Client) -> None:
    """That cloud had other identities, warehouses and prefixes, and no longer exists."""
    figures = "SELECT (count(), sum(cityHash64(n))) FROM {}"
    expected = cell(elsewhere, figures.format("(SELECT number AS n FROM numbers(1000))"))
    assert cell(elsewhere, figures.format("kept")) == expected


def test_a_warehouse_is_backed_up_to_a_bucket_of_its_own(
    stack: Checkout, elsewhere: Client
) -> None:
    done = stack.byoc("backup", "create", ELSEWHERE, "--name", "own", "--json").ok()
    assert json.loads(done.out)["location"].startswith(f"s3://{OWN_BUCKET}/clickhouse/")
    assert len(keys_below(stack, OWN_BUCKET, "clickhouse/")) > 1
    stack.byoc("backup", "delete", "own", "--yes").ok()
    assert keys_below(stack, OWN_BUCKET, "") == []


def test_a_controller_killed_in_the_middle_makes_one_backup_all_the_same(
    stack: Checkout, under_load: dict[str, Any]
) -> None:
    stack.byoc("backup", "create", "main", "--name", "killed", "--no-wait").ok()
    wait_for(lambda: status(stack, "killed").get("id"), within_s=30, what="the backup begun")
    kill_controller(stack)
    wait_for(
        lambda: status(stack, "killed").get("phase") == "Done", within_s=120, what="the backup"
    )
    made = status(stack, "killed")
    assert (made["attempt"], made["type"], made["base"]) == (1, "incremental", under_load["name"])
