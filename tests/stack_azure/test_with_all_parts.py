"""Turns on the optional parts of the running stack, and a vault for data keys."""

from __future__ import annotations

from ipaddress import ip_address, ip_network

import pytest

from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.objects import warehouse_from
from clickhouse_byoc.local.azure.environment import OWNER, SUBSCRIPTION
from clickhouse_byoc.local.pki import INGRESS_DOMAIN
from tests.local.azure.server import RunningAzure
from tests.stack.azure_owner import open_container
from tests.stack.checkout import Checkout
from tests.stack.clients import resolved
from tests.stack.operating import WAREHOUSES
from tests.stack.seeded import require_seeded, scratch_lake
from tests.stack.sweeps import bucket_name
from tests.stack_azure import operator_group
from tests.stack_complete.certificates import issued
from tests.stack_complete.parts import enable_all, get_add_ons
from tests.stack_complete.test_endpoints import test_both_protocols_answer_by_name_with_verification
from tests.stack_complete.test_monitoring import (
    test_a_line_gets_from_a_pod_to_a_search,
    test_a_second_up_changes_nothing,
    test_every_workload_is_ready,
    test_old_samples_get_through_the_bucket_to_a_query,
)
from tests.waiting import wait_for

__all__ = [
    "issued",
    "test_a_line_gets_from_a_pod_to_a_search",
    "test_a_second_up_changes_nothing",
    "test_both_protocols_answer_by_name_with_verification",
    "test_every_workload_is_ready",
    "test_old_samples_get_through_the_bucket_to_a_query",
]


@pytest.fixture(scope="module", autouse=True)
def all_parts(stack: Checkout, azure: RunningAzure) -> None:
    """Runs before `issued`, by its name."""
    get_add_ons()
    writer = operator_group.create(azure, stack.outputs()["oidcIssuer"])
    azure.clear_journal()
    enable_all(
        stack,
        "encryption.tde=true",
        f"monitoring.stateQueue={operator_group.ACCOUNT}.{operator_group.QUEUE}",
        f"monitoring.stateClientId={writer}",
    )


def test_names_lead_to_an_address_in_the_network(stack: Checkout) -> None:
    found = resolved(f"primary.private.{INGRESS_DOMAIN}", stack.instance.internet_address)
    assert ip_address(found) in ip_network("10.0.0.0/16")


def test_the_state_reaches_the_operator(stack: Checkout) -> None:
    [report, *_] = wait_for(lambda: operator_group.reports(stack), within_s=60, what="a report")
    assert (report["cloud"], report["account"]) == ("azure", SUBSCRIPTION)
    assert "main" in [each["name"] for each in report["warehouses"]]


def test_an_encrypted_warehouse_seeds_a_reader_and_stores_no_plain_text(stack: Checkout) -> None:
    word = "only-in-the-table"
    with scratch_lake(stack, "secret", "--tde", "--seeding") as lake:
        lake.run("CREATE TABLE notes (text String CODEC(NONE)) ORDER BY ()")
        lake.run(f"INSERT INTO notes VALUES ('{word}')")
        lake.add_reader()
        require_seeded(stack, lake.reader)
        assert lake.run("SELECT text FROM notes", lake.reader) == word
        secret = warehouse_from(dict(stack.kube().get(WAREHOUSES, "secret", namespace=NAMESPACE)))
        bucket = open_container(stack, bucket_name(stack, secret))
        blobs = [bucket.read(each.key) or b"" for each in bucket.objects(secret.prefix)]
    assert any(each.startswith(b"ENC") for each in blobs)
    assert not any(word.encode() in each for each in blobs)


def test_their_roles_allowed_every_call_of_the_pods(azure: RunningAzure) -> None:
    uses = [each for each in azure.journal() if each.principal != OWNER]
    actions = {each.action.lower().rsplit("/", 2)[1] for each in uses}
    assert actions >= {"txt", "unwrap", "blobs", "add"}
    assert [each for each in uses if not each.allowed] == []
