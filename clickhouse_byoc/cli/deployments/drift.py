"""`byoc drift`: changes made outside the deployment, and who made them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

import typer

from clickhouse_byoc.cli.deployments.options import JsonOption, ParallelOption
from clickhouse_byoc.cli.output import column, print_json, print_line, print_table, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.declared.lines import NOT_APPLIED, REAPPLY
from clickhouse_byoc.errors import OperationError

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.deployment import Deployment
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
    from clickhouse_byoc.operations.deployments.drift import (
        find_drift,
        find_key_drift,
        with_authors,
    )
    from clickhouse_byoc.operations.deployments.runs import Options

    try:
        deployment = open_checked_stack(stack)
    except OperationError:  # such a program has no settings in its stack file
        if (library := open_library_stack(stack)) is None:
            raise
        say(
            "This program uses the library, so only declared keys are compared. For its other"
            " resources, run `pulumi refresh --preview-only`."
        )
        deployment, found = library, with_authors(library, find_key_drift(library))
    else:
        found = find_drift(deployment, Options(parallel=parallel), Terminal())
    if as_json:
        print_json({"stack": deployment.name, "drift": found})
    else:
        show(deployment.name, found)
    if found:
        say(drift_advice(deployment.name, found))
        raise typer.Exit(DRIFTED)


def open_library_stack(stack: str | None) -> Deployment | None:
    """Returns None unless the state shows that the stack's program uses the library."""
    from clickhouse_byoc.cli.stack import choose_and_export, open_stack
    from clickhouse_byoc.infra.nesting import find_components

    try:
        project, name, state = choose_and_export(stack)
    except OperationError:  # the caller reports why the stack could not be opened
        return None
    return open_stack(project, name) if find_components(state.get("resources") or ()) else None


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
    if all(each.properties and all(NOT_APPLIED in p for p in each.properties) for each in found):
        return "The controller tries again by itself: docs/users.md#users-as-code."
    keys = f"`{REAPPLY} --stack {stack}` takes the keys back. To keep them, change the code."
    rest = f"`byoc up --stack {stack} --refresh` reverts it. `byoc refresh` accepts it."
    return " ".join([rest] * (not all(of_keys)) + [keys] * any(of_keys))
