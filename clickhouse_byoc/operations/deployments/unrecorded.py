"""Finds and records resources that the cloud created although the deployment failed."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra.pending.plan import LookupStatus, RecoveryPlan
from clickhouse_byoc.operations.deployments.listener import Listener
from clickhouse_byoc.operations.deployments.unrecorded_plan import (
    Create,
    as_pending,
    creates_to_look_up,
    is_unfinished,
    not_before,
)

if TYPE_CHECKING:
    from pulumi.automation import UpdateSummary

    from clickhouse_byoc.operations.deployments.deployment import Deployment

MAX_ATTEMPTS_READ = 50
HEAD = "Resources of a failed deployment, searched for by name or tags:"


def import_unrecorded(
    deployment: Deployment, creates: Sequence[Create], listener: Listener
) -> RecoveryPlan:
    """Adds those resources to the state that already exist.

    Like `settle_pending`, this changes only the state, in one step. The engine creates the missing
    ones. Resources that belong to someone else are reported and left alone.
    """
    from clickhouse_byoc.infra.pending.plan import recovered_state
    from clickhouse_byoc.operations.deployments.pending import RECORD, record, wait_until_created

    state = deployment.decrypted_state()
    pending = as_pending(state, creates)
    since = not_before(attempts(deployment), state, otherwise=datetime.now(UTC))
    wanted = creates_to_look_up(pending, since)
    settling = wait_until_created(deployment, wanted, listener, leaving=False)
    for line in report_lines(settling):
        listener.tell(line)
    if settling.taken_in:
        listener.agree(RECORD.format(deployment.name))
        record(deployment, state, recovered_state(pending, settling))
    return settling


def import_planned(deployment: Deployment, creates: Sequence[Create], listener: Listener) -> None:
    """Runs before a retry, which would create resources without a fixed name a second time.

    Raises OperationError if several candidates exist, since the retry would only add another.
    """
    from clickhouse_byoc.infra.pending.plan import lookup_text

    settling = import_unrecorded(deployment, creates, listener)
    several = {urn: s for urn, s in settling.refused.items() if s.fate is LookupStatus.SEVERAL}
    if several:
        lines = [lookup_text("blocked", urn, sight) for urn, sight in several.items()]
        raise OperationError(
            "\n".join(["A failed deployment created more than one of these:", *lines]),
            "Remove the extra ones with the commands from `byoc orphans`, then try again.",
        )


def is_interrupted(deployment: Deployment, state: Mapping[str, Any]) -> bool:
    """Returns whether the last deployment did not finish."""
    return is_unfinished(attempts(deployment), state)


def attempts(deployment: Deployment) -> list[UpdateSummary]:
    """Returns the stack's latest updates, newest first."""
    from clickhouse_byoc.operations.deployments.deployment import translate_errors

    with translate_errors(deployment.name):
        return deployment.stack.history(page_size=MAX_ATTEMPTS_READ, show_secrets=False)


def report_lines(settling: RecoveryPlan) -> list[str]:
    """Lists adopted resources and name conflicts. The engine reports the rest."""
    from clickhouse_byoc.infra.pending.plan import lookup_text
    from clickhouse_byoc.operations.deployments.pending import NOBODY

    lines = [lookup_text("adopt  ", urn, sight) for urn, sight in settling.taken_in.items()]
    lines += [
        lookup_text("skip   ", urn, sight)
        for urn, sight in settling.refused.items()
        if sight is not NOBODY
    ]
    return [HEAD, *lines] if lines else []
