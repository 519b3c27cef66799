"""`byoc warehouse scale-keeper`: add or remove Keeper members, one at a time."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.options import (
    TIMEOUT_MINUTES,
    JsonOption,
    NamespaceOption,
    TimeoutOption,
    WaitOption,
    WarehouseArgument,
)
from clickhouse_byoc.cli.output import age, column, print_json, print_line, print_table, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.limits import KEEPER_MEMBERS
from clickhouse_byoc.contract.names import NAMESPACE

if TYPE_CHECKING:
    from clickhouse_byoc.contract.keeper_ensemble import MemberStatus


def scale_keeper(
    name: WarehouseArgument,
    members: Annotated[
        int,
        typer.Option(
            "--members", metavar="|".join(map(str, KEEPER_MEMBERS)), help="Number of members."
        ),
    ],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Change the number of Keeper members. Services keep running and are not restarted."""
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.cli.waiting import progress_lines
    from clickhouse_byoc.operations.warehouses.warehouses import (
        check_members,
        describe_members,
        keeper_as_wanted,
    )

    check_members(members)
    warehouses = warehouses_of(stack, namespace)
    view = warehouses.scale_keeper(name, members)
    if wait:
        limit = timedelta(minutes=timeout)
        with progress_lines() as progress:
            view = warehouses.wait(name, keeper_as_wanted, limit, progress, describe_members)
    if as_json:
        print_json(view)
    else:
        say(f"{name}: {describe_members(view)}.")


def print_members(members: tuple[MemberStatus, ...]) -> None:
    if not members:
        print_line("none yet")
        return
    print_table(
        [column("member"), column("state"), column("ready"), column("for", right=True)],
        [
            [str(each.member), each.state, "yes" if each.ready else "no", age(each.since)]
            for each in members
        ],
    )
