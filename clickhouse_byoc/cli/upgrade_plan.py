"""`byoc upgrade-plan`: the steps of a Kubernetes upgrade."""

from __future__ import annotations

import dataclasses
import json
import os
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.config import StackFileOption, read_stack
from clickhouse_byoc.cli.errors import EXIT_FAILED

if TYPE_CHECKING:
    from clickhouse_byoc.infra.upgrade.step import Step

app = typer.Typer(
    name="upgrade-plan",
    help="Show the steps to upgrade the cluster to another Kubernetes version or node image.",
    invoke_without_command=True,
    add_completion=False,
)


@app.callback()
def upgrade_plan(
    stack: StackFileOption = None,
    to: Annotated[
        str | None,
        typer.Option(
            metavar="VERSION",
            help="Kubernetes version. Default: byoc:cluster.version, or the new-cluster default.",
        ),
    ] = None,
    as_json: Annotated[bool, typer.Option("--json", help="Print the steps as JSON.")] = False,
) -> None:
    """List the steps for control plane, nodes and add-ons in order, without changing anything.

    Uses the environment's credentials and the stack's access role, if set. The exit code
    is 0 with a plan, 1 if the upgrade is not possible, 2 for an invalid configuration.
    """
    _, config = read_stack(stack)
    from clickhouse_byoc.infra.clouds import support_of
    from clickhouse_byoc.infra.config.minor_versions import MinorVersion
    from clickhouse_byoc.infra.upgrade.step import UpgradeError

    version = to or str(getattr(config.cluster, "wanted_version", ""))
    try:
        steps = support_of(config.cloud).upgrade_steps(config, os.environ, version)
    except UpgradeError as error:
        typer.echo(str(error), err=True)
        raise typer.Exit(EXIT_FAILED) from None
    configured = getattr(config.cluster, "version", None)
    if isinstance(configured, MinorVersion) and version > (newest := max(type(configured))):
        typer.echo(
            f"Warning: {version} is newer than {newest}, the newest version that this release"
            " knows. Try it on another stack first, with `byoc preflight` and `byoc verify`.",
            err=True,
        )
    if as_json:
        typer.echo(json.dumps([dataclasses.asdict(step) for step in steps], indent=2))
    else:
        show(steps, version)


def show(steps: tuple[Step, ...], version: str) -> None:
    from rich import box
    from rich.console import Console
    from rich.table import Table

    console = Console()
    if not steps:
        console.print(f"Everything already runs with Kubernetes {version}.")
        return
    table = Table(box=box.SIMPLE_HEAD, pad_edge=False)
    for title in ("step", "part", "name", "from", "to", "why"):
        table.add_column(title, overflow="fold")
    for number, step in enumerate(steps, 1):
        table.add_row(str(number), step.part, step.name, step.before, step.after, step.why)
    console.print(table)
    for number, settings in enumerate(ups(steps), 1):
        console.print(
            f"{number}. set {', '.join(settings)}, then `byoc up`", highlight=False, soft_wrap=True
        )


def ups(steps: tuple[Step, ...]) -> list[list[str]]:
    """The stack file settings for each `byoc up`, in order."""
    found: list[list[str]] = []
    for version in dict.fromkeys(step.version for step in steps):
        ahead = [step for step in steps if step.version == version and step.ahead]
        if ahead:
            found.append([f"byoc:cluster.addonVersions.{s.name}: {s.after}" for s in ahead])
        others = dict.fromkeys(s.setting for s in steps if s.version == version and s.setting)
        found.append([f'byoc:cluster.version: "{version}"', *others])
    return found
