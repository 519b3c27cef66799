"""`byoc warehouse storage`, `garbage` and `undo-sweep`: the objects in the data bucket."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.options import (
    TIMEOUT_MINUTES,
    JsonOption,
    NamespaceOption,
    TimeoutOption,
    WarehouseArgument,
)
from clickhouse_byoc.cli.output import age, pluralize, print_facts, print_json, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.cli.warehouses.loss import restore_parts
from clickhouse_byoc.contract.names import NAMESPACE

if TYPE_CHECKING:
    from clickhouse_byoc.contract.storage import StorageStatus
    from clickhouse_byoc.operations.warehouses.storage import WarehouseStorage


def storage(
    name: WarehouseArgument,
    refresh: Annotated[bool, typer.Option("--refresh", help="Start a pass and wait.")] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Show the size of the data, and the stored, shared, unreferenced and missing objects."""
    from clickhouse_byoc.cli.waiting import progress_lines
    from clickhouse_byoc.operations.warehouses.storage import describe_pass

    operation = storage_of(name, stack, namespace)
    if refresh:
        with progress_lines() as progress:
            operation.refresh(timedelta(minutes=timeout), progress)
    warehouse, status = operation.read()
    choice, state = warehouse.garbage.value, describe_pass(status)
    if as_json:
        found = {"report": status.report, "lastSweep": status.last_sweep}
        print_json({"warehouse": name, "garbage": choice, "pass": state, **found})
        return
    facts = {"warehouse": name, "on garbage": choice, **figures(status), "pass": state}
    print_facts({title: text for title, text in facts.items() if text})
    if status.report is None:
        say(f"There are no figures yet. `byoc warehouse storage {name} --refresh` starts a pass.")
    elif status.report.missing_objects:
        say(f"`byoc warehouse undo-sweep {name} --missing` restores what the bucket still keeps.")


def figures(status: StorageStatus) -> dict[str, str]:
    from clickhouse_byoc.operations.backups.view import format_bytes

    def amount(size_bytes: int, objects: int) -> str:
        return f"{format_bytes(size_bytes)} in {pluralize(objects, 'object')}"

    report, sweep = status.report, status.last_sweep
    if report is None:
        return {}
    examples = "".join(f", such as {key}" for key in report.missing_examples[:1])
    resting = ""
    if report.resting_since is not None:
        since = f"{report.resting_since:%Y-%m-%d %H:%M} UTC"
        resting = f"{format_bytes(report.resting_bytes)}, since {since} or earlier"
    return {
        "data size": format_bytes(report.data_bytes),
        "stored": amount(report.stored_bytes, report.stored_objects),
        "copies": f"{report.copies:.2f}" if report.copies else "",
        "shared": format_bytes(report.shared_bytes),
        "resting": resting,
        "garbage": amount(report.garbage_bytes, report.garbage_objects),
        "missing": pluralize(report.missing_objects, "object") + examples,
        "measured": f"{age(report.measured_at)} ago",
        "not deleting": report.kept_because,
        "last sweep": f"{sweep.name}: {amount(sweep.size_bytes, sweep.objects)}" if sweep else "",
    }


def garbage(
    name: WarehouseArgument,
    choice: Annotated[str, typer.Argument(metavar="WHAT", help="report, delete or ignore.")],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Choose what is done about objects that no replica refers to."""
    storage_of(name, stack, namespace).set_garbage(choice)
    print_line(f"Warehouse {name} now has garbage: {choice}.")
    if choice == "delete":
        say("An object is deleted once two passes, 24 hours apart, have found it unreferenced.")
        say("`byoc warehouse undo-sweep` restores it while the bucket keeps it, by default 7 days.")
    elif choice == "ignore":
        say("This also ends the check for missing objects.")


def undo_sweep(
    name: WarehouseArgument,
    sweep: Annotated[str, typer.Argument(help="Without it, the sweeps are listed.")] = "",
    missing: Annotated[
        bool, typer.Option("--missing", help="Instead, restore the objects that are missing.")
    ] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Restore deleted objects with your own credentials for the bucket, and then lost parts."""
    if sweep and missing:
        raise typer.BadParameter("Name a sweep or use --missing, not both.")
    operation = storage_of(name, stack, namespace)
    if not sweep and not missing:
        names = operation.sweeps()
        for each in names:
            print_line(each)
        say("Name one to undo it." if names else f"Warehouse {name} has no recorded sweeps.")
        return
    result = operation.restore_missing() if missing else operation.undo_sweep(sweep)
    print_line(f"Restored {pluralize(result.restored, 'object')}.")
    if result.lost:
        raise CliError(
            f"The bucket no longer keeps {pluralize(result.lost, 'object')}, such as"
            f" {result.lost_examples[0]}.",
            f"If `byoc warehouse storage {name} --refresh` misses any, restore a backup.",
        )
    if any(table.lost for table in operation.read()[0].loss.tables):
        restore_parts(name, stack, namespace)


def storage_of(name: str, stack: str | None, namespace: str) -> WarehouseStorage:
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.operations.warehouses.storage import WarehouseStorage

    return WarehouseStorage(warehouses=warehouses_of(stack, namespace), name=name)
