"""Creates the warehouses and services in the configuration as custom resources.

They only set the initial state. The controller owns their spec afterwards: later changes in the
stack file are ignored, and changes in the cluster do not count as drift.
"""

from collections.abc import Mapping
from types import MappingProxyType
from typing import Any

import pulumi
import pulumi_kubernetes as kubernetes

from clickhouse_byoc.components.kubernetes.guarded_provider import forbid_replacement
from clickhouse_byoc.contract.names import API_VERSION, NAMESPACE
from clickhouse_byoc.contract.new_warehouse import new_warehouse_spec
from clickhouse_byoc.contract.routing import initial_routing
from clickhouse_byoc.contract.server_config import server_config_section
from clickhouse_byoc.infra.config.server_config import OwnServerConfig, as_requested
from clickhouse_byoc.infra.config.warehouses import Access, ServiceConfig, WarehouseConfig
from clickhouse_byoc.infra.nesting import nested_name

CREATE_TIMEOUT = "20m"
DELETE_TIMEOUT = "20m"
LABELS = {"app.kubernetes.io/part-of": "clickhouse-byoc", "app.kubernetes.io/managed-by": "pulumi"}


def create_warehouses(
    warehouses: tuple[WarehouseConfig, ...],
    after: list[pulumi.Resource],
    opts: pulumi.ResourceOptions,
    places: Mapping[str, Mapping[str, Any]] = MappingProxyType({}),
) -> None:
    """`after` includes the controller, so that it still runs to clean up during a destroy. `places`
    has further fields of the specs of warehouses, by name."""

    def seed(*dependencies: pulumi.Resource) -> pulumi.ResourceOptions:
        own = pulumi.ResourceOptions(depends_on=[*after, *dependencies], ignore_changes=["spec"])
        return pulumi.ResourceOptions.merge(opts, own)

    for warehouse in warehouses:
        name = nested_name(f"warehouse-{warehouse.name}", opts)
        made = create_warehouse(name, warehouse, places.get(warehouse.name, {}), seed())
        for service in warehouse.services:
            name = nested_name(f"service-{service.name}", opts)
            create_service(name, service, warehouse, seed(made))


def create_warehouse(
    name: str, warehouse: WarehouseConfig, place: Mapping[str, Any], opts: pulumi.ResourceOptions
) -> pulumi.CustomResource:
    spec = {**warehouse_spec(warehouse), **place}
    return create_object(
        name, "Warehouse", {"name": warehouse.name}, spec, forbid_replacement(opts)
    )


def create_service(
    name: str, service: ServiceConfig, warehouse: WarehouseConfig, opts: pulumi.ResourceOptions
) -> pulumi.CustomResource:
    metadata = {"name": service.name, "annotations": {"pulumi.com/waitFor": "condition=Settled"}}
    return create_object(name, "Service", metadata, service_spec(service, warehouse), opts)


def create_object(
    name: str,
    kind: str,
    metadata: Mapping[str, Any],
    spec: Mapping[str, Any],
    opts: pulumi.ResourceOptions,
) -> pulumi.CustomResource:
    timeouts = pulumi.CustomTimeouts(create=CREATE_TIMEOUT, delete=DELETE_TIMEOUT)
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
    spec: dict[str, Any] = {
        "storageProfile": warehouse.storage_profile.value,
        "acceptExperimental": warehouse.accept_experimental,
        "disk": warehouse.disk.value,
        "dataRetention": warehouse.data_retention.value,
        "keeper": {
            "replicas": warehouse.keeper.replicas,
            "memoryGib": warehouse.keeper.memory_gib,
            "volumeGib": warehouse.keeper.volume_gib,
        },
        "replicaVolume": {"throughput": warehouse.volume_throughput.value},
        "channel": warehouse.channel.value,
        **server_config_field(warehouse.server_config),
    }
    if warehouse.volume_gib is not None:
        spec["replicaVolume"]["sizeGib"] = warehouse.volume_gib
    if not warehouse.packed_parts:
        spec["packedParts"] = False
    if warehouse.tde:
        spec["encryption"] = {}
    if warehouse.seeding is not None:
        spec["seeding"] = warehouse.seeding
    if warehouse.garbage is not None:
        spec["garbage"] = warehouse.garbage.value
    if warehouse.version:
        spec["version"] = warehouse.version
    window = warehouse.maintenance_window
    if window is not None:
        spec["maintenanceWindow"] = {
            "weekday": window.weekday.value,
            "startHourUtc": window.start_hour_utc,
        }
    return new_warehouse_spec(spec)


def service_spec(service: ServiceConfig, warehouse: WarehouseConfig) -> dict[str, Any]:
    tls, zone_safe = service.tls, service.zone_safe_inserts
    routing = service.routing or initial_routing(read_only=service.access is Access.READ_ONLY)
    return {
        "warehouse": warehouse.name,
        "role": service.role.value,
        "access": service.access.value,
        "routing": routing.value,
        "replicas": service.replicas,
        "memory": {
            "minGib": service.memory_gib,
            "maxGib": service.max_memory_gib or service.memory_gib,
        },
        "scaling": {"mode": service.scaling.mode.value, "policy": service.scaling.policy.value},
        "idle": {
            "enabled": service.idle.enabled,
            "timeoutMinutes": service.idle.timeout_minutes,
        },
        "allowlist": [{"cidr": str(cidr)} for cidr in service.allowed_cidrs],
        **({"tls": {"secret": tls.secret, "hosts": list(tls.hosts)}} if tls else {}),
        **server_config_field(service.server_config),
        **({"mysql": True} if service.mysql else {}),
        **({} if zone_safe is None else {"zoneSafeInserts": zone_safe}),
        **({"ownMerges": True} if service.own_merges else {}),
    }


def server_config_field(own: OwnServerConfig | None) -> dict[str, Any]:
    section = server_config_section(as_requested(own))
    return {"serverConfig": section} if section else {}
