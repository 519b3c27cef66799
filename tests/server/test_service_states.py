from dataclasses import replace

import pytest

from clickhouse_byoc.contract.service_status import Phase
from clickhouse_byoc.server.services.service_state import ServiceState, StateInputs, state_of
from clickhouse_byoc.warehouses.admission import Refusal

RUNNING = StateInputs()
ASLEEP = StateInputs(phase=Phase.IDLE, ready_replicas=0)

CASES = {
    "not seen yet": (replace(RUNNING, phase=None), ServiceState.PROVISIONING),
    "pending": (replace(RUNNING, phase=Phase.PENDING), ServiceState.PROVISIONING),
    "creating": (replace(RUNNING, phase=Phase.CREATING), ServiceState.PROVISIONING),
    "its warehouse comes": (
        StateInputs(phase=Phase.PENDING, refusal=Refusal.NO_WAREHOUSE),
        ServiceState.PROVISIONING,
    ),
    "rejected": (StateInputs(phase=Phase.PENDING, refusal=Refusal.NO_TDE_KEY), ServiceState.FAILED),
    "running": (RUNNING, ServiceState.RUNNING),
    "resizing": (replace(RUNNING, phase=Phase.SCALING), ServiceState.RUNNING),
    "about to sleep": (replace(RUNNING, phase=Phase.QUIESCING), ServiceState.RUNNING),
    "some replicas failed": (
        StateInputs(phase=Phase.DEGRADED, ready_replicas=1),
        ServiceState.PARTIALLY_RUNNING,
    ),
    "all replicas failed": (
        StateInputs(phase=Phase.DEGRADED, ready_replicas=0),
        ServiceState.DEGRADED,
    ),
    "falling asleep": (replace(ASLEEP, phase=Phase.STOPPING), ServiceState.IDLE),
    "asleep": (ASLEEP, ServiceState.IDLE),
    "asked to wake": (replace(ASLEEP, wake_wanted=True), ServiceState.AWAKING),
    "waking": (replace(ASLEEP, phase=Phase.WAKING), ServiceState.AWAKING),
    "asked to stop": (replace(RUNNING, stop_wanted=True), ServiceState.STOPPING),
    "stopped while asleep": (replace(ASLEEP, stop_wanted=True), ServiceState.STOPPING),
    "stopped": (StateInputs(phase=Phase.STOPPED, stop_wanted=True), ServiceState.STOPPED),
    "a primary that must run": (
        StateInputs(stop_wanted=True, refusal=Refusal.PRIMARY_MUST_RUN),
        ServiceState.RUNNING,
    ),
    "started again": (StateInputs(phase=Phase.STOPPED), ServiceState.STARTING),
    "starting": (StateInputs(phase=Phase.WAKING, sleeps=False), ServiceState.STARTING),
    "deleted": (replace(RUNNING, deleting=True), ServiceState.TERMINATING),
    "deleted while stopped": (
        StateInputs(phase=Phase.STOPPED, stop_wanted=True, deleting=True),
        ServiceState.TERMINATING,
    ),
}


@pytest.mark.parametrize(("signs", "expected"), CASES.values(), ids=CASES.keys())
def test_state(signs: StateInputs, expected: ServiceState) -> None:
    assert state_of(signs) is expected


def test_every_phase_has_a_state() -> None:
    assert all(state_of(StateInputs(phase=phase)) for phase in Phase)
