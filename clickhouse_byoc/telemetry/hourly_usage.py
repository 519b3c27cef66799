"""Allocated CPU and memory of each service, and stored data of each warehouse, summed per hour."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from typing import Any

from clickhouse_byoc.common.quantity import quantity
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.names import SERVICE_LABEL, WAREHOUSE_LABEL
from clickhouse_byoc.contract.timestamps import format_timestamp, parse_timestamp

SCHEMA = 1
GIB = 1024**3


@dataclass(frozen=True, kw_only=True)
class Allocation:
    """Resources of the running replicas of one service at one point in time."""

    cpu_millicores: int = 0
    memory_bytes: int = 0
    replicas: int = 0

    def plus(self, other: Allocation) -> Allocation:
        return Allocation(
            cpu_millicores=self.cpu_millicores + other.cpu_millicores,
            memory_bytes=self.memory_bytes + other.memory_bytes,
            replicas=self.replicas + other.replicas,
        )


@dataclass(frozen=True, kw_only=True)
class Usage:
    cpu_core_seconds: float = 0.0
    memory_gib_seconds: float = 0.0
    replica_seconds: float = 0.0

    def plus(self, allocation: Allocation, lasting: timedelta) -> Usage:
        seconds = lasting.total_seconds()
        return Usage(
            cpu_core_seconds=self.cpu_core_seconds + allocation.cpu_millicores / 1000 * seconds,
            memory_gib_seconds=self.memory_gib_seconds + allocation.memory_bytes / GIB * seconds,
            replica_seconds=self.replica_seconds + allocation.replicas * seconds,
        )


@dataclass(frozen=True, kw_only=True)
class StoredBytes:
    """What a warehouse has in object storage at one point in time."""

    data: int = 0
    """Size of all copies that the warehouse's replicas hold."""
    backups: int = 0


@dataclass(frozen=True, kw_only=True)
class StorageUsage:
    data_gib_seconds: float = 0.0
    backup_gib_seconds: float = 0.0

    def plus(self, stored: StoredBytes, lasting: timedelta) -> StorageUsage:
        seconds = lasting.total_seconds()
        return StorageUsage(
            data_gib_seconds=self.data_gib_seconds + stored.data / GIB * seconds,
            backup_gib_seconds=self.backup_gib_seconds + stored.backups / GIB * seconds,
        )


ServiceName = tuple[str, str]
"""Warehouse and service."""


@dataclass(frozen=True, kw_only=True)
class HourlyUsage:
    hour: datetime
    covered: timedelta = timedelta(0)
    """Share of the hour that was observed. A gap counts as missing, not as zero."""
    services: Mapping[ServiceName, Usage] = field(default_factory=dict)
    warehouses: Mapping[str, StorageUsage] = field(default_factory=dict)

    def plus(
        self,
        allocations: Mapping[ServiceName, Allocation],
        stored: Mapping[str, StoredBytes],
        lasting: timedelta,
    ) -> HourlyUsage:
        services, warehouses = dict(self.services), dict(self.warehouses)
        for names, allocation in allocations.items():
            services[names] = services.get(names, Usage()).plus(allocation, lasting)
        for name, amount in stored.items():
            warehouses[name] = warehouses.get(name, StorageUsage()).plus(amount, lasting)
        return replace(
            self, covered=self.covered + lasting, services=services, warehouses=warehouses
        )


def allocations(pods: Iterable[ReadOnlyDocument]) -> dict[ServiceName, Allocation]:
    found: dict[ServiceName, Allocation] = {}
    for pod in pods:
        labels = pod["metadata"].get("labels") or {}
        running = (pod.get("status") or {}).get("phase") == "Running"
        if not running or SERVICE_LABEL not in labels:
            continue
        name = (labels[WAREHOUSE_LABEL], labels[SERVICE_LABEL])
        found[name] = found.get(name, Allocation()).plus(allocation_of(pod))
    return found


def allocation_of(pod: ReadOnlyDocument) -> Allocation:
    requests = [
        (container.get("resources") or {}).get("requests") or {}
        for container in pod["spec"]["containers"]
    ]
    return Allocation(
        cpu_millicores=sum(int(quantity(r.get("cpu", "0")) * 1000) for r in requests),
        memory_bytes=sum(int(quantity(r.get("memory", "0"))) for r in requests),
        replicas=1,
    )


def hour_of(moment: datetime) -> datetime:
    return moment.replace(minute=0, second=0, microsecond=0)


def usage_document(usage: HourlyUsage, facts: Mapping[str, str]) -> dict[str, Any]:
    return {
        "schema": SCHEMA,
        "deployment": facts.get("deployment", ""),
        "cloud": facts.get("cloud", ""),
        "region": facts.get("region", ""),
        "account": facts.get("account", ""),
        "hour": format_timestamp(usage.hour),
        "coveredSeconds": int(usage.covered.total_seconds()),
        "services": [
            {
                "warehouse": warehouse,
                "service": service,
                "cpuCoreSeconds": round(amount.cpu_core_seconds, 3),
                "memoryGibSeconds": round(amount.memory_gib_seconds, 3),
                "replicaSeconds": round(amount.replica_seconds, 3),
            }
            for (warehouse, service), amount in sorted(usage.services.items())
        ],
        "warehouses": [
            {
                "warehouse": name,
                "dataGibSeconds": round(stored.data_gib_seconds, 3),
                "backupGibSeconds": round(stored.backup_gib_seconds, 3),
            }
            for name, stored in sorted(usage.warehouses.items())
        ],
    }


def usage_from(document: Mapping[str, Any]) -> HourlyUsage:
    return HourlyUsage(
        hour=parse_timestamp(document["hour"]),
        covered=timedelta(seconds=document["coveredSeconds"]),
        services={
            (row["warehouse"], row["service"]): Usage(
                cpu_core_seconds=row["cpuCoreSeconds"],
                memory_gib_seconds=row["memoryGibSeconds"],
                replica_seconds=row["replicaSeconds"],
            )
            for row in document["services"]
        },
        warehouses={
            row["warehouse"]: StorageUsage(
                data_gib_seconds=row["dataGibSeconds"],
                backup_gib_seconds=row["backupGibSeconds"],
            )
            for row in document.get("warehouses", ())  # earlier releases did not record them
        },
    )
