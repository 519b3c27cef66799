"""`byoc warehouse restore-parts` and `acknowledge-loss`: the two ways to end a loss of parts."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING

from clickhouse_byoc.cli.deployments.options import YesOption
from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.options import (
    TIMEOUT_MINUTES,
    NamespaceOption,
    TimeoutOption,
    WarehouseArgument,
)
from clickhouse_byoc.cli.output import print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE

if TYPE_CHECKING:
    from clickhouse_byoc.contract.loss import Loss
    from clickhouse_byoc.operations.warehouses.loss import WarehouseLoss


def restore_parts(
    name: WarehouseArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
) -> None:
    """Bring back the rows of lost parts, once the bucket has their objects again."""
    from clickhouse_byoc.cli.waiting import progress_lines

    operation = loss_of(name, stack, namespace)
    with progress_lines() as progress:
        loss = operation.restore(timedelta(minutes=timeout), progress)
    print_tables(name, loss)
    if loss.restore_notes:
        raise CliError(
            "\n".join(("Some rows are still missing.", *loss.restore_notes)),
            f"`byoc warehouse undo-sweep {name} --missing` restores deleted objects. Otherwise load"
            " the rows again or restore a backup, then run `byoc warehouse acknowledge-loss"
            f" {name}`.",
        )
    if any(table.lost for table in loss.tables):
        say(f"Check the rows. `byoc warehouse acknowledge-loss {name}` then ends the alert.")


def acknowledge_loss(
    name: WarehouseArgument,
    yes: YesOption = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
) -> None:
    """Give up missing parts, so that their tables answer again without those rows."""
    from clickhouse_byoc.cli.confirmation import confirm_by_name, require_terminal
    from clickhouse_byoc.cli.waiting import progress_lines

    operation = loss_of(name, stack, namespace)
    loss = operation.read()
    print_tables(name, loss)
    if not loss.id:
        if loss.open_tables:
            raise CliError(
                "The loss of these parts is already acknowledged.",
                "If they stay, start the services that do not run: they may still have them.",
            )
        return
    if not yes and any(table.lacks_rows for table in loss.tables):
        require_terminal("byoc warehouse acknowledge-loss")
        confirm_by_name(
            "The tables will answer without these rows, and the parts will not return. Their broken"
            " copies and the last complete backup are no longer kept.",
            name,
        )
    with progress_lines() as progress:
        operation.acknowledge(loss, timedelta(minutes=timeout), progress)
    print_line("The loss is acknowledged.")


def print_tables(name: str, loss: Loss) -> None:
    from clickhouse_byoc.warehouses.loss.consequences import describe_table

    for table in loss.open_tables:
        print_line(f"{describe_table(table)}.")
    if not loss.open_tables:
        print_line(f"Warehouse {name} has no lost parts.")


def loss_of(name: str, stack: str | None, namespace: str) -> WarehouseLoss:
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.operations.warehouses.loss import WarehouseLoss

    return WarehouseLoss(warehouses=warehouses_of(stack, namespace), name=name)
