"""`byoc access`: the operator's permissions in an account, and requests for access to a cluster."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.access.requests import register
from clickhouse_byoc.cli.config import StackFileOption, read_stack, stack_file
from clickhouse_byoc.cli.deployments.options import YesOption
from clickhouse_byoc.common.folders import CODE

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.operator_access import Level

app = typer.Typer(
    name="access",
    help="Show, compare, render and revoke the operator's permissions in the account.",
    no_args_is_help=True,
    add_completion=False,
)


@app.command()
def show(
    stack: StackFileOption = None,
    as_json: Annotated[
        bool, typer.Option("--json", help="Print the policy documents and the table rows as JSON.")
    ] = False,
) -> None:
    """Show every permission of the operator with its resource, condition, part and phase."""
    from clickhouse_byoc.infra.access.table import lines
    from clickhouse_byoc.infra.access.versions import read_rows
    from clickhouse_byoc.operations.deployments import operator_access

    access = operator_access.show(stack_file(stack, Path.cwd()))
    if as_json:
        cloud = read_stack(stack)[1].cloud
        document = {**access.policies, "cloud": cloud, "rows": read_rows(CODE, cloud)}
        typer.echo(json.dumps(document, indent=2))
        return
    for line in lines(access):
        typer.echo(line)


@app.command()
def count(stack: StackFileOption = None) -> None:
    """Count the operator's actions and conditions; on AWS, next to those of other vendors."""
    from clickhouse_byoc.infra.accounts import access_listing_of

    _, config = read_stack(stack)
    rows = access_listing_of(config.cloud).access_counts(config)
    typer.echo(f"The operator's access to {config.name} on {config.cloud}:", err=True)
    width = max(44, *(len(row.whose) for row in rows))
    typer.echo(f"{'role':{width}} actions  with *  statements  conditioned")
    for row in rows:
        statements = str(row.statements) if row.statements else "?"
        share = f"{row.share:.0%}" if row.statements else f"{row.conditioned} of ?"
        figures = f"{row.actions:7} {row.wildcard_actions:7} {statements:>11} {share:>12}"
        typer.echo(f"{row.whose:{width}} {figures}")


@app.command()
def diff(
    before: Annotated[
        str,
        typer.Argument(metavar="BEFORE", help="Git revision, or a file written by `show --json`."),
    ],
    after: Annotated[
        str, typer.Argument(metavar="AFTER", help="Git revision, file or `current`.")
    ] = "current",
    cloud: Annotated[
        str | None,
        typer.Option(
            "--cloud", metavar="CLOUD", help="aws, gcp or azure. Default: that of the file, or aws."
        ),
    ] = None,
    as_json: Annotated[bool, typer.Option("--json", help="Print a JSON document.")] = False,
) -> None:
    """Show the permissions that a release adds and removes."""
    from clickhouse_byoc.infra.access.versions import row_text
    from clickhouse_byoc.operations.deployments import operator_access

    found = operator_access.compare(before, after, cloud)
    if as_json:
        typer.echo(json.dumps({"added": found.added, "removed": found.removed}, indent=2))
        return
    for sign, rows in (("+", found.added), ("-", found.removed)):
        for row in rows:
            typer.echo(f"{sign} {row_text(row)}")
    typer.echo(f"{len(found.added)} permissions added, {len(found.removed)} removed", err=True)


@app.command()
def render(
    form: Annotated[
        str,
        typer.Argument(metavar="FORM", help="cloudformation, terraform or gcloud."),
    ],
    stack: StackFileOption = None,
) -> None:
    """Print the onboarding resources of a stack for another tool."""
    from clickhouse_byoc.infra.accounts import access_listing_of
    from clickhouse_byoc.infra.config.pipelines import pipeline_notes

    _, config = read_stack(stack)
    made = access_listing_of(config.cloud).onboarding_template(config, form)
    typer.echo(json.dumps(made, indent=2))
    for note in pipeline_notes(config):
        typer.echo(note, err=True)


@app.command()
def shrink(stack: StackFileOption = None, yes: YesOption = False) -> None:
    """Reduce the operator's permissions to daily operation, without setup and deletion."""
    from clickhouse_byoc.operations.deployments.operator_access import Level

    change(stack, Level.OPERATE, yes=yes)


@app.command()
def revoke(stack: StackFileOption = None, yes: YesOption = False) -> None:
    """Revoke the operator's access at once. Services keep running."""
    from clickhouse_byoc.operations.deployments.operator_access import Level

    change(stack, Level.NONE, yes=yes)


@app.command()
def restore(stack: StackFileOption = None, yes: YesOption = False) -> None:
    """Restore the permissions removed by `shrink` or `revoke`."""
    from clickhouse_byoc.operations.deployments.operator_access import Level

    change(stack, Level.ALL, yes=yes)


def change(stack: str | None, level: Level, *, yes: bool) -> None:
    from clickhouse_byoc.cli.confirmation import confirm, require_terminal
    from clickhouse_byoc.operations.deployments import operator_access

    if not yes:
        require_terminal("byoc access")
    steps = operator_access.change(stack_file(stack, Path.cwd()), level, os.environ)
    if not steps:
        typer.echo("Nothing to change.", err=True)
    for step in steps:
        typer.echo(f"will {step.text}", err=True)
    if steps and not yes:
        confirm("Continue?")
    for step in steps:
        step.make()
        typer.echo(step.text)
    typer.echo(f"To keep this on the next update, set byoc:access.granted: {level.value}", err=True)


register(app)
