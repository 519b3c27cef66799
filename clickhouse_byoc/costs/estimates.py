"""Estimates the hourly cost of services and deployments."""

from __future__ import annotations

from dataclasses import dataclass

from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.costs.prices import CloudRates, Rates

PLATFORM_MEMORY_GIB = 32
"""Nodes of the platform's own programs."""


@dataclass(frozen=True, kw_only=True)
class Size:
    """Bounds of a service. Equal ones mean a fixed size."""

    min_gib: int
    max_gib: int
    min_replicas: int
    max_replicas: int
    sleeps: bool = False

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


def cost_of_service(size: Size, cloud: Rates, fee: Rates) -> HourlyCost:
    """Without storage, which depends on the data."""
    least, most = size.memory_gib
    return HourlyCost(
        cloud=(least * cloud.memory_gib_hour, most * cloud.memory_gib_hour),
        fee=(least * fee.memory_gib_hour, most * fee.memory_gib_hour),
    )


def cost_of_deployment(zones: int, cloud: CloudRates) -> HourlyCost:
    """Without services. Traffic, logs and load balancers are extra."""
    hourly = (
        cloud.cluster_hour + zones * cloud.zone_hour + PLATFORM_MEMORY_GIB * cloud.memory_gib_hour
    )
    return HourlyCost(cloud=(hourly, hourly), fee=(0, 0))


def size_of(service: Service) -> Size:
    band = service.autoscaling.horizontal
    return Size(
        min_gib=service.smallest.memory_gib,
        max_gib=service.largest.memory_gib,
        min_replicas=band.min_replicas if band else service.replicas,
        max_replicas=band.max_replicas if band else service.replicas,
        sleeps=service.idle.enabled,
    )
