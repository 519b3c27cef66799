"""Completes the steps of declared objects, whose specs Pulumi ignores: decision 0191."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import compress

from clickhouse_byoc.contract.declared.lines import REAPPLY
from clickhouse_byoc.contract.declared.record import (
    changed_keys,
    edited_keys,
    find_drift,
    follow_code,
    recorded_values,
    values_of,
)
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.outline import warehouse_name_of
from clickhouse_byoc.contract.stored_spec import stored_spec
from clickhouse_byoc.costs.prices import read_prices
from clickhouse_byoc.errors import NoClusterError
from clickhouse_byoc.infra.state_layers import WAREHOUSES
from clickhouse_byoc.operations.declared import find_objects, identify
from clickhouse_byoc.operations.deployments.deployment import Deployment
from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.deployments.state_digest import canonical
from clickhouse_byoc.operations.facts import find_facts
from clickhouse_byoc.operations.plans.price_changes import price_changes
from clickhouse_byoc.operations.plans.risks.danger import Danger, RiskCategory
from clickhouse_byoc.operations.plans.steps import Step
from clickhouse_byoc.operations.warehouses.copy_costs import list_prices


@dataclass(frozen=True, kw_only=True)
class Completed:
    steps: tuple[Step, ...]
    dangers: tuple[Danger, ...] = ()
    """Those that only the live objects show."""
    live: Mapping[str, str] = field(default_factory=dict)
    """Digests of the live values that the update overwrites, by `kind/name/key`."""


def complete_steps(deployment: Deployment, steps: tuple[Step, ...]) -> Completed:
    """Returns the steps from the live specs. An adopted object has only its update."""
    if not any(map(is_declared, steps)):
        return Completed(steps=steps)
    try:
        cluster = deployment.cluster(as_engine=True)
    except NoClusterError:  # the first update creates all objects
        return Completed(steps=steps)
    updates = [each for each in steps if is_declared_update(each)]
    updated = {each.resource.urn for each in updates}
    steps = tuple(
        s for s in steps if s.change is not Change.CREATE or s.resource.urn not in updated
    )
    documents = [each.new or each.old for each in steps if is_declared(each)]
    names = set(map(identify, documents))
    objects = find_objects(cluster, NAMESPACE, sorted(names))
    services = (each for each in (*objects, *documents) if each["kind"] == "Service")
    owners = {("Warehouse", warehouse_name_of(each)) for each in services}
    objects += find_objects(cluster, NAMESPACE, sorted(owners - names))
    dangers: list[Danger] = []
    live: dict[str, str] = {}
    for step, found in ((s, e) for s in updates for e in objects if identify(e) == identify(s.new)):
        dangers += unapplied_keys(step, found)
        live |= digest_values(found, overwritten_keys(step, found))
    whole = tuple(with_live_spec(each, objects) for each in steps)
    if rates := list_prices(find_facts(cluster)):
        priced = list(compress(whole, map(is_declared, steps)))
        dangers += price_changes(priced, objects, rates, read_prices().fee)
    return Completed(steps=whole, dangers=tuple(dangers), live=live)


def is_declared(step: Step) -> bool:
    return step.resource.layer == WAREHOUSES and recorded_values(step.new or step.old) is not None


def is_declared_update(step: Step) -> bool:
    return step.change is Change.UPDATE and is_declared(step)


def with_live_spec(step: Step, objects: Sequence[Document]) -> Step:
    """Returns the step from the live spec to the one that the update will write."""
    if not is_declared_update(step):
        return step
    for live in (each for each in objects if identify(each) == identify(step.new)):
        wanted = follow_code(live, recorded_values(step.new) or {})
        same = {"kind": live["kind"], "metadata": {"name": live["metadata"]["name"]}}
        old, new = (same | {"spec": stored_spec(each)} for each in (live, wanted))
        return replace(
            step, old=old, new=new, properties=("spec",) if old != new else ("metadata",)
        )
    return step


def unapplied_keys(step: Step, live: Document) -> Iterator[Danger]:
    """An object that gets its first record stays as it is, whatever the code says."""
    drift = find_drift(follow_code(live, recorded_values(step.new) or {}))
    if drift and recorded_values(live) is None:
        keys = ", ".join(f"`{each.key}`" for each in drift)
        yield Danger(
            kind=RiskCategory.UNAPPLIED,
            resource=step.resource,
            about=step.display_name,
            message=f"keeps its live values of {keys} until someone runs `{REAPPLY}`",
        )


def overwritten_keys(step: Step, live: Document) -> set[str]:
    declared = recorded_values(step.new) or {}
    changes = changed_keys(live, follow_code(live, declared))
    return {*edited_keys(live, declared), *(each.key for each in changes)}


def digest_values(document: Document, keys: Iterable[str]) -> dict[str, str]:
    values = values_of(document)
    return {
        "/".join((*identify(document), key)): hashlib.sha256(canonical(values.get(key))).hexdigest()
        for key in sorted(keys)
    }


def read_live(deployment: Deployment, planned: Iterable[str]) -> dict[str, str]:
    """Returns the present digests for the keys of `Completed.live`, without deleted objects."""
    keys: dict[tuple[str, str], list[str]] = {}
    for kind, name, key in (each.split("/", 2) for each in planned):
        keys.setdefault((kind, name), []).append(key)
    live: dict[str, str] = {}
    for each in find_objects(deployment.cluster(as_engine=True), NAMESPACE, keys) if keys else ():
        live |= digest_values(each, keys[identify(each)])
    return live
