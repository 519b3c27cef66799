"""`byoc up | preview | refresh`."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.deployments.options import (
    AllOption,
    JsonOption,
    NoPoliciesOption,
    ParallelOption,
    PolicyOption,
    RefreshOption,
    YesOption,
)
from clickhouse_byoc.cli.output import print_json, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.operations.deployments.events import Change

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.deployment import Deployment
    from clickhouse_byoc.operations.deployments.operation import Outcome


def up(
    stack: StackOption = None,
    yes: YesOption = False,
    as_json: JsonOption = False,
    everything: AllOption = False,
    policy_pack: PolicyOption = None,
    no_policies: NoPoliciesOption = False,
    refresh: RefreshOption = False,
    parallel: ParallelOption = None,
) -> None:
    """Create or update the deployment: check the policies, show the plan, ask, apply it."""
    from clickhouse_byoc.cli.confirmation import confirm, require_terminal
    from clickhouse_byoc.cli.deployments.plan_view import print_key_changes
    from clickhouse_byoc.cli.deployments.terminal import Terminal
    from clickhouse_byoc.cli.stack import open_checked_stack
    from clickhouse_byoc.operations.deployments import lifecycle
    from clickhouse_byoc.operations.deployments.checks import check_account
    from clickhouse_byoc.operations.deployments.runs import Options

    if not yes:
        require_terminal("byoc up")
    deployment = open_checked_stack(stack)
    packs = choose_packs(deployment, policy_pack, own=not no_policies)
    check_account(deployment)
    terminal = Terminal(ask=not yes)
    options = Options(policy_packs=packs, refresh=refresh, parallel=parallel)

    def ask(plan: Outcome) -> None:
        show(plan, usual=None if everything else Change.CREATE, as_json=as_json)
        confirm(f"Apply these changes to {deployment.name}?")

    with failure_document(as_json):
        lifecycle.prepare(deployment, options, terminal)
        done = lifecycle.up(deployment, options, terminal, None if yes else ask)
    if yes and not as_json:
        print_key_changes(done.progress)
    conclude(done, as_json=as_json)
    if not as_json:
        option = f"--stack {deployment.name}"
        say(f"\nNext: `byoc status {option}`, and `byoc sql SERVICE 'SELECT version()' {option}`.")


def preview(
    stack: StackOption = None,
    as_json: JsonOption = False,
    everything: AllOption = False,
    policy_pack: PolicyOption = None,
    no_policies: NoPoliciesOption = False,
    refresh: RefreshOption = False,
    parallel: ParallelOption = None,
) -> None:
    """Show what `up` would do and check the policies. Changes nothing, and needs no cluster."""
    from clickhouse_byoc.cli.deployments.plan_view import print_plan
    from clickhouse_byoc.cli.deployments.terminal import Terminal
    from clickhouse_byoc.cli.stack import open_checked_stack
    from clickhouse_byoc.operations.deployments import lifecycle
    from clickhouse_byoc.operations.deployments.runs import Options

    deployment = open_checked_stack(stack)
    packs = choose_packs(deployment, policy_pack, own=not no_policies)
    options = Options(policy_packs=packs, refresh=refresh, parallel=parallel)
    with failure_document(as_json):
        plan = lifecycle.preview(deployment, options, Terminal())
    if not as_json:
        print_plan(plan.progress, plan.operation.tense, usual=None if everything else Change.CREATE)
        print_line()
    conclude(plan, as_json=as_json)


def refresh(
    stack: StackOption = None,
    yes: YesOption = False,
    as_json: JsonOption = False,
    parallel: ParallelOption = None,
    cluster: Annotated[
        bool,
        typer.Option("--cluster", help="Only the cluster itself, for a new certificate authority."),
    ] = False,
) -> None:
    """Update the recorded state to match the cloud: show the differences, ask, save."""
    from clickhouse_byoc.cli.confirmation import confirm, require_terminal
    from clickhouse_byoc.cli.deployments.terminal import Terminal
    from clickhouse_byoc.cli.stack import open_checked_stack
    from clickhouse_byoc.operations.deployments import lifecycle
    from clickhouse_byoc.operations.deployments.pending import settle_pending
    from clickhouse_byoc.operations.deployments.protection import CLUSTER_URNS
    from clickhouse_byoc.operations.deployments.runs import Options

    if not yes:
        require_terminal("byoc refresh")
    deployment = open_checked_stack(stack)
    terminal = Terminal(ask=not yes)
    options = Options(parallel=parallel, target=CLUSTER_URNS if cluster else ())
    settle_pending(deployment, terminal)
    with failure_document(as_json):
        if not yes:
            drift = lifecycle.preview_refresh(deployment, options, terminal)
            if not drift.progress.changed:
                return conclude(drift, as_json=as_json)
            show(drift, usual=None, as_json=as_json)
            confirm(f"Save this as the recorded state of {deployment.name}?")
        done = lifecycle.refresh(deployment, options, terminal)
    return conclude(done, as_json=as_json)


def choose_packs(deployment: Deployment, further: list[str] | None, *, own: bool) -> list[str]:
    from clickhouse_byoc.operations.deployments.policy_packs import require_packs

    if own:
        return require_packs(deployment.project, further)
    say("warning: --no-policies: the project's policies do not check this plan.")
    return further or []


@contextmanager
def failure_document(as_json: bool) -> Iterator[None]:
    """Prints the outcome of a failed operation as JSON, before the error itself."""
    from clickhouse_byoc.operations.deployments.failure import DeploymentFailedError

    try:
        yield
    except DeploymentFailedError as error:
        if as_json:
            conclude(error.outcome, as_json=True)
        raise


def show(plan: Outcome, *, usual: Change | None, as_json: bool) -> None:
    """Prints the plan before the prompt, to stderr if stdout is for JSON."""
    from clickhouse_byoc.cli.deployments.outcome_view import print_warnings
    from clickhouse_byoc.cli.deployments.plan_view import print_plan

    if as_json:
        from clickhouse_byoc.operations.deployments.wording import sentence

        say(f"{plan.stack}: {sentence(plan.progress.counts, plan.operation.tense)}")
    else:
        print_plan(plan.progress, plan.operation.tense, usual=usual)
        print_line()
    print_warnings(plan)


def conclude(outcome: Outcome, *, as_json: bool) -> None:
    from clickhouse_byoc.cli.deployments.outcome_json import document
    from clickhouse_byoc.cli.deployments.outcome_view import print_outcome, print_outputs

    if as_json:
        print_json(document(outcome))
        return
    print_outcome(outcome)
    print_outputs(outcome.outputs)
