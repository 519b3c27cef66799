"""`byoc backup restore-table | restore-database`: get data back into the running warehouse."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.backups.restoring import AtOption, WithoutTtlOption
from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.options import (
    TIMEOUT_MINUTES,
    JsonOption,
    NamespaceOption,
    WaitOption,
    WarehouseArgument,
)
from clickhouse_byoc.cli.output import pluralize, print_json, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE

if TYPE_CHECKING:
    from clickhouse_byoc.contract.table_restore import TableRestore
    from clickhouse_byoc.operations.backups.table_restores import Selection, TableRestores

BackupOption = Annotated[
    str | None,
    typer.Option(
        "--backup", metavar="NAME", help="Backup to read. Default: the newest with its rows."
    ),
]
NewNameOption = Annotated[
    str | None, typer.Option("--as", metavar="NAME", help="Restore it under this name.")
]
StallOption = Annotated[
    int,
    typer.Option("--timeout", metavar="MINUTES", help="Maximum wait without progress.", min=1),
]


def restore_table(
    warehouse: WarehouseArgument,
    table: Annotated[str, typer.Argument(metavar="DATABASE.TABLE", help="Table in the backup.")],
    new_name: NewNameOption = None,
    backup: BackupOption = None,
    at: AtOption = None,
    without_ttl: WithoutTtlOption = False,
    rows_only: Annotated[
        bool,
        typer.Option(
            "--rows-only",
            help="Leave out indexes, projections, constraints and TTLs, to get the rows of a table"
            " that cannot be created.",
        ),
    ] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: StallOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Restore one table into the running warehouse.

    No existing table is changed. `byoc backup show` lists the tables of a backup.
    """
    from clickhouse_byoc.operations.backups.table_restores import Selection

    restores = restores_of(stack, namespace)
    selection = Selection(
        table=table, new_name=new_name, without_ttl=without_ttl, rows_only=rows_only
    )
    state = start(restores, warehouse, selection, backup, at)
    print_result(follow(restores, warehouse, state, timeout) if wait else state, as_json=as_json)


def restore_database(
    warehouse: WarehouseArgument,
    database: Annotated[str, typer.Argument(metavar="DATABASE", help="Database in the backup.")],
    new_name: NewNameOption = None,
    backup: BackupOption = None,
    at: AtOption = None,
    without_ttl: WithoutTtlOption = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: StallOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Restore one database into the running warehouse.

    No existing table is changed. Queues, refreshable views and external tables are left out.
    """
    from clickhouse_byoc.operations.backups.table_restores import Selection

    restores = restores_of(stack, namespace)
    selection = Selection(database=database, new_name=new_name, without_ttl=without_ttl)
    state = start(restores, warehouse, selection, backup, at)
    print_result(follow(restores, warehouse, state, timeout) if wait else state, as_json=as_json)


def restore_status(
    warehouse: WarehouseArgument,
    cancel: Annotated[
        bool, typer.Option("--cancel", help="End it, and remove what it has copied.")
    ] = False,
    wait: Annotated[
        bool, typer.Option("--wait", help="Wait for its end, and exit with 1 if it has failed.")
    ] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Show or cancel the restore of a table or a database."""
    restores = restores_of(stack, namespace)
    state = restores.current(warehouse)
    if cancel:
        state = follow(restores, warehouse, restores.cancel(warehouse), TIMEOUT_MINUTES)
    if state is None:
        raise CliError(f"No table or database has been restored into {warehouse}.")
    if wait and not state.ended:
        state = follow(restores, warehouse, state, TIMEOUT_MINUTES)
    print_result(state, as_json=as_json, may_fail=not wait)


def restores_of(stack: str | None, namespace: str) -> TableRestores:
    from clickhouse_byoc.cli.connection import backups_of
    from clickhouse_byoc.operations.backups.table_restores import TableRestores

    return TableRestores(backups=backups_of(stack, namespace))


def start(
    restores: TableRestores,
    warehouse: str,
    selection: Selection,
    name: str | None,
    at: datetime | None,
) -> TableRestore:
    state = restores.start(warehouse, selection, backup=name, at=at)
    backup = restores.backups.get(state.request.backup)
    when = f" of {backup.started_at:%Y-%m-%d %H:%M:%S} UTC" if backup.started_at else ""
    request = state.request
    say(f"Restoring {request.source} as {request.target} from backup {backup.name}{when}.")
    if backup.phase != "Done":
        say(f"That backup is incomplete: {backup.message}.")
    if not name and (newer := restores.describe_newer(warehouse, backup, at)):
        say(newer)
    return state


def follow(
    restores: TableRestores, warehouse: str, state: TableRestore, minutes: int
) -> TableRestore:
    from clickhouse_byoc.cli.waiting import progress_lines
    from clickhouse_byoc.errors import InterruptedWaitError

    try:
        with progress_lines() as progress:
            return restores.wait(warehouse, state.request, timedelta(minutes=minutes), progress)
    except InterruptedWaitError as error:
        remedy = f"It continues in the cluster: `byoc backup restore-status {warehouse}`."
        raise InterruptedWaitError(error.problem, remedy) from None


def print_objects(state: TableRestore) -> None:
    tables, views = state.whole(state.tables), state.whole(state.views)
    rows = f"{state.rows:,} row{'s' * (state.rows != 1)}"
    parts = [f"{pluralize(len(tables), 'table')} with {rows}"] if tables else []
    if views and not state.request.table:
        parts.append(f"{pluralize(len(views), 'other object')} ({', '.join(views)})")
    if tables or views:
        details = f": {' and '.join(parts)}" if parts else ""
        print_line(f"Restored {state.request.target}{details}.")
    for each in state.skipped:
        print_line(f"Not restored: {each}.")
    for missing in state.missing:
        print_line(f"Missing: {missing.name}: {missing.reason}.")
    for each in state.warnings:
        print_line(f"Warning: {each}.")


def print_result(state: TableRestore, *, as_json: bool, may_fail: bool = False) -> None:
    from clickhouse_byoc.contract.table_restore import Step
    from clickhouse_byoc.operations.backups.table_restores import describe_progress

    request = state.request
    outcome = "was only partly restored" if state.restored else "was not restored"
    failure = f"{request.target} {outcome}: {state.message.rstrip('.')}."
    if as_json:
        print_json(state)
    elif state.step is Step.DONE or (state.ended and state.finished[1:]):
        print_objects(state)
        if may_fail and state.step is Step.FAILED:
            print_line(failure)
    elif not state.ended:
        print_line(f"{request.target}: {describe_progress(state)}.")
    elif may_fail:
        print_line(failure)
    if state.step is Step.FAILED and not may_fail:
        raise CliError(failure, "Name it with --as." * ("another name" in state.message))
