"""Creates the warehouses, services and pipes of the configuration as custom resources."""

from collections.abc import Mapping
from functools import partial
from types import MappingProxyType
from typing import Any

import pulumi
import pulumi_kubernetes as kubernetes

from clickhouse_byoc.components.kubernetes.guarded_provider import forbid_replacement
from clickhouse_byoc.contract.declared.keys import Values, values_in
from clickhouse_byoc.contract.declared.record import DECLARED, record_text
from clickhouse_byoc.contract.declared.specs import as_stored, new_spec
from clickhouse_byoc.contract.names import API_VERSION, NAMESPACE
from clickhouse_byoc.infra.adoption import adopt_existing
from clickhouse_byoc.infra.config.declared import pipe_values, service_values, warehouse_values
from clickhouse_byoc.infra.config.warehouses import ServiceConfig, WarehouseConfig
from clickhouse_byoc.infra.following import follow_edits
from clickhouse_byoc.infra.nesting import nested_name

CREATE_TIMEOUT = "20m"
DELETE_TIMEOUT = "20m"
UPDATE_TIMEOUT = "60m"
LABELS = {"app.kubernetes.io/part-of": "clickhouse-byoc", "app.kubernetes.io/managed-by": "pulumi"}


def create_warehouses(
    warehouses: tuple[WarehouseConfig, ...],
    after: list[pulumi.Resource],
    opts: pulumi.ResourceOptions,
    places: Mapping[str, Mapping[str, Any]] = MappingProxyType({}),
) -> None:
    """`after` includes the controller, so that it still runs to clean up during a destroy. `places`
    has further fields of the specs of warehouses, by name."""

    def behind(*dependencies: pulumi.Resource) -> pulumi.ResourceOptions:
        own = pulumi.ResourceOptions(depends_on=[*after, *dependencies])
        return pulumi.ResourceOptions.merge(opts, own)

    for warehouse in warehouses:
        name = nested_name(f"warehouse-{warehouse.name}", opts)
        made = create_warehouse(name, warehouse, places.get(warehouse.name, {}), behind())
        for service in warehouse.services:
            name = nested_name(f"service-{service.name}", opts)
            loader = create_service(name, service, warehouse, behind(made))
            for pipe in service.pipes:
                name = nested_name(f"pipe-{pipe.name}", opts)
                spec = new_spec("Pipe", pipe_values(pipe, service))
                create_pipe(name, pipe.name, spec, behind(loader))


def create_warehouse(
    name: str, warehouse: WarehouseConfig, place: Mapping[str, Any], opts: pulumi.ResourceOptions
) -> pulumi.CustomResource:
    own, declared = warehouse_spec(warehouse), warehouse_values(warehouse)
    spec = {**own, **place} | {"backup": {**place.get("backup", {}), **own["backup"]}}
    metadata = {"name": warehouse.name}
    return create_declared(name, "Warehouse", metadata, spec, declared, forbid_replacement(opts))


def create_service(
    name: str, service: ServiceConfig, warehouse: WarehouseConfig, opts: pulumi.ResourceOptions
) -> pulumi.CustomResource:
    metadata = {"name": service.name, "annotations": {"pulumi.com/waitFor": "condition=Settled"}}
    spec, declared = service_spec(service, warehouse), service_values(service, warehouse)
    return create_declared(name, "Service", metadata, spec, declared, opts)


def create_pipe(
    name: str, pipe: str, spec: Mapping[str, Any], opts: pulumi.ResourceOptions
) -> pulumi.CustomResource:
    """`spec` may contain Outputs."""
    values = values_in("Pipe", spec)
    known = as_stored("Pipe", {key: each for key, each in values.items() if is_plain(each)})
    later = None
    if not is_plain(values):
        later = pulumi.Output.from_input(values).apply(partial(as_stored, "Pipe"))
        # The provider only knows of secrets in the first spec, because Pulumi ignores later ones.
        opts = opts.merge(pulumi.ResourceOptions(additional_secret_outputs=["spec", "__inputs"]))
    return create_declared(name, "Pipe", {"name": pipe}, spec, known, opts, with_outputs=later)


def is_plain(value: Any) -> bool:
    if isinstance(value, dict | list):
        return all(map(is_plain, value.values() if isinstance(value, dict) else value))
    return not isinstance(value, pulumi.Output)


def create_declared(
    name: str,
    kind: str,
    metadata: Mapping[str, Any],
    spec: Mapping[str, Any],
    declared: Values,
    opts: pulumi.ResourceOptions,
    *,
    with_outputs: pulumi.Output[Values] | None = None,
) -> pulumi.CustomResource:
    """Creates an object with `spec`. Later updates apply the changes of `declared`, or those of
    `with_outputs` if some keys are not known while the program runs."""
    record = record_text(declared) if with_outputs is None else with_outputs.apply(record_text)
    annotations = {**metadata.get("annotations", {}), DECLARED: record}
    opts = adopt_existing(kind, metadata["name"], declared, opts)
    opts = follow_edits(name, kind, metadata["name"], with_outputs or declared, opts)
    return create_object(name, kind, {**metadata, "annotations": annotations}, spec, opts)


def create_object(
    name: str,
    kind: str,
    metadata: Mapping[str, Any],
    spec: Mapping[str, Any],
    opts: pulumi.ResourceOptions,
) -> pulumi.CustomResource:
    timeouts = pulumi.CustomTimeouts(
        create=CREATE_TIMEOUT, update=UPDATE_TIMEOUT, delete=DELETE_TIMEOUT
    )
    resource: pulumi.CustomResource = kubernetes.apiextensions.CustomResource(
        name,
        api_version=API_VERSION,
        kind=kind,
        metadata={**metadata, "namespace": NAMESPACE, "labels": LABELS},
        spec=dict(spec),
        opts=pulumi.ResourceOptions.merge(opts, pulumi.ResourceOptions(custom_timeouts=timeouts)),
    )
    return resource


def warehouse_spec(warehouse: WarehouseConfig) -> dict[str, Any]:
    return new_spec("Warehouse", warehouse_values(warehouse, with_defaults=True))


def service_spec(service: ServiceConfig, warehouse: WarehouseConfig) -> dict[str, Any]:
    return new_spec("Service", service_values(service, warehouse, with_defaults=True))
