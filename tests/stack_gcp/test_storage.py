"""Tables and backups in Cloud Storage, with the service account of the servers and without keys."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import httpx2
import pytest
from clickhouse_connect.driver.exceptions import DatabaseError

from tests.stack.checkout import Checkout
from tests.stack.drill import drilled
from tests.stack.kept_table import ROWS, insert, kept
from tests.stack.operating import edit_service, settle
from tests.stack.seeded import require_seeded
from tests.stack.sql import cell, connect, replica_addresses

__all__ = ["kept"]
WRITER = "roles/storage.objectUser"
SERVERS = "serviceAccount:local-wh-bvxea6@byoc-local.iam.gserviceaccount.com"
"""Those of the warehouse, which has its own buckets."""


@contextmanager
def without_role(stack: Checkout, bucket: str) -> Iterator[None]:
    """The servers may not write to the bucket meanwhile."""
    env = stack.stack_env()
    path = f"{env['GOOGLE_STORAGE_CUSTOM_ENDPOINT']}b/{bucket}/iam"
    login = {"Authorization": f"Bearer {env['GOOGLE_OAUTH_ACCESS_TOKEN']}"}
    with httpx2.Client(headers=login, timeout=30) as google:
        asked = {"optionsRequestedPolicyVersion": 3}
        policy: dict[str, Any] = google.get(path, params=asked).raise_for_status().json()
        bindings = policy["bindings"]
        [role] = [
            each for each in bindings if each["role"] == WRITER and SERVERS in each["members"]
        ]
        others = [name for name in role["members"] if name != SERVERS]
        fewer = [each for each in bindings if each is not role] + [{**role, "members": others}]
        google.put(path, json={"version": 3, "bindings": fewer}).raise_for_status()
        try:
            yield
        finally:
            google.put(path, json={"version": 3, "bindings": bindings}).raise_for_status()


def test_the_bucket_s_policy_decides_who_writes(stack: Checkout, kept: str) -> None:
    primary = connect(stack, replica_addresses(stack, "primary")[0])
    refused = pytest.raises(DatabaseError, match=r"storage\.objects\.create|Access ?[Dd]enied")
    with without_role(stack, stack.outputs()["warehouses"]["main"]["dataBucket"]), refused:
        insert(primary, kept, ROWS)
    insert(primary, kept, ROWS)
    assert cell(primary, f"SELECT max(n) FROM {kept}") == ROWS


def test_a_new_replica_is_seeded_from_encrypted_objects(stack: Checkout, kept: str) -> None:
    edit_service(stack, "primary", replicas=3)
    settle(stack, "primary", within_s=300)
    require_seeded(stack, "primary")
    total = f"SELECT sum(n) FROM {kept} WHERE n < {ROWS} SETTINGS enable_filesystem_cache = 0"
    for address in replica_addresses(stack, "primary"):
        assert cell(connect(stack, address, close_connections=True), total) == sum(range(ROWS))
    edit_service(stack, "primary", replicas=2)
    settle(stack, "primary", within_s=300)


def test_a_backup_is_restored_and_compared(stack: Checkout, kept: str) -> None:
    stack.byoc("backup", "create", "main", "--name", "first").ok()
    assert drilled(stack)["backup"] == "first"
