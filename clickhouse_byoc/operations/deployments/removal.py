"""Deletes a deployment and searches the account for what is left.

Guarded buckets stay, with what their data needs. Every step can be repeated after a failure. An
invalid configuration does not prevent it.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from clickhouse_byoc.infra.operation import OPERATION
from clickhouse_byoc.infra.state_layers import resource_of
from clickhouse_byoc.operations.deployments import lifecycle, operation, propagation
from clickhouse_byoc.operations.deployments.acting import Acting
from clickhouse_byoc.operations.deployments.data_at_stake import ALWAYS_EMPTIED, AtStake, at_stake
from clickhouse_byoc.operations.deployments.deployment import Deployment, open_deployment
from clickhouse_byoc.operations.deployments.failure import DeploymentFailedError
from clickhouse_byoc.operations.deployments.kept_data import retained_urns, with_needs
from clickhouse_byoc.operations.deployments.library_stacks import require_stack_file_program
from clickhouse_byoc.operations.deployments.lifecycle import SILENT
from clickhouse_byoc.operations.deployments.listener import Listener, Operation
from clickhouse_byoc.operations.deployments.operation import Outcome, Result
from clickhouse_byoc.operations.deployments.pending import settle_pending
from clickhouse_byoc.operations.deployments.progress import Progress
from clickhouse_byoc.operations.deployments.protection import (
    check_cluster,
    protected_until_removal,
    release_buckets,
    unprotect,
)
from clickhouse_byoc.operations.deployments.removal_identity import (
    use_removal_identity,
    with_program,
)
from clickhouse_byoc.operations.deployments.runs import DEFAULTS, Options, run_or_raise
from clickhouse_byoc.operations.deployments.service_removal import (
    backups_in_cluster,
    delete_services,
    warehouses_in_cluster,
)

LINGERING_NOTICE = "Deleted resources can hold on to others for a few minutes. Trying again."


@dataclass(frozen=True, kw_only=True)
class Leftovers:
    is_clean: bool
    document: Mapping[str, Any]
    lines: Sequence[str]


def open_for_removal(project: Path, stack: str, environment: Mapping[str, str]) -> Deployment:
    deployment = open_deployment(project, stack, environment)
    require_stack_file_program(stack, deployment.state())
    lifecycle.use_role(deployment, Acting.REMOVE)
    return deployment


def data_of(deployment: Deployment) -> AtStake:
    """The data that a destroy deletes."""
    resources = deployment.state().get("resources") or ()
    return with_last_backups(at_stake(resources, warehouses_in_cluster(deployment)), deployment)


def with_last_backups(stake: AtStake, deployment: Deployment) -> AtStake:
    return replace(stake, backups=backups_in_cluster(deployment))


def prepare(deployment: Deployment, listener: Listener = SILENT) -> None:
    """Records resources that a killed engine created, so that they are deleted too."""
    settle_pending(deployment, listener, leaving=True)


def unguard(
    project: Path, stack: str, environment: Mapping[str, str], listener: Listener = SILENT
) -> None:
    """Makes guarded buckets deletable if the stack file has `storage.removal: disposable`. Changes
    nothing else."""
    deployment = lifecycle.open_checked(project, stack, environment)
    resources = deployment.state().get("resources") or ()
    if any(each["type"] in ALWAYS_EMPTIED for each in resources):
        from clickhouse_byoc.infra.stack_facts import stack_facts

        if not stack_facts(deployment.stack_file).keeps_data:
            release_buckets(deployment, listener)
    elif buckets := retained_urns(resources):
        deployment.set_variable(OPERATION, "unguard")
        lifecycle.up(deployment, Options(target=sorted(buckets)), listener)


def preview(
    deployment: Deployment, options: Options = DEFAULTS, listener: Listener = SILENT
) -> Outcome:
    """Keys stay protected, so the engine cannot plan their deletion. It is added to its plan."""
    resources = deployment.state().get("resources") or ()
    check_cluster(resources)
    staying = retained_urns(resources)
    held = {str(each["urn"]): each for each in resources}
    unplanned = with_needs(protected_until_removal(resources), held) - staying
    skipped = staying | unplanned
    plan = delete(operation.PREVIEW_DESTROY, deployment, resources, skipped, options, listener)
    for urn in sorted(unplanned):
        plan.progress.add_deletion(resource_of(urn), time.monotonic())
    return plan


def destroy(
    deployment: Deployment,
    options: Options = DEFAULTS,
    listener: Listener = SILENT,
    *,
    last_check: Callable[[], None] = lambda: None,
    last_backup: bool = True,
    after_services: Callable[[], None] = lambda: None,
) -> Outcome:
    """Deletes everything but guarded buckets and their keys. Callers ask first. `last_check` runs
    with the identity of the removal, right before the first deletion, and may raise.
    `after_services` runs when the last backups exist, and the cluster still lists them."""
    check_cluster(deployment.state().get("resources") or ())
    use_removal_identity(deployment, listener)
    last_check()
    doomed = at_stake(deployment.state().get("resources") or ()).buckets
    delete_services(deployment, listener, last_backup=last_backup, doomed_buckets=doomed)
    after_services()
    resources = deployment.state().get("resources") or ()
    staying = retained_urns(resources)
    unprotect(deployment, protected_until_removal(resources) - staying, listener)
    first_failure = None
    while True:
        try:
            return delete(operation.DESTROY, deployment, resources, staying, options, listener)
        except DeploymentFailedError as error:
            now = datetime.now(UTC)
            first_failure = first_failure or now
            errors = lifecycle.resource_errors(error.outcome)
            is_early = propagation.is_lingering(errors, first_failure=first_failure, now=now)
            if error.outcome.result is not Result.FAILED or not is_early:
                raise
            listener.tell(f"{error.problem}\n{LINGERING_NOTICE}")
        time.sleep(propagation.PAUSE.total_seconds())
        resources = deployment.state().get("resources") or ()


def delete(
    wanted: Operation,
    deployment: Deployment,
    resources: Sequence[Mapping[str, Any]],
    skipped: frozenset[str],
    options: Options,
    listener: Listener,
) -> Outcome:
    """Excludes the retained resources instead of targeting the others. With the cluster as a
    target, the engine would close the Kubernetes provider while it looks for dependents, and then
    fail.
    """
    if skipped and all(each["urn"] in skipped for each in resources):
        return Outcome(
            operation=wanted,
            stack=deployment.name,
            result=Result.SUCCEEDED,
            progress=Progress(),
            seconds=0,
        )
    chosen = replace(with_program(deployment, options), exclude=sorted(skipped))
    return run_or_raise(wanted, deployment, chosen, listener)


def leftovers(deployment: Deployment) -> Leftovers:
    from clickhouse_byoc.infra.orphans.search import find_leftovers

    is_clean, document, lines = find_leftovers(deployment.stack_file, deployment.environment)
    return Leftovers(is_clean=is_clean, document=document, lines=lines)
