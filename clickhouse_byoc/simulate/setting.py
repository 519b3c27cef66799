"""Settings of a simulation: policy, bounds and schedule."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum

from clickhouse_byoc.contract.limits import MAX_REPLICAS
from clickhouse_byoc.scaling.estimates import Estimate
from clickhouse_byoc.scaling.schedule import Entry


class Policy(StrEnum):
    CLASSIC = "classic"
    TARGET_TRACKING = "target_tracking"
    HORIZONTAL = "horizontal"
    FIXED = "fixed"
    """Always the upper bound, as needed without autoscaling."""


@dataclass(frozen=True, kw_only=True)
class Setting:
    """Settings of the services, and how long a change takes."""

    policy: Policy = Policy.CLASSIC
    replicas: int = 3
    """The initial number of replicas. The load is the demand on each of them."""
    min_units: int = 2
    max_units: int = 30
    replica_units: int = 4
    """Size of every replica with horizontal scaling, which does not change it."""
    min_replicas: int = 2
    max_replicas: int = MAX_REPLICAS
    schedule: Sequence[Entry] = ()
    decided_every: timedelta = timedelta(minutes=5)
    resized_after: timedelta = timedelta(minutes=5)
    """Shortest time from a decision until replicas of the new size serve."""
    estimate: Estimate | None = None
    """How long new replicas take, if the size of the data is known."""

    @property
    def new_replicas_take(self) -> timedelta:
        return max(self.resized_after, self.estimate.duration if self.estimate else timedelta(0))

    @property
    def first_units(self) -> int:
        if self.policy is Policy.HORIZONTAL:
            return self.replica_units
        return self.max_units if self.policy is Policy.FIXED else self.min_units

    @property
    def bounds(self) -> tuple[int, int]:
        """Bounds of the replica size; horizontal scaling needs equal ones."""
        if self.policy is Policy.HORIZONTAL:
            return self.replica_units, self.replica_units
        return self.min_units, self.max_units
