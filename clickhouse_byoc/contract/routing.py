"""Which replica gets a client. The controller decides, and every ingress pod follows."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.schemas.fields import PRECISE_TIME, Field, stored

HOLD_TIMEOUT = timedelta(seconds=25)
"""After this long, clients go on with their old replica if it serves: the controller may have
stopped during the move."""


class Routing(StrEnum):
    SPREAD = "spread"
    CLIENT = "client"
    SINGLE = "single"


ROUTING_MEANINGS = {
    Routing.CLIENT: "each client address uses one replica",
    Routing.SINGLE: "all clients use one replica, and the others stand by",
    Routing.SPREAD: "connections are spread over the replicas",
}


def initial_routing(*, read_only: bool) -> Routing:
    """The schema cannot have this default, because it would apply to existing services too."""
    return Routing.SPREAD if read_only else Routing.CLIENT


@dataclass(frozen=True, kw_only=True)
class Move:
    routing: Annotated[Routing, Field("Routing after the move.")]
    slots: Annotated[tuple[str, ...], Field("Slots after the move.", maxItems=100)]
    since: Annotated[datetime, Field("Start of the pause.", convert=PRECISE_TIME)]
    disconnected_at: Annotated[
        datetime | None,
        Field("When the old replicas were told to close connections.", convert=PRECISE_TIME),
    ] = None


@dataclass(frozen=True, kw_only=True)
class Postponement:
    since: Annotated[datetime, Field("Time of the first attempt.")]
    until: Annotated[datetime, Field("Time of the next attempt.")]
    message: Annotated[str, Field("What the move waits for.", cut=1000, maxLength=1024)]


@stored(omit_default=True)
@dataclass(frozen=True, kw_only=True)
class Placement:
    routing: Annotated[Routing, Field("Routing in effect.")]
    slots: Annotated[
        tuple[str, ...],
        Field(
            "IDs of replicas. The hash of a client's address chooses one. The name for migrations"
            " and the address inside the cluster use the first.",
            maxItems=100,
        ),
    ] = ()
    move: Annotated[Move | None, Field("The move for which the ingress holds clients.")] = None
    postponed: Annotated[Postponement | None, Field("Why clients have not moved yet.")] = None
    to_disconnect: Annotated[
        tuple[str, ...],
        Field("Replicas that have yet to close their connections.", maxItems=100),
    ] = ()
    slept_at: Annotated[
        datetime | None, Field("Start of the last sleep, unless clients have moved since.")
    ] = None

    @property
    def moves_cluster_address(self) -> bool:
        """Checks whether the address inside the cluster is about to lead to one other replica."""
        move = self.move
        if move is None or move.routing is Routing.SPREAD:
            return False
        return self.routing is Routing.SPREAD or move.slots[:1] != self.slots[:1]

    def moves(self, slot: int) -> bool:
        """Checks whether any client of this slot is about to get another replica."""
        move = self.move
        return move is not None and (
            (move.routing, len(move.slots)) != (self.routing, len(self.slots))
            or move.slots[slot] != self.slots[slot]
        )


def with_substitutes(slots: Sequence[str], serving: Collection[str]) -> tuple[str, ...]:
    """Replaces the replicas that do not serve. Clients of the others stay where they are."""
    substitute = next((rid for rid in slots if rid in serving), min(serving))
    return tuple(rid if rid in serving else substitute for rid in slots) or (substitute,)
