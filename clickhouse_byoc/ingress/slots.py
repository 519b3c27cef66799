"""The proxy's table of the replicas that the controller has chosen for the clients of services."""

import time
from collections import defaultdict
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.ingress import HOLD, MIGRATIONS
from clickhouse_byoc.contract.routing import HOLD_TIMEOUT, Placement, Routing, with_substitutes
from clickhouse_byoc.ingress.directory import Replica
from clickhouse_byoc.ingress.routes import RoutedService

FAILOVER_TIMEOUT = timedelta(seconds=8)
"""The controller gets this long to begin a move away from a replica that no longer serves.
Then only clients that cannot write go elsewhere: others might not find their rows there."""
Hold = tuple[str, datetime | None]
"""A client Service, and the start of its move if there is one."""


@dataclass(kw_only=True)
class SlotTable:
    seconds: Callable[[], float] = time.monotonic
    deadlines_s: dict[Hold, float] = field(default_factory=dict)
    computed_s: float = 0

    @property
    def is_outdated(self) -> bool:
        return any(self.computed_s < each <= self.seconds() for each in self.deadlines_s.values())

    def rows(
        self, services: Iterable[RoutedService], replicas: Iterable[Replica]
    ) -> dict[str, str]:
        """A service without serving replicas has no rows, so its clients reach the activator."""
        serving: dict[str, dict[str, str]] = defaultdict(dict)
        for each in replicas:
            if each.serving:
                serving[each.client_service][each.name.rpartition("-")[2]] = each.address
        earlier, self.deadlines_s, self.computed_s = self.deadlines_s, {}, self.seconds()
        rows = {}
        for service in services:
            name = service.client_service
            if not (addresses := serving[name]):
                continue
            placement = service.placement or Placement(
                routing=Routing.SPREAD, slots=(min(addresses),)
            )
            move, slots = placement.move, slot_addresses(placement, addresses)
            if HOLD in slots:
                hold = (name, move.since if move else None)
                timeout = HOLD_TIMEOUT if move else FAILOVER_TIMEOUT
                self.deadlines_s[hold] = earlier.get(hold, self.computed_s + timeout.seconds)
                if self.deadlines_s[hold] <= self.computed_s:
                    move = None
                    chosen = placement.slots
                    if service.read_only:
                        chosen = with_substitutes(chosen, addresses)
                    slots = slot_addresses(replace(placement, slots=chosen, move=None), addresses)
            rows[f"{name}/{MIGRATIONS}"] = slots[0]
            if {placement.routing, (move or placement).routing} != {Routing.SPREAD}:
                rows[f"{name}/"] = ",".join(slots)
        return rows


def slot_addresses(placement: Placement, serving: dict[str, str]) -> list[str]:
    return [
        HOLD if placement.moves(slot) else serving.get(rid, HOLD)
        for slot, rid in enumerate(placement.slots)
    ] or [HOLD]
