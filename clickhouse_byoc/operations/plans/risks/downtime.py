"""Finds planned steps that cause downtime or restarts."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.plans.clouds import CLOUDS, merge_tables
from clickhouse_byoc.operations.plans.risks.tables import (
    Interruption,
    changes,
    falls,
)
from clickhouse_byoc.operations.plans.steps import Step
from clickhouse_byoc.policies.shapes import at, kind_of

OWN = "kubernetes:byoc.clickhouse.dev"
STOPS: Mapping[str, str] = {
    **merge_tables(cloud.stops for cloud in CLOUDS),
    "kubernetes:apps:Deployment": "its pods stop",
    "kubernetes:apps:StatefulSet": "its pods stop",
    "kubernetes:apps:DaemonSet": "its pods stop",
    "kubernetes:core:Service": "its address changes, and connections break",
    "kubernetes:core:ServiceAccount": "its pods temporarily have no identity",
    "kubernetes:networking.k8s.io:Ingress": "clients cannot connect through it",
    f"{OWN}:Service": "it cannot be queried",
    f"{OWN}:Warehouse": "none of its services can be queried",
}


def messages(step: Step) -> Iterator[str]:
    kind = kind_of(step.type)
    if step.is_deleted and kind in STOPS:
        how = "deleted" if step.change is Change.DELETE else "replaced"
        because = ", ".join(f"`{cause}`" for cause in step.causes)
        yield f"is {how}{f' because of {because}' if because else ''}: {STOPS[kind]}"
    elif step.old and step.new:
        yield from interruptions(step, kind)


INTERRUPTIONS = (
    *(each for cloud in CLOUDS for each in cloud.interruptions),
    Interruption(
        type="kubernetes:apps:StatefulSet",
        path="spec.template",
        felt=changes,
        says="its pods restart one by one",
    ),
    Interruption(
        type="kubernetes:apps:StatefulSet",
        path="spec.replicas",
        felt=falls,
        says="is scaled down from {old} to {new} pods",
    ),
    Interruption(
        type="kubernetes:apps:Deployment",
        path="spec.replicas",
        felt=falls,
        says="is scaled down from {old} to {new} pods",
    ),
    Interruption(
        type=f"{OWN}:Service",
        path="spec.desired",
        felt=lambda old, new: old != new and new == "Stopped",
        says="is stopped and cannot be queried",
    ),
    Interruption(
        type=f"{OWN}:Service",
        path="spec.replicas",
        felt=falls,
        says="is scaled down from {old} to {new} replicas without interruption",
    ),
    *(
        Interruption(
            type=f"{OWN}:Service",
            path=f"spec.{path}",
            felt=falls,
            says=f"gets smaller: {what} falls from {{old}} to {{new}}",
        )
        for path, what in {
            "memory.minGib": "a replica's memory in GiB",
            "memory.maxGib": "its maximum in GiB",
            "scaling.horizontal.maxReplicas": "the maximum of replicas",
        }.items()
    ),
    Interruption(
        type=f"{OWN}:Warehouse",
        path="spec.keeper.replicas",
        felt=changes,
        says="Keeper is scaled from {old} to {new} members, one at a time, without interruption",
    ),
    Interruption(
        type=f"{OWN}:Warehouse",
        path="spec.version",
        felt=changes,
        says="ClickHouse changes from {old} to {new}: new replicas start before old ones stop",
    ),
)


def interruptions(step: Step, kind: str) -> Iterator[str]:
    for each in INTERRUPTIONS:
        old, new = at(step.old, each.path), at(step.new, each.path)
        if each.type == kind and each.felt(old, new):
            yield each.says.format(old=value_text(old), new=value_text(new))


def value_text(value: Any) -> str:
    return (
        "the default" if value is None else f"{value:g}" if isinstance(value, float) else f"{value}"
    )
