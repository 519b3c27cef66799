"""`byoc drift`: changes made outside the deployment, and who made them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

import typer

from clickhouse_byoc.cli.deployments.options import JsonOption, ParallelOption
from clickhouse_byoc.cli.output import column, print_json, print_line, print_table, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.declared.lines import REAPPLY

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.drift import Drift
    from clickhouse_byoc.operations.deployments.progress import Changed

DRIFTED = 3


def drift(
    stack: StackOption = None, as_json: JsonOption = False, parallel: ParallelOption = None
) -> None:
    """Show differences between the recorded state and the cloud, and who made them.

    Changes nothing and records nothing. The exit code suits cron: 0 without drift, 3 with drift, 1
    if the check failed, 2 for an invalid command or configuration.
    """
    from clickhouse_byoc.cli.deployments.terminal import Terminal
    from clickhouse_byoc.cli.stack import open_checked_stack
    from clickhouse_byoc.operations.deployments.drift import find_drift
    from clickhouse_byoc.operations.deployments.runs import Options

    deployment = open_checked_stack(stack)
    found = find_drift(deployment, Options(parallel=parallel), Terminal())
    if as_json:
        print_json({"stack": deployment.name, "drift": found})
    else:
        show(deployment.name, found)
    if found:
        say(drift_advice(deployment.name, found))
        raise typer.Exit(DRIFTED)


def headline(stack: str, count: int) -> str:
    if not count:
        return f"{stack}: no drift"
    noun = "resource differs" if count == 1 else "resources differ"
    return f"{stack}: {count} {noun} from the recorded state"


def show(stack: str, found: Sequence[Drift]) -> None:
    print_line(headline(stack, len(found)))
    if not found:
        return
    rows = [
        [each.change, each.layer, each.name, ", ".join(each.properties), str(each.who)]
        for each in found
    ]
    titles = ("change", "layer", "resource", "properties", "changed by")
    print_table([column(title) for title in titles], rows)


def drift_advice(stack: str, found: Sequence[Drift | Changed]) -> str:
    from clickhouse_byoc.operations.deployments.events import WATCHED_OUTPUTS

    if any(set(each.properties) & set(WATCHED_OUTPUTS) for each in found):
        return (
            "The cluster has a new certificate authority. Run"
            f" `byoc refresh --stack {stack} --cluster`, then update the stack."
        )
    of_keys = [any(" is " in name for name in each.properties) for each in found]
    keys = f"`{REAPPLY} --stack {stack}` takes the keys back. To keep them, change the code."
    rest = f"`byoc up --stack {stack} --refresh` reverts it. `byoc refresh` accepts it."
    return " ".join([rest] * (not all(of_keys)) + [keys] * any(of_keys))
