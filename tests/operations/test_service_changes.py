"""Wanted states as documents, and when waiting for them ends."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from clickhouse_byoc.contract.conditions import ConditionStatus
from clickhouse_byoc.contract.objects import draft_service
from clickhouse_byoc.contract.service_status import OperationStatus
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.services.changes import (
    Memory,
    NewService,
    Sizing,
    apply_patch,
    resize_request,
    role_for,
    service_document,
    tls_change,
    tls_of,
)
from clickhouse_byoc.operations.services.scaling import Scaling, memory_after, scaling_patch
from clickhouse_byoc.operations.services.state import (
    describe,
    failure,
    is_deleted,
    is_running,
    is_stopped,
)
from clickhouse_byoc.operations.services.view import ServiceView

NEW = NewService(
    name="reports",
    warehouse="main",
    read_only=True,
)


def test_the_smallest_new_service() -> None:
    assert service_document(NEW, "secondary", "clickhouse")["spec"] == {
        "warehouse": "main",
        "role": "secondary",
        "access": "readOnly",
        "routing": "spread",
        "replicas": 1,
        "memory": {"minGib": 8, "maxGib": 8, "gib": 8},
    }


def test_a_new_primary_with_everything() -> None:
    new = replace(
        NEW,
        read_only=False,
        memory=Memory(now=16, largest=32),
        idle_minutes=20,
        allow=("10.0.0.0/8",),
    )
    spec = service_document(new, "primary", "clickhouse")["spec"]
    assert spec["replicas"] == 3
    assert spec["memory"] == {"minGib": 16, "maxGib": 32, "gib": 16}
    assert spec["idle"] == {"enabled": True, "timeoutMinutes": 20}
    assert spec["allowlist"] == [{"cidr": "10.0.0.0/8"}]


MEMORIES = {
    "pinned stays pinned": ({"minGib": 8, "maxGib": 8}, Memory(now=16), (16, 16, 16)),
    "inside of the bounds": ({"minGib": 8, "maxGib": 32}, Memory(now=16), (8, 32, 16)),
    "bounds alone": ({"minGib": 8, "maxGib": 8}, Memory(largest=32), (8, 32, 8)),
    "a bound pushes": (
        {"minGib": 8, "maxGib": 8, "gib": 8},
        Memory(smallest=16, largest=16),
        (16, 16, 16),
    ),
    "the minimum passes the maximum": ({"minGib": 8, "maxGib": 8}, Memory(smallest=16), (16,) * 3),
    "the maximum passes the minimum": ({"minGib": 16, "maxGib": 32}, Memory(largest=8), (8,) * 3),
    "all at once": (
        {"minGib": 8, "maxGib": 8},
        Memory(now=24, smallest=16, largest=32),
        (16, 32, 24),
    ),
}


@pytest.mark.parametrize(("before", "asked", "after"), MEMORIES.values(), ids=MEMORIES.keys())
def test_memory(before: dict[str, int], asked: Memory, after: tuple[int, int, int]) -> None:
    service = draft_service(SPEC | {"memory": before})
    assert tuple(memory_after(service, asked.scaling(None)).values()) == after


SPEC = {
    "warehouse": "main",
    "role": "secondary",
    "replicas": 3,
    "memory": {"minGib": 8, "maxGib": 8},
}


def scale(asked: Scaling, status: dict[str, Any] | None = None, **spec: Any) -> dict[str, Any]:
    service = {"spec": SPEC | spec, "status": {"scaling": status or {}}}
    return apply_patch(service, scaling_patch(service, asked))["spec"]


def test_scaling_changes_only_what_is_asked() -> None:
    assert scale(resize_request(4, Memory())) == SPEC | {"replicas": 4}
    with pytest.raises(InvalidRequestError):
        resize_request(None, Memory())


def between(least: int, most: int, mode: str = "off") -> dict[str, Any]:
    return {"mode": mode, "horizontal": {"minReplicas": least, "maxReplicas": most}}


def test_equal_bounds_follow_the_number_of_replicas() -> None:
    found = scale(resize_request(5, Memory()), scaling=between(3, 3))
    assert (found["replicas"], found["scaling"]) == (5, between(5, 5))


def test_a_size_outside_the_bounds_is_refused() -> None:
    with pytest.raises(InvalidRequestError, match="outside the memory limits of 8 to 32"):
        scale(resize_request(None, Memory(now=36)), memory={"minGib": 8, "maxGib": 32})


@pytest.mark.parametrize(("before", "after"), [("off", "apply"), ("recommend", "recommend")])
def test_only_a_range_turns_autoscaling_on(before: str, after: str) -> None:
    wider = Scaling(min_replicas=2, max_replicas=8)
    assert scale(wider, scaling=between(2, 4, before))["scaling"] == between(2, 8, after)
    assert scale(Scaling(sleeps=True), scaling=between(2, 4, before))["scaling"]["mode"] == before


def test_removing_a_schedule_restores_the_sizes_that_are_still_allowed() -> None:
    active = {"ruleEnds": "2026-01-01T00:00:00Z", "replicasBefore": 1, "gibBefore": 8}
    memory = {"minGib": 16, "maxGib": 64, "gib": 64}
    found = scale(Scaling(schedule=()), active, memory=memory, schedule=RULES)
    assert (found["replicas"], found["memory"]["gib"], found["schedule"]) == (2, 16, [])


def test_the_first_service_of_a_warehouse_is_its_primary() -> None:
    assert role_for([]) == "primary"
    assert role_for([service_document(NEW, "primary", "clickhouse")]) == "secondary"


READY = ServiceView(
    name="primary",
    display_name="primary",
    namespace="clickhouse",
    warehouse="main",
    role="primary",
    access="readWrite",
    desired="Running",
    phase="Running",
    ready_replicas=2,
    wanted_replicas=2,
    size="2 CPU, 8 GiB",
    memory_gib=(8, 8),
    version="26.9",
    generation=3,
    observed_generation=3,
    created_at=None,
    operation=OperationStatus(state="Done", reason="Done", message=""),
)
UNDER_WAY = OperationStatus(state="Sync", reason="Sync", message="1 part to fetch")
REFUSED = ConditionStatus(type="Accepted", status="False", reason="NoPrimary", message="no primary")


def test_running_is_as_wanted_and_seen_and_at_rest() -> None:
    assert is_running(READY)
    assert is_running(replace(READY, operation=None))
    assert not is_running(replace(READY, ready_replicas=1))
    assert not is_running(replace(READY, ready_replicas=None))
    assert not is_running(replace(READY, generation=4))
    assert not is_running(replace(READY, phase="Scaling"))
    assert not is_running(replace(READY, operation=UNDER_WAY))
    assert not is_running(None)


def test_stopped_and_deleted() -> None:
    assert is_stopped(replace(READY, phase="Stopped"))
    assert not is_stopped(replace(READY, phase="Stopped", generation=4))
    assert is_deleted(None)
    assert not is_deleted(READY)


def test_a_refusal_counts_only_for_the_state_that_it_is_about() -> None:
    refused = replace(READY, conditions=(REFUSED,))
    assert failure(refused) == "primary was rejected: no primary"
    assert failure(replace(refused, generation=4)) is None
    assert failure(READY) is None


def test_phases_in_words() -> None:
    assert describe(READY) == "Running, 2/2 replicas ready"
    assert describe(replace(READY, phase="Scaling", operation=UNDER_WAY)).endswith(
        "copying data (1 part to fetch)"
    )
    assert "the controller has not seen the change yet" in describe(replace(READY, generation=4))


def test_a_new_service_may_end_tls_itself() -> None:
    tls = tls_of("reports-tls", ["DB.Example.com"])
    wanted = {"secret": "reports-tls", "hosts": ["db.example.com"]}
    assert (
        service_document(replace(NEW, tls=tls), "secondary", "clickhouse")["spec"]["tls"] == wanted
    )
    assert tls_of(None, []) is None


def test_a_service_begins_and_ceases_to_end_tls() -> None:
    begun = tls_change("a", ["db.example.com"], off=False)
    assert begun == {"spec": {"tls": {"secret": "a", "hosts": ["db.example.com"]}}}
    assert tls_change(None, [], off=True) == {"spec": {"tls": None}}


CONTRADICTIONS = {
    "names without a certificate": (None, ["db.example.com"], False, "Also set the Secret"),
    "nothing": (None, [], False, "or turn TLS off"),
    "both": ("a", [], True, "or turn TLS off"),
}


@pytest.mark.parametrize(
    ("secret", "hosts", "off", "hint"), CONTRADICTIONS.values(), ids=CONTRADICTIONS.keys()
)
def test_contradictions_about_tls_are_refused(
    secret: str | None, hosts: list[str], off: bool, hint: str
) -> None:
    with pytest.raises(InvalidRequestError) as refused:
        tls_change(secret, hosts, off=off)
    assert hint in refused.value.remedy


RULES = [{"name": "morning", "at": "07:30", "memoryGib": 64}]
SIZINGS = {
    "a mode": (Sizing(mode="apply"), {"scaling": {"mode": "apply"}}),
    "a policy": (Sizing(policy="target_tracking"), {"scaling": {"policy": "target_tracking"}}),
    "replicas": (
        Sizing(mode="apply", replicas="2:8"),
        {"scaling": {"mode": "apply", "horizontal": {"minReplicas": 2, "maxReplicas": 8}}},
    ),
    "replicas no more": (Sizing(replicas="off"), {}),
    "a schedule": (Sizing(rules=RULES), {"schedule": RULES}),
    "no schedule": (Sizing(without_rules=True), {"schedule": []}),
}


@pytest.mark.parametrize(("asked", "spec"), SIZINGS.values(), ids=SIZINGS.keys())
def test_what_is_asked_of_sizing_is_changed_and_nothing_else(
    asked: Sizing, spec: dict[str, object]
) -> None:
    assert scale(asked.scaling()) == SPEC | spec


WRONG_SIZINGS = {
    "nothing": (Sizing(), "Set a mode"),
    "an unknown mode": (Sizing(mode="on"), "off, recommend, apply"),
    "an unknown policy": (Sizing(policy="fast"), "classic, target_tracking"),
    "one number": (Sizing(replicas="4"), "2:8"),
    "bounds the wrong way round": (Sizing(replicas="8:2"), "2:8"),
    "no replica at all": (Sizing(replicas="0:2"), "2:8"),
    "rules and none": (Sizing(rules=RULES, without_rules=True), "Use only one of them"),
}


@pytest.mark.parametrize(("asked", "remedy"), WRONG_SIZINGS.values(), ids=WRONG_SIZINGS.keys())
def test_a_wrong_wish_for_sizing_is_refused(asked: Sizing, remedy: str) -> None:
    with pytest.raises(InvalidRequestError) as refused:
        asked.scaling()
    assert remedy in refused.value.remedy
