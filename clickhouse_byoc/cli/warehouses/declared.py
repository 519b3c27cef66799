"""`byoc warehouse reapply | export`."""

from __future__ import annotations

from typing import Annotated

import typer

from clickhouse_byoc.cli.completion import complete_warehouse
from clickhouse_byoc.cli.options import NamespaceOption, WarehouseArgument
from clickhouse_byoc.cli.output import print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.errors import OperationError


def reapply(
    name: Annotated[
        str | None,
        typer.Argument(
            metavar="[WAREHOUSE]",
            autocompletion=complete_warehouse,
            help="Only this one, with its services and pipes.",
        ),
    ] = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    yes: Annotated[bool, typer.Option("--yes", "-y", help="Do not ask.")] = False,
    dry_run: Annotated[bool, typer.Option("--dry-run", help="Only show the values.")] = False,
) -> None:
    """Give each declared key the value that the code had at the last update.

    Shows each value that it takes back, and asks. Keys that the code does not set stay.
    """
    from clickhouse_byoc.cli.confirmation import confirm, require_terminal
    from clickhouse_byoc.cli.connection import connect
    from clickhouse_byoc.operations import declared

    cluster = connect(stack)
    plans = declared.plan_reapplication(declared.read_objects(cluster, namespace, name))
    for plan in plans:
        subject = declared.subject_of(plan.live)
        for change in plan.changes:
            print_line(f"{subject}: {change}")
        for change in plan.left:
            say(f"{subject}: {change.as_drift()}, and cannot change. Correct the code.")
    plans = [each for each in plans if each.changes]
    if not plans:
        say("There is nothing to take back.")
        return
    for plan in plans:
        declared.carry_out(cluster.dry_run(), plan)
    if dry_run:
        return
    if not yes:
        require_terminal("byoc warehouse reapply")
        confirm("Apply these values?")
    for plan in plans:
        declared.carry_out(cluster, plan)
    say("The controller applies them. `byoc service list` shows its progress.")


def export(
    name: WarehouseArgument, stack: StackOption = None, namespace: NamespaceOption = NAMESPACE
) -> None:
    """Print a warehouse with its users, services and pipes as an entry of `byoc:warehouses`.

    With that entry in the stack file, the next update adopts them, and changes nothing.
    """
    import yaml

    from clickhouse_byoc.cli.connection import connect
    from clickhouse_byoc.operations.declared import (
        export_section,
        read_database_users,
        read_objects,
    )
    from clickhouse_byoc.warehouses.server.user_listing import CUSTOM

    cluster = connect(stack)
    documents = read_objects(cluster, namespace, name)
    try:
        users = read_database_users(cluster, documents)
    except OperationError as error:
        say(f"Only declared users are exported, because the others are unknown: {error.problem}")
        users = []
    if custom := [each.name for each in users if each.access == CUSTOM]:
        say(f"No level describes the grants of these users: {', '.join(custom)}.")
    section = export_section(documents, users)
    print_line(yaml.safe_dump([section], sort_keys=False, allow_unicode=True).rstrip())
