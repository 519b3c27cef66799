"""`byoc service explain`: why a service has its current size."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.options import JsonOption, NameArgument, NamespaceOption
from clickhouse_byoc.cli.output import (
    age,
    column,
    heading,
    pluralize,
    print_facts,
    print_json,
    print_line,
    print_table,
)
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.documents import UNKNOWN
from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.moments import optional_moment
from clickhouse_byoc.contract.names import NAMESPACE

if TYPE_CHECKING:
    from clickhouse_byoc.contract.documents import Document
    from clickhouse_byoc.contract.model import Service
    from clickhouse_byoc.operations.services.estimates import Duration

TICKS = "▁▂▃▄▅▆▇█"
NOTHING_KNOWN = "·"
MIB_IN_GIB = 1024


@dataclass(frozen=True, kw_only=True)
class Figure:
    """A measured value and the thresholds for resizing."""

    name: str
    measured: str
    grows_above: str
    shrinks_below: str


@dataclass(frozen=True, kw_only=True)
class Explanation:
    service: str
    mode: str
    policy: str
    size: str
    bounds: str
    recommended: str
    reason: str
    message: str
    written_at: datetime | None
    advice: str
    held: str
    figures: tuple[Figure, ...]
    known: str
    hourly_cpu_millicores: tuple[int, ...]
    hourly_memory_mib: tuple[int, ...]
    duration: Duration | None = None
    """Of a change that creates replicas."""
    held_back: str = ""
    skipped_rule: str = ""
    remedy: str = ""


def explain(
    name: NameArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Explain a service's size: the metrics behind it and the thresholds for resizing."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.estimates import duration_of_restart

    services = services_of(stack, namespace)
    found = explanation(services.document(name), duration_of_restart(services, name))
    if as_json:
        print_json(found)
    else:
        print_explanation(found)


def explanation(document: Document, duration: Duration | None = None) -> Explanation:
    from clickhouse_byoc.cli.services import held_back
    from clickhouse_byoc.contract.objects import service_from

    service, status = service_from(document), document.get("status") or {}
    name, scaling = service.name, service.autoscaling
    recommendation = status.get("recommendation")
    if not recommendation:
        raise CliError(
            f"Service {name!r} has no autoscaling result: its scaling.mode is"
            f" {scaling.mode.value!r} and no scheduled rule has run.",
            f"Run `byoc service autoscale {name} --mode recommend`, and wait a minute.",
        )
    figures = recommendation.get("figures") or {}
    units = (service.asked_size or service.smallest).units
    return Explanation(
        service=name,
        mode=recommendation["mode"],
        policy="horizontal" if scaling.horizontal else scaling.policy.value,
        size=f"{pluralize(service.replicas, 'replica')} of {size_text(units)}",
        bounds=bounds_text(service),
        recommended=pluralize(recommendation["replicas"], "replica")
        if recommendation.get("replicas")
        else size_text(recommendation["units"]),
        reason=recommendation["reason"],
        message=recommendation.get("message", ""),
        written_at=optional_moment(recommendation.get("at")),
        advice=size_text(recommendation["advisoryUnits"])
        if recommendation.get("advisoryUnits")
        else "",
        held=held_text(status.get("scaling") or {}),
        figures=tuple(figures_of(service, units, figures)) if figures else (),
        known=known_text(figures),
        hourly_cpu_millicores=tuple(recommendation.get("hourlyCpuMillicores") or ()),
        hourly_memory_mib=tuple(recommendation.get("hourlyMemoryMib") or ()),
        duration=duration,
        held_back=held_back.describe_delay(recommendation),
        skipped_rule=held_back.describe_skipped_rule(status),
        remedy=held_back.describe_remedy(name, status, duration),
    )


def figures_of(service: Service, units: int, figures: Mapping[str, Any]) -> list[Figure]:
    if service.autoscaling.horizontal:
        used = figures.get("utilisationPercent")
        measured = UNKNOWN if used is None else f"{used} %"
        return [
            Figure(
                name="busiest replica", measured=measured, grows_above="80 %", shrinks_below="45 %"
            )
        ]
    return [cpu_figure(service, units, figures), *memory_figures(units, figures)]


def cpu_figure(service: Service, units: int, figures: Mapping[str, Any]) -> Figure:
    from clickhouse_byoc.scaling.sizing import edges

    band = edges(service.autoscaling.policy, units=units, replicas=service.replicas)
    return Figure(
        name="CPU per replica",
        measured=cores(figures["cpuPeakMillicores"]),
        grows_above=cores(band.high_millicores),
        shrinks_below=cores(band.low_millicores),
    )


def memory_figures(units: int, figures: Mapping[str, Any]) -> list[Figure]:
    """Headroom depends on how steady memory use is; this shows the value for steady use."""
    from clickhouse_byoc.scaling.thresholds import OOM_HEADROOM, PER_MILLE, STEADY_HEADROOM

    rows = [
        ("memory per replica", "memoryPeakMib", STEADY_HEADROOM),
        ("memory of queries", "queryPeakMib", STEADY_HEADROOM),
        ("memory at OOM", "outOfMemoryMib", OOM_HEADROOM),
    ]
    size_mib = units * UNIT_GIB * MIB_IN_GIB
    return [
        Figure(
            name=name,
            measured=gib(figures[key]),
            grows_above=gib(size_mib * PER_MILLE // headroom),
            shrinks_below="-",
        )
        for name, key, headroom in rows
        if figures.get(key)
    ]


def print_explanation(shown: Explanation) -> None:
    facts = {
        "service": shown.service,
        "size": f"{shown.size} ({shown.bounds})",
        "scaling": f"{shown.mode}, by {shown.policy}",
        "recommended": shown.recommended,
        "reason": shown.message or shown.reason,
        "held back": shown.held_back,
        "schedule": shown.skipped_rule,
        "duration": shown.duration.message if shown.duration else "",
        "remedy": shown.remedy,
        "long window": f"suggests {shown.advice}" if shown.advice else "",
        "requested": shown.held,
        "data": shown.known,
        "as of": f"{age(shown.written_at)} ago",
    }
    print_facts({name: value for name, value in facts.items() if value})
    if shown.figures:
        heading("Figures")
        print_table(
            [
                column("metric"),
                column("peak", right=True),
                column("grows above", right=True),
                column("shrinks below", right=True),
            ],
            [
                [each.name, each.measured, each.grows_above, each.shrinks_below]
                for each in shown.figures
            ],
        )
    if any(value >= 0 for value in shown.hourly_cpu_millicores):
        heading("Hourly peaks, last 30 hours")
        cpu, memory = shown.hourly_cpu_millicores, shown.hourly_memory_mib
        print_line(f"CPU     {sparkline(cpu)}  up to {cores(max(cpu))}")
        print_line(f"memory  {sparkline(memory)}  up to {gib(max(memory))}")


def sparkline(values: Sequence[int]) -> str:
    """Scaled from zero to the largest value; a dot marks missing data."""
    largest = max([*values, 1])
    return "".join(
        NOTHING_KNOWN if value < 0 else TICKS[value * (len(TICKS) - 1) // largest]
        for value in values
    )


def bounds_text(service: Service) -> str:
    counted = service.autoscaling.horizontal
    if counted:
        return f"{counted.min_replicas} to {counted.max_replicas} replicas"
    return f"{service.smallest.memory_gib} to {service.largest.memory_gib} GiB"


def held_text(memory: Mapping[str, Any]) -> str:
    if not memory.get("askedBy") or not memory.get("heldUntil"):
        return ""
    who = f"the rule {memory['rule']!r}" if memory["askedBy"] == "schedule" else "a user"
    return f"by {who}, kept until {memory['heldUntil']}"


def known_text(figures: Mapping[str, Any]) -> str:
    if not figures:
        return "no load data"
    hours = figures["windowMinutes"] / 60
    return f"{figures['samples']} of {figures['expectedSamples']} minutes in a {hours:g} h window"


def size_text(units: int) -> str:
    return f"{units} CPU, {units * UNIT_GIB} GiB"


def cores(millicores: int) -> str:
    return f"{millicores / 1000:.2f} CPU"


def gib(mib: int) -> str:
    return f"{mib / MIB_IN_GIB:.1f} GiB"
