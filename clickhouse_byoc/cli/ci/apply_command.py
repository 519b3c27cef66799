"""`byoc ci apply`: apply the approved plan and record it."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.ci.options import OUT
from clickhouse_byoc.cli.deployments.options import PolicyOption
from clickhouse_byoc.cli.output import print_line, say
from clickhouse_byoc.cli.stack import StackOption

if TYPE_CHECKING:
    from clickhouse_byoc.cli.ci.reports.record import Record
    from clickhouse_byoc.operations.deployments.deployment import Deployment
    from clickhouse_byoc.operations.deployments.operation import Outcome
    from clickhouse_byoc.operations.plans.actor import Actor
    from clickhouse_byoc.operations.plans.saved_plan import Facts, SavedPlan

PLAN_AGAIN = "Run the preview again and approve the new plan."

PlanOption = Annotated[
    Path, typer.Option("--plan", metavar="FOLDER", help="Folder written by `byoc ci preview`.")
]
StartOption = Annotated[
    str | None,
    typer.Option(
        "--base",
        metavar="COMMIT",
        help="Commit of the target branch before this change. Default: not checked.",
        show_default=False,
    ),
]
DigestOption = Annotated[
    str | None,
    typer.Option(
        "--digest",
        metavar="DIGEST",
        help="Digest of the approved plan, or its first characters.",
        show_default=False,
    ),
]
ResultsOption = Annotated[
    Path | None,
    typer.Option(
        "--out",
        metavar="FOLDER",
        help="Folder for result.md and record.json. Default: the plan's folder.",
        show_default=False,
    ),
]
HistoryOption = Annotated[
    Path | None,
    typer.Option(
        "--history",
        metavar="FILE",
        help="File to append the record to, as one line of JSON.",
        show_default=False,
    ),
]
ByOption = Annotated[
    str | None,
    typer.Option(
        "--by",
        metavar="NAME",
        help="Name of the person applying. Default: the CI system's user.",
        show_default=False,
    ),
]


def apply(
    plan: PlanOption = OUT,
    stack: StackOption = None,
    base: StartOption = None,
    digest: DigestOption = None,
    out: ResultsOption = None,
    history: HistoryOption = None,
    by: ByOption = None,
    policy_pack: PolicyOption = None,
) -> None:
    """Apply exactly the approved plan, or fail without changing anything.

    Fails with exit code 1 if the files do not match the digest, or if the base commit, the sources,
    the recorded state or a live value that the plan overwrites have changed since the preview.
    """
    from clickhouse_byoc.cli.ci.planning import facts_of
    from clickhouse_byoc.cli.ci.reports.record import append, headline, message
    from clickhouse_byoc.cli.ci.reports.result_files import results_folder
    from clickhouse_byoc.cli.deployments.terminal import Terminal
    from clickhouse_byoc.cli.stack import open_checked_stack
    from clickhouse_byoc.operations.deployments.failure import DeploymentFailedError
    from clickhouse_byoc.operations.deployments.lifecycle import attempt_update
    from clickhouse_byoc.operations.deployments.policy_packs import find_packs
    from clickhouse_byoc.operations.deployments.runs import Options
    from clickhouse_byoc.operations.plans import saved_plan
    from clickhouse_byoc.operations.plans.actor import actor
    from clickhouse_byoc.operations.plans.declared_steps import read_live
    from clickhouse_byoc.operations.plans.source import read_source, resolve_revision

    approved = saved_plan.load(plan)
    saved_plan.check_files(approved, plan, digest)
    folder = results_folder(out or plan)
    deployment = open_checked_stack(stack or approved.facts.stack)
    source = read_source(deployment.project, plan)
    start = resolve_revision(deployment.project, base) if base else approved.facts.base
    live = read_live(deployment, approved.facts.live)
    here = replace(facts_of(deployment, source, start), live=live)
    saved_plan.check_fresh(approved.facts, here)
    repair_records(deployment)
    who = actor(os.environ, by)
    options = Options(
        plan=plan / saved_plan.PLAN,
        policy_packs=find_packs(deployment.project, policy_pack),
        message=message(approved, who),
    )
    outcomes = []
    try:
        for outcome in attempt_update(deployment, options, Terminal()):
            outcomes.append(outcome)
            record = record_of(outcomes, approved, here, who)
            write_record(record, folder)
    finally:
        if history and outcomes:
            append(history, record)
    if not outcome.ok:
        raise DeploymentFailedError(outcome, deployment.environment, PLAN_AGAIN)
    print_line(headline(record))
    say(f"Record written to {folder / 'record.json'}")


def repair_records(deployment: Deployment) -> None:
    """Raises StaleError if resources of a killed engine were adopted, since the plan lacks them."""
    from clickhouse_byoc.cli.deployments.terminal import Terminal
    from clickhouse_byoc.operations.deployments.pending import settle_pending
    from clickhouse_byoc.operations.deployments.stale_records import refresh_failed
    from clickhouse_byoc.operations.plans.saved_plan import StaleError

    state = deployment.state()
    settling = settle_pending(deployment, Terminal(), state=state)
    if settling and settling.taken_in:
        raise StaleError(
            f"The plan is out of date: {len(settling.taken_in)} resources that a killed engine had"
            " created were added to the state. Nothing was changed.",
            PLAN_AGAIN,
        )
    refresh_failed(deployment, state, Terminal())


def record_of(outcomes: Sequence[Outcome], plan: SavedPlan, here: Facts, who: Actor) -> Record:
    from clickhouse_byoc.cli.ci.reports.published import published_failure
    from clickhouse_byoc.cli.ci.reports.record import Record
    from clickhouse_byoc.operations.deployments.events import Change
    from clickhouse_byoc.operations.deployments.failure import failures

    outcome = outcomes[-1]
    changes = outcome.progress.counts
    for each in (each for earlier in outcomes[:-1] for each in earlier.progress.changed):
        changes += Counter({each.change: 1, Change.SAME: -1})
    failed = () if outcome.ok else failures(outcome)
    return Record(
        at=datetime.now(UTC),
        by=who,
        plan=plan,
        here=here,
        result=outcome.result.value,
        seconds=sum(each.seconds for each in outcomes),
        changes=changes,
        failures=tuple(map(published_failure, failed)),
    )


def write_record(record: Record, folder: Path) -> None:
    from clickhouse_byoc.cli.ci.reports.record import document, markdown
    from clickhouse_byoc.cli.ci.reports.result_files import write, write_json

    write(folder / "result.md", markdown(record))
    write_json(folder / "record.json", document(record))
