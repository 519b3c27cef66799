"""The faults that a seed stands for."""

from __future__ import annotations

import random
from dataclasses import dataclass
from enum import StrEnum


class Fault(StrEnum):
    SERVER_KILLED = "server-killed"
    POD_EVICTED = "pod-evicted"
    ZONE_LOST = "zone-lost"
    BUCKET_403 = "bucket-403"
    BUCKET_404 = "bucket-404"
    RESIZE = "resize"


class Lag(StrEnum):
    """Which of the other replicas fetch nothing around a fault that hits one replica."""

    ALL = "all"
    ONE = "one"
    NONE = "none"


OF_BUCKET = {Fault.BUCKET_403, Fault.BUCKET_404}
OF_REPLICA = {Fault.SERVER_KILLED, Fault.POD_EVICTED, Fault.ZONE_LOST}


@dataclass(frozen=True, kw_only=True)
class Plan:
    seed: int
    faults: tuple[Fault, ...]
    """They begin in this order, and overlap."""
    lag: Lag

    def __str__(self) -> str:
        lags = self.lag is not Lag.NONE and OF_REPLICA.intersection(self.faults)
        return " + ".join(self.faults) + (f", lag of {self.lag}" if lags else "")


def plan_of(seed: int) -> Plan:
    """Any six seeds in a row have each fault, and any 18 have it with each lag. Half of the seeds
    have a second fault."""
    chance, turn = random.Random(seed), seed // len(Fault)
    faults = [list(Fault)[seed % len(Fault)]]
    if chance.random() < 0.5:
        same = OF_BUCKET if faults[0] in OF_BUCKET else set(faults)
        faults.append(chance.choice([each for each in Fault if each not in same]))
        chance.shuffle(faults)
    if {Fault.ZONE_LOST, Fault.POD_EVICTED} == set(faults):
        faults = [Fault.POD_EVICTED, Fault.ZONE_LOST]  # the disruption budget refuses the reverse
    faults.sort(key=lambda fault: fault is not Fault.RESIZE)
    return Plan(seed=seed, faults=tuple(faults), lag=list(Lag)[(seed + turn + 1) % len(Lag)])
