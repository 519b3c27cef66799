"""Estimates the hourly cost of services and deployments."""

from __future__ import annotations

from dataclasses import dataclass

from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.volume import Throughput, Volume
from clickhouse_byoc.contract.warehouse_spec import KeeperSize
from clickhouse_byoc.costs.prices import HOURS_PER_MONTH, CloudRates, Rates

PLATFORM_MEMORY_GIB = 32
"""Memory of the nodes that run the platform's own programs."""
NEW_VOLUME = Volume(grows=True, throughput=Throughput.AUTO)


@dataclass(frozen=True, kw_only=True)
class Size:
    """The size limits of a service. Equal limits mean a fixed size."""

    min_gib: int
    max_gib: int
    min_replicas: int
    max_replicas: int
    sleeps: bool = False
    volume: Volume = NEW_VOLUME
    keeper: KeeperSize | None = None
    """The size of the warehouse's Keeper, whose cost is attributed to the primary."""

    @property
    def memory_gib(self) -> tuple[int, int]:
        """Minimum and maximum for all replicas together."""
        least = 0 if self.sleeps else self.min_gib * self.min_replicas
        return least, self.max_gib * self.max_replicas


@dataclass(frozen=True, kw_only=True)
class HourlyCost:
    """Minimum and maximum, in USD."""

    cloud: tuple[float, float]
    fee: tuple[float, float]

    @property
    def total(self) -> tuple[float, float]:
        return self.cloud[0] + self.fee[0], self.cloud[1] + self.fee[1]

    def minus(self, other: HourlyCost) -> HourlyCost:
        """The change of the minimum and of the maximum."""
        return HourlyCost(
            cloud=(self.cloud[0] - other.cloud[0], self.cloud[1] - other.cloud[1]),
            fee=(self.fee[0] - other.fee[0], self.fee[1] - other.fee[1]),
        )


def cost_of_service(size: Size, cloud: CloudRates, fee: Rates) -> HourlyCost:
    """Excludes stored data, requests and traffic, which depend on usage.

    Volumes and Keeper cost money even while the service sleeps.
    """
    least, most = size.memory_gib
    keeper = keeper_hour(size.keeper, cloud) if size.keeper else 0

    def cloud_cost(memory_gib: int, replicas: int, replica_gib: int) -> float:
        volume = size.volume.gib_for(replica_gib), size.volume.fast_mib_s_for(replica_gib)
        volumes = replicas * cloud.volume_month(*volume) / HOURS_PER_MONTH
        return memory_gib * cloud.memory_gib_hour + volumes + keeper

    return HourlyCost(
        cloud=(
            cloud_cost(least, size.min_replicas, size.min_gib),
            cloud_cost(most, size.max_replicas, size.max_gib),
        ),
        fee=(least * fee.memory_gib_hour, most * fee.memory_gib_hour),
    )


def keeper_hour(keeper: KeeperSize, cloud: CloudRates) -> float:
    volume = cloud.volume_month(keeper.volume_gib, None) / HOURS_PER_MONTH
    return keeper.replicas * (keeper.memory_gib * cloud.memory_gib_hour + volume)


def cost_of_deployment(zones: int, cloud: CloudRates) -> HourlyCost:
    """Excludes services, traffic, logs and load balancers."""
    hourly = (
        cloud.cluster_hour + zones * cloud.zone_hour + PLATFORM_MEMORY_GIB * cloud.memory_gib_hour
    )
    return HourlyCost(cloud=(hourly, hourly), fee=(0, 0))


def size_of(service: Service, warehouse: Warehouse) -> Size:
    band = service.autoscaling.horizontal
    return Size(
        min_gib=service.smallest.memory_gib,
        max_gib=service.largest.memory_gib,
        min_replicas=band.min_replicas if band else service.replicas,
        max_replicas=band.max_replicas if band else service.replicas,
        sleeps=service.idle.enabled,
        volume=warehouse.volume,
        keeper=warehouse.keeper if service.is_primary else None,
    )
