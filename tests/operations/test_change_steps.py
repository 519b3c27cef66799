"""The status and the events of a service become steps that people can follow."""

from typing import Any

import pytest

from clickhouse_byoc.contract.service_status import Phase, State
from clickhouse_byoc.controller.reconcile.journal import describe_step
from clickhouse_byoc.operations.services.change_steps import current_change
from clickhouse_byoc.operations.services.events import event_from
from clickhouse_byoc.operations.services.view import service_view
from clickhouse_byoc.scaling.steps import Action, Reason, Step

SPEC = {"warehouse": "w", "role": "primary", "replicas": 2, "memory": {"minGib": 8, "maxGib": 8}}


def change(phase: str, state: str | None, replicas: str, generation: int = 1) -> Any:
    """Each replica is written as its units and phase. Two of 2 units are wanted."""
    status = {
        "phase": phase,
        "observedGeneration": 1,
        "op": state and {"state": state},
        "replicas": [
            {"rid": "r", "size": f"{each[0]}u", "phase": each[1:], "serving": each[1:] == "Serving"}
            for each in replicas.split()
        ],
    }
    metadata = {"name": "s", "namespace": "n", "generation": generation}
    return current_change(service_view({"metadata": metadata, "spec": SPEC, "status": status}), 8)


CHANGES = {
    "before Keeper runs": (("Pending", None, ""), ("create", "prepare")),
    "the first replicas": (("Creating", "Start", "2Starting"), ("create", "start")),
    "waking": (("Waking", "Sync", "2Syncing"), ("start", "sync")),
    "another size": (("Scaling", "Sync", "4Serving 2Syncing 2Syncing"), ("resize", "sync")),
    "its end": (("Scaling", "Remove", "4Removing 2Serving 2Serving"), ("resize", "remove")),
    "a size that is no longer wanted is discarded first": (
        ("Scaling", "Remove", "4Serving 4Serving 8Removing"),
        ("resize", "schedule"),
    ),
    "one more": (("Scaling", "Start", "2Serving 2Starting"), ("add", "start")),
    "a restart": (("Scaling", "Make", "2Serving 2Serving"), ("replace", "schedule")),
    "one fewer": (("Scaling", "Drain", "2Serving 2Serving 2Draining"), ("remove", "drain")),
    "done": (("Running", "Done", "2Serving 2Serving"), None),
    "failed": (("Scaling", "Failed", "4Serving 4Serving"), None),
    "not seen yet": (("Scaling", "Sync", "4Serving 2Syncing", 2), None),
}


@pytest.mark.parametrize(("status", "expected"), CHANGES.values(), ids=CHANGES.keys())
def test_change(status: tuple[Any, ...], expected: tuple[str, str] | None) -> None:
    found = change(*status)
    assert (found and (found.kind, found.step)) == expected


def test_the_current_step_is_always_one_of_the_steps() -> None:
    for phase in Phase:
        for state in State:
            for replicas in ("", "4Serving", "2Serving 2Serving", "2Serving 2Removing"):
                found = change(phase, state, replicas)
                assert found is None or found.step in found.steps, (phase, state, replicas)


@pytest.mark.parametrize(
    "more",
    [{"count": 2}, {"rids": ("q5ktbs", "245678")}, {"rids": ("245678",), "message": "a: b\nc"}],
)
def test_the_steps_of_the_journal_are_read_back(more: dict[str, Any]) -> None:
    for action in Action:
        step = Step(action=action, reason=Reason.SYNCED, state=State.SYNC, **more)
        metadata = {"uid": "1", "creationTimestamp": "2026-05-04T12:00:00Z"}
        event = event_from(
            {"metadata": metadata, "reason": "Synced", "message": describe_step(step)}
        )
        assert (event.action, event.replicas, event.message) == (action, step.rids, step.message)
