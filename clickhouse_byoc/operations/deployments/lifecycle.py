"""Previews, updates and refreshes a deployment.

The functions print nothing and never prompt. A caller that follows the work, or wants to be asked,
passes a Listener.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

from clickhouse_byoc.infra.failed_updates import find_failed
from clickhouse_byoc.operations.clouds import CLOUDS
from clickhouse_byoc.operations.deployments import operation, propagation
from clickhouse_byoc.operations.deployments.acting import Acting
from clickhouse_byoc.operations.deployments.checks import check_configuration, check_fixed
from clickhouse_byoc.operations.deployments.deployment import (
    Deployment,
    open_deployment,
    translate_errors,
)
from clickhouse_byoc.operations.deployments.failure import DeploymentFailedError
from clickhouse_byoc.operations.deployments.listener import Listener
from clickhouse_byoc.operations.deployments.operation import Outcome, Result
from clickhouse_byoc.operations.deployments.pending import settle_pending
from clickhouse_byoc.operations.deployments.planned_work import PlannedWork
from clickhouse_byoc.operations.deployments.runs import DEFAULTS, Options, attempt, run_or_raise
from clickhouse_byoc.operations.deployments.stale_records import (
    find_stale,
    refresh_failed,
    refresh_records,
)
from clickhouse_byoc.operations.deployments.unrecorded import (
    import_planned,
    import_unrecorded,
    is_interrupted,
)
from clickhouse_byoc.operations.deployments.unrecorded_plan import FailedCreates, PlannedCreates

MAX_ATTEMPTS = 3
PROPAGATION_NOTICE = "New permissions can take up to 10 minutes to take effect. Trying again."
SILENT = Listener()


def open_checked(
    project: Path, stack: str, environment: Mapping[str, str], acting: Acting = Acting.CHANGE
) -> Deployment:
    """Raises InvalidRequestError if the stack file is invalid or changes fixed settings."""
    check_configuration(project, stack)
    deployment = open_deployment(project, stack, environment)
    check_fixed(deployment)
    use_role(deployment, acting)
    return deployment


def use_role(deployment: Deployment, acting: Acting) -> None:
    for cloud in CLOUDS:
        if cloud.use_role:
            cloud.use_role(deployment, acting)


def preview(
    deployment: Deployment, options: Options = DEFAULTS, listener: Listener = SILENT
) -> Outcome:
    """Shows what `up` would do, without changing anything."""
    return run_or_raise(operation.PREVIEW, deployment, options, listener)


def prepare(
    deployment: Deployment, options: Options = DEFAULTS, listener: Listener = SILENT
) -> None:
    """Records what an interrupted or failed deployment has created, and what it has not changed.

    Run it before the preview whose plan a person approves; `up` alone would create them again.
    """
    state = deployment.first_state()
    settled = settle_pending(deployment, listener, state=state)
    refresh_failed(deployment, state, listener)
    if not settled and not is_interrupted(deployment, state):
        return
    listener.tell(
        "The last deployment did not finish. Checking for resources missing from the state:"
    )
    planned = PlannedCreates()
    unchecked = replace(options, policy_packs=())  # the plan for the update is checked
    run_or_raise(operation.PREVIEW, deployment, unchecked, listener, planned)
    import_planned(deployment, planned.found, listener)


def up(
    deployment: Deployment,
    options: Options = DEFAULTS,
    listener: Listener = SILENT,
    approve: Callable[[Outcome], None] | None = None,
) -> Outcome:
    """Creates or updates the deployment. `approve` gets a plan with changes, and raises to decline.

    With policy packs it plans first: in an update, a rule would refuse only after the resources
    before it have changed. If that plan leaves nothing to do, the engine does not run again.
    """
    if options.policy_packs or approve:
        work = PlannedWork()
        plan = run_or_raise(operation.PLAN_OF_UP, deployment, options, listener, work)
        if approve and plan.progress.changed:
            approve(plan)
        if not (plan.progress.changed or work.exists or options.refresh):
            with translate_errors(deployment.name):
                outputs = operation.shown_outputs(deployment.stack.outputs())
            return replace(plan, operation=operation.UP, outputs=outputs)
    *_, outcome = attempt_update(deployment, options, listener)
    if not outcome.ok:
        raise DeploymentFailedError(outcome, deployment.environment)
    return outcome


def attempt_update(
    deployment: Deployment, options: Options, listener: Listener
) -> Iterator[Outcome]:
    """Yields each attempt. Records resources that were created despite a reported failure, waits
    for permissions that are still propagating, refreshes records that are out of date, and
    continues with the rest, also of a plan."""
    adoptions, refreshes, first_failure = 0, 0, None
    while True:
        failed = FailedCreates()
        outcome = attempt(operation.UP, deployment, options, listener, failed)
        yield outcome
        if outcome.result is not Result.FAILED:
            return
        error = DeploymentFailedError(outcome, deployment.environment)
        adopted = bool(import_unrecorded(deployment, failed.found, listener).taken_in)
        adoptions += adopted
        stale = find_stale(outcome)
        if is_too_early(deployment, outcome, first_failure or datetime.now(UTC)):
            first_failure = first_failure or datetime.now(UTC)
            listener.tell(f"{error.problem}\n{PROPAGATION_NOTICE}")
            time.sleep(propagation.PAUSE.total_seconds())
        elif adopted and adoptions < MAX_ATTEMPTS:
            listener.tell(f"{error.problem}\nIt was created anyway. Continuing with the rest.")
        elif stale and refreshes < MAX_ATTEMPTS:
            refreshes += 1
        else:
            # Then the next plan is right, whoever makes it. If this fails, the next update does it.
            with suppress(DeploymentFailedError):
                refresh_failed(deployment, deployment.state(), listener)
            return
        refresh_records(deployment, sorted({*stale, *find_failed(deployment.state())}), listener)


def is_too_early(deployment: Deployment, failed: Outcome, first_failure: datetime) -> bool:
    return propagation.is_propagating(
        resource_errors(failed),
        deployment.state().get("resources") or (),
        first_failure=first_failure,
        now=datetime.now(UTC),
    )


def resource_errors(failed: Outcome) -> list[str]:
    """Errors of the stack itself only repeat that a resource failed."""
    failures = failed.progress.failures
    return [each.message for each in failures if each.resource and each.resource.counts]


def preview_refresh(
    deployment: Deployment, options: Options = DEFAULTS, listener: Listener = SILENT
) -> Outcome:
    """Differences between the recorded state and the cloud. Changes nothing."""
    return run_or_raise(operation.PREVIEW_REFRESH, deployment, options, listener)


def refresh(
    deployment: Deployment, options: Options = DEFAULTS, listener: Listener = SILENT
) -> Outcome:
    """Updates the recorded state to match the cloud."""
    return run_or_raise(operation.REFRESH, deployment, options, listener)
