"""Azure's errors, secrets and Activity Log."""

from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from clickhouse_byoc.operations.azure.activity_log import EVENTS, who_changed
from clickhouse_byoc.operations.deployments.failure import advice
from clickhouse_byoc.operations.deployments.propagation import (
    LINGERING_TIMEOUT,
    is_lingering,
    is_propagating,
)
from clickhouse_byoc.operations.redaction import redact
from tests.infra.azure.fake_arm import CLUSTER, OF, FakeArm

NOW = datetime(2026, 12, 1, tzinfo=UTC)
IN_USE = "unexpected status 400 with error: InUseSubnetCannotBeDeleted: Subnet nodes is in use"
QUOTA = "ErrCode_InsufficientVCPUQuota: Insufficient regional vcpu quota left for location eastus2"
WAITS = {
    "PrincipalNotFound: Principal 1 does not exist in the directory 2": True,
    'Status=403 Code="Forbidden" InnerError={"code":"ForbiddenByRbac"}': True,
    'namespaces is forbidden: User "1" cannot create resource "namespaces": User does not have'
    " access to the resource in Azure. Update role assignment to allow access.": True,
    'Status=403 Code="Forbidden" InnerError={"code":"ForbiddenByFirewall"}': False,
    QUOTA: False,
}


@pytest.mark.parametrize(("error", "waits"), WAITS.items())
def test_an_update_waits_only_for_new_roles(error: str, waits: bool) -> None:
    state = [{"type": "azure:authorization/assignment:Assignment", "created": NOW.isoformat()}]
    assert is_propagating([error], state, first_failure=NOW, now=NOW) is waits


def test_a_deletion_waits_for_what_was_just_deleted_but_not_for_long() -> None:
    last = NOW + LINGERING_TIMEOUT
    assert is_lingering([IN_USE], first_failure=NOW, now=last - timedelta(seconds=1))
    assert not is_lingering([IN_USE], first_failure=NOW, now=last)
    assert not is_lingering([IN_USE, "ScopeLocked"], first_failure=NOW, now=NOW)


def test_an_error_gets_its_own_advice() -> None:
    [quota], [in_use] = advice(QUOTA), advice(IN_USE)
    assert "quota" in quota
    assert "byoc orphans" in in_use


def test_tokens_and_signatures_are_removed() -> None:
    text = "eyJhbGciOiJSUzI1NiJ9.eyJhdWQiOiJhcGkifQ.c2ln ?sv=1&sig=a%2Bb&sp=r hunter2~"
    assert redact(text, {"ARM_CLIENT_SECRET": "hunter2~"}) == (
        "[secret] ?sv=1&sig=[secret]&sp=r [secret]"
    )


def event(caller: str, hour: int, verb: str = "write", status: str = "Succeeded") -> dict[str, Any]:
    return {
        "caller": caller,
        "eventTimestamp": f"2026-12-01T{hour}:00:00.1234567Z",
        "operationName": {"value": f"Microsoft.ContainerService/managedClusters/{verb}"},
        "status": {"value": status},
    }


def test_drift_is_attributed_to_the_last_successful_change() -> None:
    events = [
        event("reader", 14, "listClusterUserCredential/action"),
        event("refused", 13, status="Failed"),
        event("first", 10),
        event("last", 12),
    ]
    arm = FakeArm({f"{OF.subscription_id}/{EVENTS}": events})
    assert who_changed(arm.client, {"id": CLUSTER}).name == "last"
    assert who_changed(arm.client, {"id": "byoc-system/controller"}).name is None
    arm.readable = OF.group_id
    assert "cannot be read" in str(who_changed(arm.client, {"id": CLUSTER}))
