"""The keys that a configuration sets for a warehouse, a service or a pipe."""

from functools import partial

from clickhouse_byoc.contract.declared.keys import Values, values_in
from clickhouse_byoc.contract.declared.record import USER_PREFIX
from clickhouse_byoc.contract.declared.specs import as_stored, new_spec
from clickhouse_byoc.infra.config.pipes import PipeConfig
from clickhouse_byoc.infra.config.section import Section
from clickhouse_byoc.infra.config.users import UserConfig
from clickhouse_byoc.infra.config.warehouses import ServiceConfig, WarehouseConfig


def warehouse_values(warehouse: WarehouseConfig, *, with_defaults: bool = False) -> Values:
    values = values_of("Warehouse", warehouse, with_defaults=with_defaults)
    values |= {USER_PREFIX + each.name: user_entry(each) for each in warehouse.users}
    others = {name: value for name, value in values.items() if name != "packedParts"}
    # `packedParts: true` asks for them only where the version and the storage allow them.
    is_impossible = warehouse.packed_parts and "packedParts" not in new_spec("Warehouse", others)
    return others if is_impossible else values


def user_entry(user: UserConfig) -> Values:
    entry = user.model_dump(mode="json", by_alias=True, exclude={"name"})
    entry["databases"] = sorted(set(user.databases or ()))
    return {name: value for name, value in entry.items() if value}


def service_values(
    service: ServiceConfig, warehouse: WarehouseConfig, *, with_defaults: bool = False
) -> Values:
    values = values_of("Service", service, with_defaults=with_defaults)
    return {"warehouse": warehouse.name, **values}


def pipe_values(pipe: PipeConfig, service: ServiceConfig) -> Values:
    return {"service": service.name, **values_of("Pipe", pipe, with_defaults=False)}


def values_of(kind: str, config: Section, *, with_defaults: bool) -> Values:
    """A default of this release is not declared, so another release's default changes nothing."""
    dump = partial(
        config.model_dump, mode="json", by_alias=True, exclude_none=True, exclude={"users"}
    )
    whole, written = values_in(kind, dump()), values_in(kind, dump(exclude_unset=True))
    return as_stored(kind, whole if with_defaults else {name: whole[name] for name in written})
