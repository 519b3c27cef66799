"""The size, scaling and sleep of a service as one request, which may leave settings unchanged."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.limits import (
    MAX_MEMORY_GIB,
    MAX_REPLICAS,
    MIN_IDLE_MINUTES,
    MIN_MEMORY_GIB,
    MIN_PRIMARY_REPLICAS,
    UNIT_GIB,
)
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.contract.scaling import Mode
from clickhouse_byoc.contract.scaling_state import Memory
from clickhouse_byoc.contract.service_spec import Size
from clickhouse_byoc.contract.service_status import service_status_of
from clickhouse_byoc.errors import InvalidRequestError

Range = tuple[int, int]


@dataclass(frozen=True, kw_only=True)
class Scaling:
    """A scaling request. None leaves a setting unchanged. Memory is per replica, in GiB."""

    min_gib: int | None = None
    max_gib: int | None = None
    replicas: int | None = None
    """A fixed number of replicas, which cannot be combined with a range."""
    min_replicas: int | None = None
    max_replicas: int | None = None
    horizontal: bool | None = None
    """Scale the number of replicas instead of their memory."""
    sleeps: bool | None = None
    idle_minutes: int | None = None
    present_gib: int | None = None
    """The size from now on, within the bounds. Equal bounds follow it."""
    present_replicas: int | None = None
    """Like `present_gib`, for the number of replicas."""
    mode: str | None = None
    keeps_mode: bool = False
    """Keeps the autoscaling mode. Otherwise a request for a range turns autoscaling on."""
    policy: str | None = None
    schedule: Sequence[Document] | None = None

    def __post_init__(self) -> None:
        if found := list(problems(self)):
            raise InvalidRequestError(" ".join(found))

    @property
    def range(self) -> Range | None:
        if self.min_replicas is None or self.max_replicas is None:
            return None
        return self.min_replicas, self.max_replicas

    @property
    def fixed_replicas(self) -> int | None:
        """Two equal bounds are a fixed number."""
        if self.range and self.range[0] == self.range[1]:
            return self.range[0]
        return self.replicas


def problems(asked: Scaling) -> Iterator[str]:
    for gib in dict.fromkeys(filter(None, (asked.min_gib, asked.max_gib, asked.present_gib))):
        if not MIN_MEMORY_GIB <= gib <= MAX_MEMORY_GIB or gib % UNIT_GIB:
            yield (
                f"A replica cannot have {gib} GiB: use {MIN_MEMORY_GIB} to {MAX_MEMORY_GIB} in"
                f" steps of {UNIT_GIB}."
            )
    if asked.min_gib and asked.max_gib and asked.min_gib > asked.max_gib:
        yield "The minimum memory exceeds the maximum."
    numbers = (asked.replicas, asked.present_replicas, asked.min_replicas, asked.max_replicas)
    for number in dict.fromkeys(numbers):
        if number is not None and not 1 <= number <= MAX_REPLICAS:
            yield f"A service cannot have {number} replicas: use 1 to {MAX_REPLICAS}."
    if (asked.min_replicas is None) != (asked.max_replicas is None):
        yield "Give the minimum and the maximum number of replicas together."
    if asked.replicas is not None and asked.range:
        yield "Give a fixed number of replicas or a range, not both."
    if asked.range and asked.range[0] > asked.range[1]:
        yield "The minimum number of replicas exceeds the maximum."
    if asked.idle_minutes is not None and asked.idle_minutes < MIN_IDLE_MINUTES:
        yield f"A service sleeps after {MIN_IDLE_MINUTES} minutes or more."


def scaling_patch(document: ReadOnlyDocument, asked: Scaling) -> Document:
    """A merge patch for a Service. Raises InvalidRequestError."""
    service = service_from(document)
    if service.schedule and asked.schedule is not None and not asked.schedule:
        service = service_before_rule(service, service_status_of(document).scaling)
    return {"spec": scaling_change(service, asked)}


def scaling_change(service: Service, asked: Scaling) -> Document:
    """The fields of the spec to change."""
    memory, band = memory_after(service, asked), range_after(service, asked)
    memory_varies = memory["minGib"] != memory["maxGib"]
    if band and memory_varies:
        raise InvalidRequestError(
            "Horizontal autoscaling needs a fixed size of the replicas.",
            "Set the minimum and the maximum memory to the same value.",
        )
    mode = asked.mode
    asks_range = (memory_varies and (asked.min_gib or asked.max_gib)) or (
        band and (asked.horizontal or asked.range or asked.replicas)
    )
    if asks_range and service.autoscaling.mode is Mode.OFF and not (mode or asked.keeps_mode):
        mode = "apply"
    horizontal = {"minReplicas": band[0], "maxReplicas": band[1]} if band else None
    return without_none(schedule=None if asked.schedule is None else list(asked.schedule)) | {
        "replicas": replicas_after(service, asked, band),
        "memory": memory,
        "scaling": without_none(mode=mode, policy=asked.policy) | {"horizontal": horizontal},
        "idle": without_none(enabled=asked.sleeps, timeoutMinutes=asked.idle_minutes),
    }


def service_before_rule(service: Service, kept: Memory) -> Service:
    """Restores the replicas and memory from before the schedule's active rule, within limits."""
    if kept.rule_ends and (replicas := kept.replicas_before):
        service = replace(service, replicas=max(replicas, min_replicas(service)))
    if kept.rule_ends and (units := kept.units_before):
        size = Size(units=clamp(units, service.smallest.units, service.largest.units))
        service = replace(service, size=size, asked_size=size)
    return service


def memory_after(service: Service, asked: Scaling) -> Document:
    """A bound that was not given moves if the other one passes it."""
    low, high = service.smallest.memory_gib, service.largest.memory_gib
    before = (service.asked_size or service.smallest).memory_gib
    if not (asked.min_gib or asked.max_gib or asked.present_gib):
        return without_none(minGib=low, maxGib=high, gib=before if service.asked_size else None)
    if asked.present_gib and low == high:
        low = high = asked.present_gib
    low = asked.min_gib or min(low, asked.max_gib or low)
    high = asked.max_gib or max(high, low)
    gib = asked.present_gib or clamp(before, low, high)
    if not low <= gib <= high:
        raise InvalidRequestError(
            f"{gib} GiB is outside the memory limits of {low} to {high} GiB.",
            "Change the minimum or the maximum memory too.",
        )
    return {"minGib": low, "maxGib": high, "gib": gib}


def range_after(service: Service, asked: Scaling) -> Range | None:
    """The bounds of horizontal autoscaling; None without it."""
    before = service.autoscaling.horizontal
    if not (before if asked.horizontal is None else asked.horizontal):
        if asked.range and asked.fixed_replicas is None:
            raise InvalidRequestError(
                "A range of replicas needs horizontal autoscaling.",
                "Set autoscalingMode to horizontal, or give a fixed number of replicas.",
            )
        return None
    if asked.range:
        return asked.range
    if before and not asked.replicas and before.min_replicas != before.max_replicas:
        return before.min_replicas, before.max_replicas
    kept = before.min_replicas if before else service.replicas
    number = asked.replicas or asked.present_replicas or kept
    return number, number


def replicas_after(service: Service, asked: Scaling, band: Range | None) -> int:
    number = asked.present_replicas or asked.fixed_replicas or service.replicas
    if band and asked.present_replicas and not band[0] <= number <= band[1]:
        raise InvalidRequestError(
            f"Autoscaling keeps the number of replicas between {band[0]} and {band[1]}, so it"
            f" would undo a change to {number}.",
            "Change that range first, or remove it.",
        )
    number = clamp(number, *band) if band else number
    if number < min_replicas(service):
        raise InvalidRequestError(
            "The number of replicas cannot be 1: a primary needs at least 2, and a service with"
            " several replicas cannot be reduced to one."
        )
    return number


def min_replicas(service: Service) -> int:
    return MIN_PRIMARY_REPLICAS if service.is_primary or service.replicas > 1 else 1


def clamp(value: int, smallest: int, largest: int) -> int:
    return min(max(value, smallest), largest)


def without_none(**fields: object) -> Document:
    return {name: value for name, value in fields.items() if value is not None}
