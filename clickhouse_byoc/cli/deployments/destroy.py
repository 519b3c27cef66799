"""`byoc destroy`: delete a deployment and search the account for leftovers."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.deployments.deploy import conclude, failure_document, show
from clickhouse_byoc.cli.deployments.options import AllOption, JsonOption, ParallelOption, YesOption
from clickhouse_byoc.cli.errors import EXIT_FAILED
from clickhouse_byoc.cli.options import LastBackupOption
from clickhouse_byoc.cli.output import print_json, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.operations.deployments.events import Change

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.deployment import Deployment
    from clickhouse_byoc.operations.deployments.operation import Outcome


DataOption = Annotated[
    str | None,
    typer.Option(
        "--delete-data",
        metavar="NAME",
        help="Also delete the data of this stack, without asking. Not implied by --yes.",
        show_default=False,
    ),
]


def destroy(
    stack: StackOption = None,
    yes: YesOption = False,
    delete_data: DataOption = None,
    last_backup: LastBackupOption = True,
    as_json: JsonOption = False,
    everything: AllOption = False,
    parallel: ParallelOption = None,
) -> None:
    """Delete the deployment: show the plan, ask about it and its data, list leftovers.

    After a failure, run it again to continue. The exit code is 1 if anything is left in the
    account; the output shows the command that removes each leftover.
    """
    import os

    from clickhouse_byoc.cli.confirmation import confirm_by_name, require_terminal
    from clickhouse_byoc.cli.deployments.data_question import DataQuestion, check_name
    from clickhouse_byoc.cli.deployments.terminal import Terminal
    from clickhouse_byoc.cli.stack import choose
    from clickhouse_byoc.operations.deployments import removal
    from clickhouse_byoc.operations.deployments.data_at_stake import AtStake, remainder_lines
    from clickhouse_byoc.operations.deployments.runs import Options

    if not yes:
        require_terminal("byoc destroy")
    project, name = choose(stack)
    deployment = removal.open_for_removal(project, name, os.environ)
    check_name(delete_data, name)
    stake = removal.data_of(deployment)
    data = DataQuestion(stake=stake, stack=name, answered=delete_data is not None)
    if yes:
        data.require_answer()
    terminal = Terminal(ask=not yes)
    options = Options(parallel=parallel)
    removal.prepare(deployment, terminal)
    with failure_document(as_json):
        if not yes:
            plan = removal.preview(deployment, options, terminal)
            if plan.progress.changed:
                show(plan, usual=None if everything else Change.DELETE, as_json=as_json)
                confirm_by_name(f"This deletes the deployment {name}.", name)
            data.ask()
        found: list[AtStake] = []
        done = removal.destroy(
            deployment,
            options,
            terminal,
            last_backup=last_backup,
            after_services=lambda: found.append(removal.with_last_backups(stake, deployment)),
        )
    for line in remainder_lines(found[0] if found else stake) if stake.guarded else ():
        say(line)
    if not report_leftovers(deployment, done, as_json=as_json):
        raise typer.Exit(EXIT_FAILED)


def report_leftovers(deployment: Deployment, done: Outcome, *, as_json: bool) -> bool:
    """Returns True if nothing is left in the account."""
    from clickhouse_byoc.cli.deployments.outcome_json import document
    from clickhouse_byoc.operations.deployments.removal import leftovers

    say("Searching the account for leftover resources ...")
    found = leftovers(deployment)
    if as_json:
        print_json({**document(done), **found.document})
    else:
        conclude(done, as_json=False)
        for line in found.lines:
            print_line(line)
    return found.is_clean
