"""Buckets, volumes, warehouses, services and pipes that a stack file no longer has. They are
deleted only if `byoc:allowDeletion` names them."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby

from clickhouse_byoc.components.kubernetes.names import API_GROUP
from clickhouse_byoc.components.kubernetes.release import VERSION
from clickhouse_byoc.contract.crds import crd_documents
from clickhouse_byoc.contract.names import API_VERSION, LOG_STORE
from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.fixed.refusal import problem
from clickhouse_byoc.infra.fixed.state import (
    DEFINITION,
    Resource,
    name_of,
    of_type,
    text_at,
    values_of,
)
from clickhouse_byoc.infra.log_store import all_warehouses

STATEFUL_SET = "kubernetes:apps/v1:StatefulSet"
WAREHOUSE, SERVICE, PIPE = (
    f"kubernetes:{API_VERSION}:{kind}" for kind in ("Warehouse", "Service", "Pipe")
)
VOLUMES = {
    "monitoring-prometheus": "monitoring",
    "monitoring-alertmanager": "monitoring",
    "monitoring-thanos-store": "long-term-metrics",
    "monitoring-thanos-compactor": "long-term-metrics",
}
"""StatefulSets whose volumes are deleted with them, and their name in `byoc:allowDeletion`."""


@dataclass(frozen=True, kw_only=True)
class Holder:
    """Something in the state that holds data."""

    entry: str
    """Its name in `byoc:allowDeletion`."""
    field: str
    """The setting that removes it."""
    is_kept: bool
    is_guarded: bool = False


def bucket_holder(bucket: Resource, name: str, field: str, *, is_kept: bool) -> Holder:
    is_guarded = not values_of(bucket).get("forceDestroy")
    return Holder(entry=f"bucket/{name}", field=field, is_kept=is_kept, is_guarded=is_guarded)


def cluster_holders(resources: Sequence[Resource], config: AnyConfig) -> Iterator[Holder]:
    monitoring = config.monitoring
    field = "monitoring.longTerm" if monitoring.enabled else "monitoring.enabled"
    for group in {VOLUMES.get(name_of(each)) for each in of_type(resources, STATEFUL_SET)} - {None}:
        is_kept = monitoring.enabled and (group == "monitoring" or monitoring.long_term)
        yield Holder(entry=f"volumes/{group}", field=field, is_kept=is_kept)
    warehouses = {each.name: each for each in all_warehouses(config)}
    for each in of_type(resources, WAREHOUSE):
        name = name_of(each).removeprefix("warehouse-")
        field = "monitoring.logs.enabled" if name == LOG_STORE else "warehouses"
        yield Holder(entry=f"warehouse/{name}", field=field, is_kept=name in warehouses)
    services = {service.name for each in warehouses.values() for service in each.services}
    for each in of_type(resources, SERVICE):
        name = name_of(each).removeprefix("service-")
        field = "monitoring.logs.enabled" if name == LOG_STORE else "warehouses"
        # The entry of a warehouse covers its services.
        if text_at(values_of(each), "spec", "warehouse") in (None, *warehouses):
            yield Holder(entry=f"service/{name}", field=field, is_kept=name in services)
    # A pipe holds its position in the source. A new one would load all rows again.
    pipes = {p.name for each in warehouses.values() for s in each.services for p in s.pipes}
    for name in (name_of(each).removeprefix("pipe-") for each in of_type(resources, PIPE)):
        yield Holder(entry=f"pipe/{name}", field="warehouses", is_kept=name in pipes)


def confirmation_problems(holders: Iterable[Holder], allowed: Sequence[str]) -> Iterator[Problem]:
    """An entry for something that stays is refused too, because it would confirm a later
    accident."""
    ordered = sorted(holders, key=lambda holder: (holder.field, holder.entry))
    for holder in ordered:
        if holder.is_kept and holder.entry in allowed:
            wrong = "names something that the stack file keeps"
            yield problem("allowDeletion", holder.entry, wrong, "Remove this entry")
        elif not holder.is_kept and holder.is_guarded:
            yield problem(
                holder.field,
                "this change",
                f"would delete {holder.entry}, which is guarded",
                "Undo it. To delete the bucket, first apply byoc:storage.removal: disposable, then"
                f" repeat the change and add {holder.entry} to byoc:allowDeletion",
            )
    lost = (h for h in ordered if not (h.is_kept or h.is_guarded or h.entry in allowed))
    for field, group in groupby(lost, key=lambda holder: holder.field):
        entries = ", ".join(holder.entry for holder in group)
        right = f"Undo it, or confirm it with byoc:allowDeletion: [{entries}]"
        yield problem(field, "this change", f"would delete {entries}", right)


def unknown_definitions(resources: Sequence[Resource]) -> Iterator[Problem]:
    """An update deletes a definition that this release lacks, with all objects of its kind."""
    known = {each["metadata"]["name"] for each in crd_documents()}
    for each in of_type(resources, DEFINITION):
        name = text_at(values_of(each), "metadata", "name")
        if name and name.endswith(f".{API_GROUP}") and name not in known:
            yield Problem(
                field="release",
                held=VERSION,
                wrong=f"would delete the CustomResourceDefinition {name} with all its objects",
                right="Install the release that last updated this stack, or a newer one",
            )
