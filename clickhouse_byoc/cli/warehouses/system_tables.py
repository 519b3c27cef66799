"""`byoc warehouse system-tables`: who can read the system tables."""

from __future__ import annotations

from typing import Annotated

import typer

from clickhouse_byoc.cli.options import NamespaceOption, WarehouseArgument
from clickhouse_byoc.cli.output import print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE


def system_tables(
    name: WarehouseArgument,
    readers: Annotated[
        str, typer.Argument(metavar="WHO", help="everyone, or granted: only users with a grant.")
    ],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Choose who can read the system tables, which contain the texts of all queries."""
    from clickhouse_byoc.cli.connection import warehouses_of

    warehouses_of(stack, namespace).set_system_tables(name, readers)
    print_line(f"System tables of {name}: {readers}.")
    say("New replicas with this setting replace the existing ones: `byoc service list`.")
