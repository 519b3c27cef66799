"""Which replica gets a client. The controller decides, and every ingress pod follows."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.schemas.fields import PRECISE_TIME, Field, stored

HOLD_TIMEOUT = timedelta(seconds=25)
"""The ingress holds clients for at most this long, in case the controller stops during a move."""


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
            " uses the first.",
            maxItems=100,
        ),
    ] = ()
    move: Annotated[Move | None, Field("The move for which the ingress holds clients.")] = None
    postponed: Annotated[Postponement | None, Field("Why clients have not moved yet.")] = None
    to_disconnect: Annotated[
        tuple[str, ...],
        Field("Replicas that have yet to close their native connections.", maxItems=100),
    ] = ()
    slept_at: Annotated[
        datetime | None, Field("Start of the last sleep, unless clients have moved since.")
    ] = None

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
