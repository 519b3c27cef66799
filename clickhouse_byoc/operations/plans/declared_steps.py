"""Completes the steps of declared objects, whose specs Pulumi ignores: decision 0191."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from clickhouse_byoc.contract.declared.record import follow_code, recorded_values
from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.objects import requested_warehouse, service_from
from clickhouse_byoc.contract.outline import warehouse_name_of
from clickhouse_byoc.contract.stored_spec import stored_spec
from clickhouse_byoc.costs.estimates import cost_of_service, size_of
from clickhouse_byoc.costs.prices import HOURS_PER_MONTH, CloudRates, Rates, read_prices
from clickhouse_byoc.infra.state_layers import WAREHOUSES
from clickhouse_byoc.operations.declared import find_objects
from clickhouse_byoc.operations.deployments.deployment import Deployment
from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.facts import find_facts
from clickhouse_byoc.operations.plans.risks.danger import Danger, RiskCategory
from clickhouse_byoc.operations.plans.steps import Step
from clickhouse_byoc.operations.warehouses.copy_costs import list_prices


def complete_steps(
    deployment: Deployment, steps: tuple[Step, ...]
) -> tuple[tuple[Step, ...], list[Danger]]:
    """Returns the steps from the live specs, and their changes of the price."""
    if not any(map(is_declared_update, steps)):
        return steps, []
    cluster = deployment.cluster()
    names = {identify(each.new) for each in steps if is_declared_update(each)}
    objects = find_objects(cluster, NAMESPACE, sorted(names))
    priced = {("Warehouse", warehouse_name_of(e)) for e in objects if e["kind"] == "Service"}
    objects += find_objects(cluster, NAMESPACE, sorted(priced - names))
    steps, rates = (
        tuple(with_live_spec(s, objects) for s in steps),
        list_prices(find_facts(cluster)),
    )
    return steps, list(price_changes(steps, objects, rates, read_prices().fee)) if rates else []


def is_declared_update(step: Step) -> bool:
    is_update = step.resource.layer == WAREHOUSES and step.change is Change.UPDATE
    return is_update and recorded_values(step.new) is not None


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


def identify(document: ReadOnlyDocument) -> tuple[str, str]:
    return document["kind"], document["metadata"]["name"]


def price_changes(
    steps: Sequence[Step], objects: Sequence[Document], rates: CloudRates, fee: Rates
) -> Iterator[Danger]:
    """Takes steps from `with_live_spec`."""
    before = monthly_price(objects, rates, fee)
    for step in steps:
        if step.resource.layer != WAREHOUSES or step.properties != ("spec",):
            continue
        changed = [
            each | {"spec": stored_spec(step.new)} if identify(each) == identify(step.new) else each
            for each in objects
        ]
        after = monthly_price(changed, rates, fee)
        least, most = (round(new - old) for old, new in zip(before, after, strict=True))
        if least or most:
            amount = (
                f"{least:+,}" if least == most else f"{least:+,} at least and {most:+,} at most"
            )
            yield Danger(
                kind=RiskCategory.PRICE,
                resource=step.resource,
                about=step.display_name,
                message=f"changes the monthly price by {amount} USD, at list prices",
            )


def monthly_price(objects: Sequence[Document], rates: CloudRates, fee: Rates) -> list[float]:
    """Returns the lowest and the highest price of all services."""
    warehouses = {e["metadata"]["name"]: e for e in objects if e["kind"] == "Warehouse"}
    services = (each for each in objects if each["kind"] == "Service")
    sizes = (
        size_of(
            service_from(each), requested_warehouse(warehouses.get(warehouse_name_of(each), {}))
        )
        for each in services
    )
    totals = [cost_of_service(size, rates, fee).total for size in sizes]
    return [HOURS_PER_MONTH * sum(each[bound] for each in totals) for bound in (0, 1)]
