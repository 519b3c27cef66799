"""Finds by how much the steps of a plan change the monthly price of the services."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.objects import requested_warehouse, service_from
from clickhouse_byoc.contract.outline import warehouse_name_of
from clickhouse_byoc.contract.stored_spec import stored_spec
from clickhouse_byoc.costs.estimates import cost_of_service, size_of
from clickhouse_byoc.costs.prices import HOURS_PER_MONTH, CloudRates, Rates
from clickhouse_byoc.operations.declared import identify
from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.plans.risks.danger import Danger, RiskCategory
from clickhouse_byoc.operations.plans.steps import Step


def price_changes(
    steps: Sequence[Step], objects: Sequence[Document], rates: CloudRates, fee: Rates
) -> Iterator[Danger]:
    """Takes the steps of declared objects from `with_live_spec`, and the live objects."""
    created = (dict(each.new) for each in steps if each.change is Change.CREATE)
    warehouses = [each for each in created if each["kind"] == "Warehouse"]
    by_warehouse: dict[str, dict[tuple[str, str], Document]] = defaultdict(dict)
    for each in (*warehouses, *objects):
        by_warehouse[owner_of(each)][identify(each)] = each
    for step in steps:
        present = by_warehouse[owner_of(step.new or step.old)]
        before = monthly_price(present.values(), rates, fee)
        changed = dict(present)
        if step.new:
            key = identify(step.new)
            changed[key] = {**present.get(key, step.new), "spec": stored_spec(step.new)}
        else:
            changed.pop(identify(step.old), None)
        after = monthly_price(changed.values(), rates, fee)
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


def owner_of(document: ReadOnlyDocument) -> str:
    """Returns the name of the warehouse whose price the object affects. A pipe has none."""
    is_warehouse = document["kind"] == "Warehouse"
    return str(document["metadata"]["name"]) if is_warehouse else warehouse_name_of(document)


def monthly_price(objects: Iterable[Document], rates: CloudRates, fee: Rates) -> list[float]:
    """Returns the lowest and the highest price of all services."""
    objects = list(objects)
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
