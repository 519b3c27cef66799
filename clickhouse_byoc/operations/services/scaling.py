"""The size, scaling and sleep of a service as one request, which may leave settings unchanged."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.limits import (
    MAX_MEMORY_GIB,
    MAX_REPLICAS,
    MIN_IDLE_MINUTES,
    MIN_MEMORY_GIB,
    MIN_PRIMARY_REPLICAS,
    UNIT_GIB,
)
from clickhouse_byoc.contract.scaling import Autoscaling, Mode
from clickhouse_byoc.errors import InvalidRequestError

Range = tuple[int, int]


@dataclass(frozen=True, kw_only=True)
class Scaling:
    """None leaves a setting unchanged. Memory is that of one replica in GiB."""

    min_gib: int | None = None
    max_gib: int | None = None
    replicas: int | None = None
    """A fixed number. Excludes the range."""
    min_replicas: int | None = None
    max_replicas: int | None = None
    horizontal: bool | None = None
    """Scale the number of replicas instead of their memory."""
    sleeps: bool | None = None
    idle_minutes: int | None = None
    present_gib: int | None = None
    """The size from now on, within the bounds. Equal bounds follow it."""
    present_replicas: int | None = None
    """The same for the number of replicas."""
    mode: str | None = None
    keeps_mode: bool = False
    """Otherwise a request for a range turns autoscaling on, if it is off."""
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


def scaling_patch(service: Mapping[str, Any], asked: Scaling) -> Document:
    """A merge patch for a Service. Raises InvalidRequestError."""
    spec = service["spec"]
    change: Document = {}
    if asked.schedule is not None:
        change["schedule"] = list(asked.schedule)
        if spec.get("schedule") and not asked.schedule:
            spec = spec | sizes_before_rule(service)
    memory, band = memory_after(spec["memory"], asked), range_after(spec, asked)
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
    is_off = (spec.get("scaling") or {}).get("mode", Autoscaling.mode) == Mode.OFF
    if asks_range and is_off and not (mode or asked.keeps_mode):
        mode = "apply"
    horizontal = {"minReplicas": band[0], "maxReplicas": band[1]} if band else None
    change |= {
        "replicas": replicas_after(spec, asked, band),
        "memory": memory,
        "scaling": given(mode=mode, policy=asked.policy) | {"horizontal": horizontal},
        "idle": given(enabled=asked.sleeps, timeoutMinutes=asked.idle_minutes),
    }
    return {"spec": change}


def sizes_before_rule(service: Mapping[str, Any]) -> Document:
    """Replicas and memory from before the active rule of the schedule, as far as they are still
    allowed. Empty if no rule is active."""
    spec, kept = service["spec"], (service.get("status") or {}).get("scaling") or {}
    found: Document = {}
    if kept.get("ruleEnds") and (replicas := kept.get("replicasBefore")):
        found["replicas"] = max(replicas, fewest_replicas(spec))
    if kept.get("ruleEnds") and (gib := kept.get("gibBefore")):
        memory = spec["memory"]
        found["memory"] = memory | {"gib": clamped(gib, memory["minGib"], memory["maxGib"])}
    return found


def memory_after(before: Mapping[str, int], asked: Scaling) -> Document:
    """A bound that was not given moves if the other one passes it."""
    if not (asked.min_gib or asked.max_gib or asked.present_gib):
        return dict(before)
    low, high = before["minGib"], before["maxGib"]
    if asked.present_gib and low == high:
        low = high = asked.present_gib
    low = asked.min_gib or min(low, asked.max_gib or low)
    high = asked.max_gib or max(high, low)
    gib = asked.present_gib or clamped(before.get("gib", before["minGib"]), low, high)
    if not low <= gib <= high:
        raise InvalidRequestError(
            f"{gib} GiB is outside the memory limits of {low} to {high} GiB.",
            "Change the minimum or the maximum memory too.",
        )
    return {"minGib": low, "maxGib": high, "gib": gib}


def range_after(spec: Mapping[str, Any], asked: Scaling) -> Range | None:
    """The bounds of horizontal autoscaling; None without it."""
    before = (spec.get("scaling") or {}).get("horizontal")
    if not (before if asked.horizontal is None else asked.horizontal):
        if asked.range and asked.fixed_replicas is None:
            raise InvalidRequestError(
                "A range of replicas needs horizontal autoscaling.",
                "Set autoscalingMode to horizontal, or give a fixed number of replicas.",
            )
        return None
    if asked.range:
        return asked.range
    if before and not asked.replicas and before["minReplicas"] != before["maxReplicas"]:
        return before["minReplicas"], before["maxReplicas"]
    kept = before["minReplicas"] if before else spec["replicas"]
    number = asked.replicas or asked.present_replicas or kept
    return number, number


def replicas_after(spec: Mapping[str, Any], asked: Scaling, band: Range | None) -> int:
    number: int = asked.present_replicas or asked.fixed_replicas or spec["replicas"]
    if band and asked.present_replicas and not band[0] <= number <= band[1]:
        raise InvalidRequestError(
            f"Autoscaling keeps the number of replicas between {band[0]} and {band[1]}, so it"
            f" would undo a change to {number}.",
            "Change that range first, or remove it.",
        )
    number = clamped(number, *band) if band else number
    if number < fewest_replicas(spec):
        raise InvalidRequestError(
            "The number of replicas cannot be 1: a primary needs at least 2, and a service with"
            " several replicas cannot be reduced to one."
        )
    return number


def fewest_replicas(spec: Mapping[str, Any]) -> int:
    return MIN_PRIMARY_REPLICAS if spec["role"] == "primary" or spec["replicas"] > 1 else 1


def clamped(value: int, smallest: int, largest: int) -> int:
    return min(max(value, smallest), largest)


def given(**fields: object) -> Document:
    return {name: value for name, value in fields.items() if value is not None}
