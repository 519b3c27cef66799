"""`byoc backup schedule`: show or change the schedule and the retention."""

from __future__ import annotations

from typing import Annotated

import typer

from clickhouse_byoc.cli.options import JsonOption, NamespaceOption, WarehouseArgument
from clickhouse_byoc.cli.output import pluralize, print_json, print_line
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.limits import PERIOD_HOURS
from clickhouse_byoc.contract.names import NAMESPACE

PERIODS = ", ".join(map(str, PERIOD_HOURS))


def schedule(
    warehouse: WarehouseArgument,
    every: Annotated[
        int | None, typer.Option(metavar="HOURS", help=f"Time between backups: {PERIODS}.")
    ] = None,
    at: Annotated[
        str | None,
        typer.Option(metavar="HH:00", help="Back up at this hour in UTC, every 24 or 48 hours."),
    ] = None,
    keep_days: Annotated[
        int | None, typer.Option(metavar="DAYS", help="How long new backups are kept.")
    ] = None,
    enabled: Annotated[
        bool | None, typer.Option("--on/--off", help="Turn scheduled backups on or off.")
    ] = None,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Show or change how often a warehouse is backed up, and how long backups are kept."""
    from clickhouse_byoc.cli.connection import backups_of
    from clickhouse_byoc.operations.backups.schedule import change_schedule

    plan = change_schedule(
        backups_of(stack, namespace),
        warehouse,
        period_hours=every,
        start_time=at,
        keep_days=keep_days,
        enabled=enabled,
    )
    hours, days = int(plan.period.total_seconds()) // 3600, plan.retention.days
    start = None if plan.start_hour is None else f"{plan.start_hour:02}:00"
    if as_json:
        times = {"periodHours": hours, "startTime": start, "retentionHours": plan.retention_hours}
        print_json({"warehouse": warehouse, "enabled": plan.enabled, **times})
        return
    when = "every hour" if hours == 1 else f"every {hours} hours" + f" at {start} UTC" * bool(start)
    print_line(
        f"{warehouse} is backed up {when if plan.enabled else 'only on request'}."
        f" New backups are kept for {pluralize(days, 'day')}."
    )
