"""Refuses edits of the keys of warehouses, services and pipes that are fixed at creation."""

from collections.abc import Iterator, Sequence

from clickhouse_byoc.contract.declared.keys import Values
from clickhouse_byoc.contract.declared.record import find_fixed_edits
from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.config.declared import pipe_values, service_values, warehouse_values
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.fixed.deletions import PIPE, SERVICE, WAREHOUSE
from clickhouse_byoc.infra.fixed.refusal import problem
from clickhouse_byoc.infra.fixed.state import Resource, of_type, text_at, values_of

REMEDIES = {
    WAREHOUSE: "restore a backup into a new warehouse",
    SERVICE: "add a service with another name",
    PIPE: "add a pipe with another name, which loads its source from the start",
}


def fixed_key_edits(resources: Sequence[Resource], config: AnyConfig) -> Iterator[Problem]:
    for index, warehouse in enumerate(config.warehouses):
        at = f"warehouses[{index}]"
        yield from edits_of(resources, WAREHOUSE, warehouse.name, warehouse_values(warehouse), at)
        for position, service in enumerate(warehouse.services):
            declared, place = service_values(service, warehouse), f"{at}.services[{position}]"
            yield from edits_of(resources, SERVICE, service.name, declared, place)
            for number, pipe in enumerate(service.pipes):
                declared, inner = pipe_values(pipe, service), f"{place}.pipes[{number}]"
                yield from edits_of(resources, PIPE, pipe.name, declared, inner)


def edits_of(
    resources: Sequence[Resource], type_: str, name: str, declared: Values, place: str
) -> Iterator[Problem]:
    for recorded in map(values_of, of_type(resources, type_)):
        if text_at(recorded, "metadata", "name") == name and "kind" in recorded:
            for each in find_fixed_edits(recorded, declared):
                held = str(each.old).lower() if isinstance(each.old, bool) else each.old
                wrong = f"differs from {name}, where it is fixed at creation"
                undo = "Remove it" if held is None else f"Use {held}"
                right = f"{undo}, or {REMEDIES[type_]}"
                yield problem(f"{place}.{each.key}", each.new, wrong, right)
