"""Finds and records resources that a killed engine was creating, before a new one starts."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra.pending.plan import LookupResult, LookupStatus, Pending, RecoveryPlan
from clickhouse_byoc.operations.deployments.listener import Listener

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.deployment import Deployment

POLL_INTERVAL_S = 5.0
CREATION_TIMEOUT_S = 30 * 60.0
"""The longest that AWS takes to create a cluster or its nodes."""
RECORD = "Record this in the state of {}? Nothing in the account is changed."
NOBODY = LookupResult(fate=LookupStatus.UNKNOWN, why="its type is not supported")


def settle_pending(
    deployment: Deployment,
    listener: Listener,
    *,
    leaving: bool = False,
    state: Mapping[str, Any] | None = None,
) -> RecoveryPlan | None:
    """Records existing resources and drops missing ones. None if nothing was pending.

    This changes only the state, in one step, so it can be interrupted and repeated. Raises
    OperationError, before any change, if the state of a resource is unclear. `state` is the
    recorded one, if the caller has just read it.
    """
    from clickhouse_byoc.infra.pending.plan import lines, pending_creates, recovered_state

    if not pending_creates(deployment.state() if state is None else state):
        return None
    state = deployment.decrypted_state()
    creates = pending_creates(state)
    refuse_concurrent_engine(deployment, listener)
    noun = "resource" if len(creates) == 1 else "resources"
    listener.tell(
        f"An engine was killed while creating {len(creates)} {noun}. Checking what exists:"
    )
    settling = wait_until_created(deployment, creates, listener, leaving=leaving)
    for line in lines(settling):
        listener.tell(line)
    if settling.refused:
        raise refusal(deployment.name, settling)
    listener.agree(RECORD.format(deployment.name))
    record(deployment, state, recovered_state(state, settling))
    return settling


def refuse_concurrent_engine(deployment: Deployment, listener: Listener) -> None:
    """A running engine has pending operations too, so check that none holds the lock."""
    from clickhouse_byoc.operations.deployments.stack_lock import holders, release

    if found := holders(deployment.environment, deployment.name):
        release(deployment, found, listener)


def wait_until_created(
    deployment: Deployment, creates: Sequence[Pending], listener: Listener, *, leaving: bool
) -> RecoveryPlan:
    from clickhouse_byoc.infra.pending.plan import lookup_text, plan_recovery

    started_s, reported = time.monotonic(), set[str]()
    while True:
        found = plan_recovery(look_up(deployment, creates, leaving=leaving), leaving=leaving)
        late = time.monotonic() - started_s > CREATION_TIMEOUT_S
        if not found.waiting:
            return found
        for urn, sight in found.waiting.items():
            if urn not in reported:
                listener.tell(lookup_text("wait   ", urn, sight))
                reported.add(urn)
        if late:
            raise OperationError(
                f"Not ready within {CREATION_TIMEOUT_S / 60:.0f} minutes:"
                f" {', '.join(str(each.id) for each in found.waiting.values())}.",
                "Check them in the account, then run the same command to continue.",
            )
        time.sleep(POLL_INTERVAL_S)


def look_up(
    deployment: Deployment, creates: Sequence[Pending], *, leaving: bool
) -> Mapping[str, LookupResult]:
    from clickhouse_byoc.infra.pending import find
    from clickhouse_byoc.operations.deployments import pending_objects

    sights = dict(
        find.look_up_pending(
            deployment.stack_file, creates, deployment.environment, leaving=leaving
        )
    )
    left = [each for each in creates if each.urn not in sights]
    sights |= pending_objects.look_up_objects(deployment, left, leaving=leaving)
    return {each.urn: sights.get(each.urn, NOBODY) for each in creates}


def refusal(stack: str, settling: RecoveryPlan) -> OperationError:
    from clickhouse_byoc.infra.pending.plan import lookup_text

    blocked = [lookup_text("blocked", urn, sight) for urn, sight in settling.refused.items()]
    return OperationError(
        "\n".join(
            ["A killed engine was creating these resources, and their state is unclear:", *blocked]
        ),
        "Fix the cause and try again. Or resolve it by hand: import each resource that exists and"
        f" is yours with `pulumi import TYPE NAME ID --stack {stack}`, then run"
        f" `pulumi refresh --clear-pending-creates --stack {stack}`.",
    )


def record(deployment: Deployment, seen: Mapping[str, Any], state: Mapping[str, Any]) -> None:
    """Raises OperationError if the state has changed since `seen`."""
    from pulumi import automation

    from clickhouse_byoc.operations.deployments.deployment import translate_errors
    from clickhouse_byoc.operations.deployments.state_digest import state_digest

    with translate_errors(deployment.name):
        now = deployment.stack.export_stack()
        if state_digest(now.deployment or {}) != state_digest(seen):
            raise OperationError(
                f"The recorded state of {deployment.name} changed during the check.",
                "Another operation is running. Wait until it ends, then try again.",
            )
        changed = automation.Deployment(version=now.version, deployment=dict(state))
        deployment.stack.import_stack(changed)
