"""`byoc warehouse seeding`: whether new replicas copy the data."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import typer

from clickhouse_byoc.cli.options import NamespaceOption, WarehouseArgument
from clickhouse_byoc.cli.output import print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE


class Switch(StrEnum):
    ON = "on"
    OFF = "off"


def seeding(
    name: WarehouseArgument,
    state: Annotated[Switch, typer.Argument(metavar="STATE", help="on or off.")],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Let new replicas start from the objects of an existing one, instead of copying the data."""
    from clickhouse_byoc.cli.connection import warehouses_of

    warehouses_of(stack, namespace).set_seeding(name, on=state is Switch.ON)
    print_line(f"Seeding of {name}: {state}.")
    say("This applies to replicas that are created from now on. Existing ones stay as they are.")
