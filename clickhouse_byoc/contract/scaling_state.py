"""`status.scaling` of a Service: what autoscaling and the schedule keep between their checks."""

from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.limits import MAX_RULE_NAME_LENGTH, UNIT_GIB
from clickhouse_byoc.contract.schemas.fields import INLINE, SECONDS, Conversion, Field, stored

MIB = 1024**2
GIB_AS_UNITS = Conversion(int, lambda gib: gib // UNIT_GIB, lambda units: units * UNIT_GIB)
MIB_AS_BYTES = Conversion(int, lambda mib: mib * MIB, lambda size: size // MIB or None)


class By(StrEnum):
    """Who requested a size."""

    BOUNDS = "bounds"
    PERSON = "person"
    SCHEDULE = "schedule"
    METRICS = "metrics"


@stored(omit_default=True)
@dataclass(frozen=True, kw_only=True)
class Held:
    """Recent requests, which limit what metrics may change."""

    floor_units: Annotated[
        int, Field("Recently requested size; autoscaling does not go below it.")
    ] = 1
    floor_replicas: Annotated[
        int, Field("Recently requested number of replicas; autoscaling does not go below it.")
    ] = 1
    ceiling_units: Annotated[
        int | None, Field("Recently requested size; autoscaling does not go above it.")
    ] = None
    ceiling_replicas: Annotated[
        int | None, Field("Recently requested number of replicas; autoscaling adds no more.")
    ] = None
    by: Annotated[By | None, Field("Who requested it.", key="askedBy", enum=None, maxLength=64)] = (
        None
    )
    until: Annotated[
        datetime | None,
        Field("Time until which autoscaling respects that request.", key="heldUntil"),
    ] = None
    units_until: Annotated[
        datetime | None, Field("That time for the size, if an earlier request set it.")
    ] = None
    replicas_until: Annotated[
        datetime | None, Field("That time for the replicas, if an earlier request set them.")
    ] = None

    def at(self, now: datetime) -> Held:
        """Returns the requests that still hold."""
        if self.until is None:
            return FREE
        held = self if now < self.until else replace(self, by=None)
        if now >= (self.units_until or self.until):
            held = replace(held, floor_units=1, ceiling_units=None, units_until=None)
        if now >= (self.replicas_until or self.until):
            held = replace(held, floor_replicas=1, ceiling_replicas=None, replicas_until=None)
        return held if held.by or held.units_until or held.replicas_until else FREE

    @property
    def last_until(self) -> datetime | None:
        return max(filter(None, (self.until, self.units_until, self.replicas_until)), default=None)


FREE = Held()


@dataclass(frozen=True, kw_only=True)
class SkippedRule:
    name: Annotated[str, Field("Name of the rule.", maxLength=MAX_RULE_NAME_LENGTH)]
    at: Annotated[datetime, Field("Time at which it was skipped.")]
    lasts: Annotated[
        timedelta,
        Field("Time until its end, or until the next rule.", key="lastsSeconds", convert=SECONDS),
    ]
    takes: Annotated[
        timedelta,
        Field("Estimated time until new replicas serve.", key="changeSeconds", convert=SECONDS),
    ]


@stored(omit_default=True)
@dataclass(frozen=True, kw_only=True)
class Demand:
    """This changes when a period begins or ends, not with every minute."""

    units: Annotated[int, Field("Size of one replica for which this was counted.")] = 0
    replicas: Annotated[int, Field("Number of replicas for which this was counted.")] = 0
    busy_since: Annotated[
        datetime | None, Field("Start of the present period in which it is too small.")
    ] = None
    busy_before: Annotated[
        timedelta, Field("Sum of the earlier periods.", key="busySeconds", convert=SECONDS)
    ] = timedelta(0)
    busy_until: Annotated[datetime | None, Field("End of the last of them.")] = None
    crashes: Annotated[int, Field("Hours of these periods in which it ran out of memory.")] = 0
    crashed_at: Annotated[datetime | None, Field("Time at which the last one was counted.")] = None
    quiet_since: Annotated[
        datetime | None, Field("Time since which a smaller size would have been enough.")
    ] = None


NO_DEMAND = Demand()


@stored(omit_default=True)
@dataclass(frozen=True, kw_only=True)
class Memory:
    seen_units: Annotated[
        int | None, Field("Target memory at the last check.", key="seenGib", convert=GIB_AS_UNITS)
    ] = None
    seen_replicas: Annotated[int | None, Field("Target replicas at the last check.")] = None
    checked_at: Annotated[
        datetime | None, Field("Time up to which the schedule has been processed.")
    ] = None
    schedule: Annotated[str, Field("Identifies the schedule that was processed.", maxLength=64)] = (
        ""
    )
    """With this, a new schedule does not apply retroactively."""
    rule: Annotated[
        str, Field("Schedule rule that started last.", maxLength=MAX_RULE_NAME_LENGTH)
    ] = ""
    rule_began: Annotated[datetime | None, Field("Start time of that rule.")] = None
    rule_ends: Annotated[datetime | None, Field("End time of that rule, if it has one.")] = None
    replicas_before: Annotated[
        int | None, Field("Number of replicas to restore when the rule ends.")
    ] = None
    units_before: Annotated[
        int | None,
        Field("Memory to restore when the rule ends.", key="gibBefore", convert=GIB_AS_UNITS),
    ] = None
    held: Annotated[Held, INLINE] = FREE
    last_horizontal: Annotated[
        datetime | None, Field("Time at which autoscaling last changed the number of replicas.")
    ] = None
    crash_bytes: Annotated[
        int,
        Field(
            "Memory at the worst out-of-memory kill that Kubernetes reported.",
            key="crashMib",
            convert=MIB_AS_BYTES,
        ),
    ] = 0
    crash_at: Annotated[datetime | None, Field("Time of that kill.")] = None
    demand: Annotated[
        Demand,
        Field("For how long the size has been too small or too large, if new replicas are slow."),
    ] = NO_DEMAND
    skipped: Annotated[
        SkippedRule | None,
        Field(
            "The last schedule rule that would have been over before its new replicas served.",
            key="skippedRule",
        ),
    ] = None
