"""`byoc backup`: create, list, show and delete backups."""

from __future__ import annotations

from datetime import timedelta
from typing import Annotated

import typer

from clickhouse_byoc.cli.backups import restoring as backup_restoring
from clickhouse_byoc.cli.backups import table_restores
from clickhouse_byoc.cli.backups.schedule import schedule
from clickhouse_byoc.cli.backups.trust_policy import trust_policy
from clickhouse_byoc.cli.completion import complete_warehouse
from clickhouse_byoc.cli.deployments.options import YesOption
from clickhouse_byoc.cli.options import JsonOption, NamespaceOption, TimeoutOption, WaitOption
from clickhouse_byoc.cli.output import print_json, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE

BACKUP_TIMEOUT_MINUTES = 120
NameArgument = Annotated[str, typer.Argument(metavar="BACKUP", help="Name of the backup.")]

app = typer.Typer(
    name="backup",
    help="Make backups, and restore a table, a database or a warehouse.",
    no_args_is_help=True,
    add_completion=False,
    rich_markup_mode=None,
)


@app.command()
def create(
    warehouse: Annotated[
        str,
        typer.Argument(
            metavar="WAREHOUSE", autocompletion=complete_warehouse, help="Warehouse to back up."
        ),
    ],
    name: Annotated[
        str | None,
        typer.Option(metavar="NAME", help="Name of the backup. Default: generated from the time."),
    ] = None,
    full: Annotated[
        bool, typer.Option("--full", help="Create a full backup, not an incremental one.")
    ] = False,
    keep: Annotated[
        int | None,
        typer.Option(
            metavar="HOURS",
            help="Retention time, at most that of the bucket. Default: the warehouse's setting.",
            min=1,
        ),
    ] = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = BACKUP_TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Back up a warehouse now."""
    from clickhouse_byoc.cli.backups.tables import print_backups, print_not_included
    from clickhouse_byoc.cli.connection import backups_of
    from clickhouse_byoc.cli.waiting import progress_lines

    backups = backups_of(stack, namespace)
    view = backups.create(warehouse, name, full=full, keep_hours=keep)
    if wait:
        with progress_lines() as progress:
            view = backups.wait(view.name, timedelta(minutes=timeout), progress)
    if as_json:
        print_json(view)
    else:
        print_backups([view])
        print_not_included(view)


@app.command("list")
def list_backups(
    warehouse: Annotated[
        str | None,
        typer.Argument(
            metavar="[WAREHOUSE]",
            autocompletion=complete_warehouse,
            help="Only backups of this warehouse.",
        ),
    ] = None,
    everything: Annotated[
        bool, typer.Option("--all", help="List every scheduled backup. --json always does.")
    ] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """List backups, newest first. Of the older scheduled ones, it shows the last of each day."""
    from clickhouse_byoc.cli.backups.tables import print_backups, select_notable
    from clickhouse_byoc.cli.connection import backups_of

    backups = backups_of(stack, namespace)
    found = backups.all(warehouse)
    if warehouse and not found:
        backups.require_warehouse(warehouse)
    if as_json:
        print_json(found)
    elif found:
        shown = found if everything else select_notable(found)
        print_backups(shown)
        if len(shown) < len(found):
            say(f"--all shows {len(found) - len(shown)} more.")
    else:
        say("No backups" + (f" of {warehouse}" if warehouse else "") + f" in {namespace}.")


@app.command()
def show(
    name: NameArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Show a backup with its tables and their sizes."""
    from clickhouse_byoc.cli.backups.tables import print_backup
    from clickhouse_byoc.cli.connection import backups_of

    view = backups_of(stack, namespace).get(name)
    if as_json:
        print_json(view)
    else:
        print_backup(view)


@app.command()
def delete(
    name: NameArgument,
    keep_files: Annotated[
        bool,
        typer.Option(
            "--keep-files", help="Remove only the record and keep the files in the bucket."
        ),
    ] = False,
    yes: YesOption = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = BACKUP_TIMEOUT_MINUTES,
) -> None:
    """Delete a backup and its files. If other backups depend on it, it is deleted after them."""
    from clickhouse_byoc.cli.confirmation import confirm_by_name, require_terminal
    from clickhouse_byoc.cli.connection import backups_of
    from clickhouse_byoc.cli.waiting import progress_lines

    if not yes:
        require_terminal("byoc backup delete")
    backups = backups_of(stack, namespace)
    view = backups.get(name)
    if not yes:
        fate = " but keeps its files in the bucket." if keep_files else " permanently."
        confirm_by_name(f"This deletes backup {name} of {view.warehouse}{fate}", name)
    backups.delete(name, keep_files=keep_files)
    if wait:
        with progress_lines() as progress:
            backups.wait_until_deleted(name, timedelta(minutes=timeout), progress)
    print_line(f"{name} was deleted." if wait else f"{name} is being deleted.")


app.command()(schedule)
app.command()(backup_restoring.restore)
app.command()(table_restores.restore_table)
app.command()(table_restores.restore_database)
app.command()(table_restores.restore_status)
app.command()(backup_restoring.activate)
app.command()(backup_restoring.admit_clients)
app.command()(backup_restoring.drill)
app.command()(trust_policy)
