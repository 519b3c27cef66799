"""The cost of each service and warehouse on one day."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from clickhouse_byoc.costs.prices import Rates
from clickhouse_byoc.telemetry.hourly_usage import HourlyUsage, ServiceName

SECONDS_PER_HOUR = 3600
DIGITS = 6


@dataclass(frozen=True, kw_only=True)
class Cost:
    """`metrics` has the parts by their names in the API, each with the operator's fee."""

    metrics: Mapping[str, float]
    fee: float

    @property
    def total(self) -> float:
        return round(sum(self.metrics.values()), DIGITS)


def costs_of_day(hours: Iterable[HourlyUsage], cloud: Rates, fee: Rates) -> dict[ServiceName, Cost]:
    """The name of the service is empty for the warehouse itself."""
    memory: dict[ServiceName, float] = defaultdict(float)
    data: dict[str, float] = defaultdict(float)
    backups: dict[str, float] = defaultdict(float)
    for hour in hours:
        for names, used in hour.services.items():
            memory[names] += used.memory_gib_seconds / SECONDS_PER_HOUR
        for warehouse, stored in hour.warehouses.items():
            data[warehouse] += stored.data_gib_seconds / SECONDS_PER_HOUR
            backups[warehouse] += stored.backup_gib_seconds / SECONDS_PER_HOUR
    found = {
        names: cost({"computeCHC": (gib_hours, cloud.memory_gib_hour, fee.memory_gib_hour)})
        for names, gib_hours in memory.items()
    }
    for warehouse in {*data, *(names[0] for names in memory)}:
        found[warehouse, ""] = cost(
            {
                "storageCHC": (data[warehouse], cloud.data_gib_hour, fee.data_gib_hour),
                "backupCHC": (backups[warehouse], cloud.backup_gib_hour, fee.backup_gib_hour),
            }
        )
    return found


def cost(parts: Mapping[str, tuple[float, float, float]]) -> Cost:
    """Each part is an amount, the cloud's price and the operator's price."""
    return Cost(
        metrics={
            name: round(amount * (cloud + fee), DIGITS)
            for name, (amount, cloud, fee) in parts.items()
        },
        fee=round(sum(amount * fee for amount, _, fee in parts.values()), DIGITS),
    )
