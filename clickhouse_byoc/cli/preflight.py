"""`byoc preflight`: check the account before the first deployment."""

from __future__ import annotations

import json
import os
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.config import StackFileOption, stack_file
from clickhouse_byoc.cli.output import pluralize

if TYPE_CHECKING:
    from clickhouse_byoc.infra.preflight.account_check import CheckResult

app = typer.Typer(
    name="preflight",
    help="Check the account before deploying, without changing anything.",
    invoke_without_command=True,
    add_completion=False,
)

FAILED = 1
FIELDS = ("area", "subject", "outcome", "found", "remedy")
MARKS = {
    "ok": "[green]ok[/]",
    "problem": "[red]problem[/]",
    "unknown": "[yellow]unknown[/]",
    "warning": "[yellow]warning[/]",
}


@app.callback()
def preflight(
    stack: StackFileOption = None,
    as_json: Annotated[bool, typer.Option("--json", help="Print the findings as JSON.")] = False,
    every: Annotated[bool, typer.Option("--all", help="Also show checks that passed.")] = False,
) -> None:
    """Check quotas, zones, instance types, your own VPC, permissions, clock and credentials.

    In an existing cluster: its version, your rights, storage class, nodes, room and buckets.

    Uses the environment's credentials. The exit code is 0 without problems, 1 with
    problems, 2 for an invalid configuration. Checks that could not run are shown as unknown.
    """
    from clickhouse_byoc.operations.deployments.preflight import check_stack

    results = check_stack(stack_file(stack, Path.cwd()), os.environ).results
    if as_json:
        typer.echo(json.dumps([document(result) for result in results], indent=2))
    else:
        show(results, every=every)
    if any(result.outcome == "problem" for result in results):
        raise typer.Exit(FAILED)


def document(result: CheckResult) -> dict[str, str]:
    return {name: getattr(result, name) for name in FIELDS}


def show(results: Sequence[CheckResult], *, every: bool) -> None:
    from rich import box
    from rich.console import Console
    from rich.table import Table

    table = Table(box=box.SIMPLE_HEAD, pad_edge=False)
    for title in ("area", "subject", "outcome", "found", "what to do"):
        table.add_column(title, overflow="fold")
    for result in results:
        if every or result.outcome != "ok":
            mark = MARKS[result.outcome.value]
            table.add_row(result.area, result.subject, mark, result.found, result.remedy)
    console = Console()
    if table.row_count:
        console.print(table)
    counted = Counter(result.outcome.value for result in results)
    summary = ", ".join(
        f"{counted[mark]} {mark}" for mark in MARKS if counted[mark] or mark != "warning"
    )
    console.print(f"{pluralize(len(results), 'finding')}: {summary}")
