"""GKE's limits for exclusions that stop all upgrades.

https://docs.cloud.google.com/kubernetes-engine/docs/concepts/maintenance-windows-and-exclusions
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import TYPE_CHECKING

from clickhouse_byoc.infra.config.gcp.cluster import ExclusionScope, MaintenanceWindowConfig
from clickhouse_byoc.infra.config.section import Finding
from clickhouse_byoc.infra.config.warehouses import Day

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig

MAX_EXCLUSIONS, MAX_DAYS = 3, 90
PERIOD_DAYS, MIN_HOURS, MIN_BLOCK_HOURS = 92, 48, 4
OTHER_SCOPE = "or use the scope noMinorOrNodeUpgrades"
WEEK = ("Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat")
"""The index is a day's ordinal number modulo 7."""


def check_maintenance_limits(config: GcpStackConfig) -> Iterator[Finding]:
    path, window = ("cluster", "maintenanceExclusions"), config.cluster.maintenance_window
    closed = {
        index: range(each.first_day.toordinal(), each.last_day.toordinal() + 1)
        for index, each in enumerate(config.cluster.maintenance_exclusions)
        if each.scope is ExclusionScope.NO_UPGRADES
    }
    for count, (index, days) in enumerate(closed.items(), start=1):
        if count > MAX_EXCLUSIONS:
            wrong = f"is one too many: GKE allows {MAX_EXCLUSIONS} with the scope noUpgrades"
            yield Finding((*path, index, "name"), wrong, f"Remove one, {OTHER_SCOPE}")
            return
        if len(days) > MAX_DAYS:
            wrong = f"makes the exclusion {len(days)} days long"
        elif (
            days
            and (hours := min_maintenance_hours(window, list(closed.values()), days)) < MIN_HOURS
        ):
            wrong = f"leaves {hours} hours for maintenance in {PERIOD_DAYS} days"
        else:
            continue
        yield Finding(
            (*path, index, "lastDay"),
            wrong,
            f"GKE allows {MAX_DAYS} days, and needs {MIN_HOURS} hours. Shorten the exclusion, widen"
            f" the window, {OTHER_SCOPE}",
            also=((*path, index, "firstDay"), ("cluster", "maintenanceWindow")),
        )


def min_maintenance_hours(
    window: MaintenanceWindowConfig | None, closed: Sequence[range], around: range
) -> int:
    """Hours for maintenance in the worst period that includes one of the days `around`."""
    hours = range((around.start - PERIOD_DAYS) * 24, (around.stop + PERIOD_DAYS) * 24)
    usable: list[bool] = []
    for is_open, run in groupby(
        in_window(window, hour) and not any(hour // 24 in days for days in closed) for hour in hours
    ):
        length = len(list(run))
        usable += [is_open and length >= MIN_BLOCK_HOURS] * length
    period = PERIOD_DAYS * 24
    return min(sum(usable[start : start + period]) for start in range(24, len(usable) - period, 24))


def in_window(window: MaintenanceWindowConfig | None, hour: int) -> bool:
    if window is None:
        return True
    day, since_start = divmod(hour - window.start_hour_utc, 24)
    return since_start < window.hours and Day(WEEK[day % 7]) in window.weekdays
