"""`byoc backup restore | activate | drill`: restore a warehouse, permanently or as a test."""

from __future__ import annotations

import secrets
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from typing import Annotated

import typer

from clickhouse_byoc.cli.amounts import moment
from clickhouse_byoc.cli.completion import complete_warehouse
from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.options import JsonOption, NamespaceOption, TimeoutOption, WaitOption
from clickhouse_byoc.cli.output import print_json, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.errors import OperationError

RESTORE_TIMEOUT_MINUTES = 240
ACTIVATION_TIMEOUT_MINUTES = 30
AtOption = Annotated[
    datetime | None,
    typer.Option(
        metavar="TIME",
        parser=moment,
        help="Use the newest backup started at or before this time. Default time zone: UTC.",
        show_default=False,
    ),
]
WithoutTtlOption = Annotated[
    bool,
    typer.Option("--without-ttl", help="Remove TTLs, to keep rows that have expired since."),
]


def restore(
    into: Annotated[str, typer.Argument(metavar="NEW", help="Name of the new warehouse.")],
    backup: Annotated[
        str | None, typer.Option("--backup", metavar="NAME", help="Backup to restore.")
    ] = None,
    warehouse: Annotated[
        str | None,
        typer.Option(
            "--warehouse",
            metavar="NAME",
            help="Restore the newest complete backup of this warehouse.",
        ),
    ] = None,
    at: AtOption = None,
    tde: Annotated[
        bool,
        typer.Option(
            "--tde",
            help="Encrypt the new warehouse. Default: same as the source.",
        ),
    ] = False,
    allow: Annotated[
        list[str] | None,
        typer.Option(
            metavar="CIDR", help="Network that may connect; repeatable. Default: as in the source."
        ),
    ] = None,
    service: Annotated[
        str | None,
        typer.Option(
            metavar="NAME", help="Name of the primary service. Default: the warehouse's name."
        ),
    ] = None,
    without_ttl: WithoutTtlOption = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = RESTORE_TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Restore a backup into a new warehouse. The original is not changed.

    Queues, refreshable views and tables that write elsewhere stay inactive until
    `byoc backup activate`.
    """
    from clickhouse_byoc.cli.backups.tables import print_restore
    from clickhouse_byoc.cli.connection import backups_of
    from clickhouse_byoc.cli.waiting import progress_lines
    from clickhouse_byoc.operations.backups.backups import Source
    from clickhouse_byoc.operations.services.allowlist import Network, allowlist

    source = Source(backup=backup, warehouse=warehouse, at=at, without_ttl=without_ttl)
    backups = backups_of(stack, namespace)
    allowed = allowlist(Network(source=each) for each in allow) if allow else ()
    view = backups.restore(source, into, service or into, encrypted=tde, allowed=allowed, warn=say)
    if warehouse and (newer := backups.describe_newer(warehouse, at)):
        say(newer)
    if wait:
        with progress_lines() as progress:
            view = backups.wait_for_restore(into, timedelta(minutes=timeout), progress)
            backups.wait_for_service(service or into, timedelta(minutes=timeout))
    if as_json:
        print_json(view)
    else:
        print_restore(view)
        say(f"To add services: `byoc service create NAME --warehouse {into}`.")
    if view.differing:
        raise CliError(describe_differing(len(view.differing)))


def describe_differing(count: int) -> str:
    if count == 1:
        return "1 object is missing or differs from the backup."
    return f"{count} objects are missing or differ from the backup."


def activate(
    warehouse: Annotated[
        str,
        typer.Argument(
            metavar="WAREHOUSE", autocompletion=complete_warehouse, help="The restored warehouse."
        ),
    ],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    timeout: TimeoutOption = ACTIVATION_TIMEOUT_MINUTES,
) -> None:
    """Turn on the queues, refreshable views and external tables of a restored warehouse.

    They use the same topics, buckets and databases as the original, so stop that first.
    """
    from clickhouse_byoc.cli.backups.tables import print_inactive
    from clickhouse_byoc.cli.connection import backups_of
    from clickhouse_byoc.cli.waiting import progress_lines

    backups = backups_of(stack, namespace)
    view = backups.inactive_in(warehouse)
    if not view.inactive_count:
        print_line(f"Nothing is inactive in {warehouse}.")
        return
    print_inactive(view)
    with progress_lines() as progress:
        backups.activate(warehouse, timedelta(minutes=timeout), progress)
    print_line(f"{view.inactive_count} objects of {warehouse} were activated.")


def admit_clients(
    warehouse: Annotated[
        str,
        typer.Argument(
            metavar="WAREHOUSE", autocompletion=complete_warehouse, help="The restored warehouse."
        ),
    ],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Admit clients to a warehouse whose users or row policies could not all be restored.

    A user whose row policy is missing sees all rows, so check them first.
    """
    from clickhouse_byoc.cli.connection import backups_of

    backups_of(stack, namespace).admit_clients(warehouse)
    print_line(f"{warehouse} admits clients in a few seconds.")


def drill(
    warehouse: Annotated[
        str,
        typer.Argument(
            metavar="WAREHOUSE",
            autocompletion=complete_warehouse,
            help="Warehouse whose backup is tested.",
        ),
    ],
    backup: Annotated[
        str | None,
        typer.Option("--backup", metavar="NAME", help="Backup to test. Default: the newest."),
    ] = None,
    keep: Annotated[bool, typer.Option("--keep", help="Keep the restored warehouse.")] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    timeout: TimeoutOption = RESTORE_TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Test a backup: restore it into a temporary warehouse and compare all tables."""
    from clickhouse_byoc.cli.backups.tables import print_restore
    from clickhouse_byoc.cli.connection import backups_of
    from clickhouse_byoc.cli.waiting import progress_lines
    from clickhouse_byoc.contract.restore import RestoreReason
    from clickhouse_byoc.operations.backups.backups import Source
    from clickhouse_byoc.operations.backups.drills import Drills

    backups = backups_of(stack, namespace)
    if backup is None:
        backups.refuse_without_good_one(warehouse)
    name = f"drill-{secrets.token_hex(4)}"
    source = Source(backup=backup, warehouse=None if backup else warehouse)
    backups.drill(source, warehouse, name, warn=say)
    try:
        with progress_lines() as progress:
            view = backups.wait_for_restore(name, timedelta(minutes=timeout), progress)
    finally:
        with suppress(OperationError):  # the copy is deleted in any case
            Drills(backups=backups).record(warehouse, name, datetime.now(UTC))
        if keep:
            say(f"Warehouse {name} was kept. To remove it, delete its service, then the warehouse.")
        else:
            backups.delete_drill(name)
            say(f"The temporary warehouse {name} and its data are being deleted.")
    if as_json:
        print_json(view)
    else:
        print_restore(view)
    if view.differing:
        raise CliError(describe_differing(len(view.differing)))
    if view.reason == RestoreReason.NOT_COMPARED:
        raise CliError("The backup was restored but not verified: it has no table statistics.")
