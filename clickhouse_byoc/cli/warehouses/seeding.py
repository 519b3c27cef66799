"""`byoc warehouse seeding`: whether new replicas copy the data."""

from __future__ import annotations

from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.options import NamespaceOption, WarehouseArgument
from clickhouse_byoc.cli.output import print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.errors import OperationError

if TYPE_CHECKING:
    from clickhouse_byoc.operations.warehouses.warehouses import Warehouses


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

    warehouses = warehouses_of(stack, namespace)
    warehouses.set_seeding(name, on=state is Switch.ON)
    print_line(f"Seeding of {name}: {state}.")
    say("This applies to replicas that are created from now on. Existing ones stay as they are.")
    if state is Switch.ON:
        warn_about_seeding(warehouses, name)
    else:
        say("Seeded replicas share their objects until `byoc service restart` replaces them.")


def warn_about_seeding(warehouses: Warehouses, name: str) -> None:
    from clickhouse_byoc.contract.objects import requested_warehouse
    from clickhouse_byoc.contract.storage import Garbage
    from clickhouse_byoc.operations.warehouses.seeding import seeding_obstacle

    say("Seeded replicas share objects: never delete any in the data bucket yourself.")
    if requested_warehouse(warehouses.document(name)).garbage is not Garbage.DELETE:
        say(
            "Shared objects stay in the bucket after their rows are merged or deleted, until you"
            f" run `byoc warehouse garbage {name} delete`."
        )
    try:
        if why := seeding_obstacle(warehouses, name):
            say(f"Warning: new replicas still copy the data, because {why}.")
    except OperationError as error:
        say(f"It is not known whether seeding is tested for its version. {error.problem}")
