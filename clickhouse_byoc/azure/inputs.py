"""Types of the arguments of `Deployment`. docs/configuration.md describes each field.

Generated from infra/config by `python -m tests.package.reference_pages`.
"""

from collections.abc import Mapping, Sequence
from datetime import date
from ipaddress import IPv4Network
from typing import Literal, Required, TypedDict

import pulumi

from clickhouse_byoc.infra.library.inputs import (
    AlertEmailArgsDict,
    DestinationArgsDict,
    LogsArgsDict,
    PlatformArgsDict,
    TailscaleArgsDict,
    WarehouseArgsDict,
)


class TrustArgsDict(TypedDict, total=False):
    issuer: Required[str]
    subject: Required[str]


class ClientIdsArgsDict(TypedDict, total=False):
    provision: Required[str]
    operate: Required[str]
    deprovision: Required[str]
    read: str | None


class AccessArgsDict(TypedDict, total=False):
    operators: Sequence[TrustArgsDict]
    readers: Sequence[TrustArgsDict]
    granted: Literal["all", "operate", "none"]
    existing_deployment: bool
    external_id: str | None
    network_write: bool
    key_write: bool
    data_removal: bool
    subnets: Sequence[str]
    keys: Sequence[str]
    registry: str | None
    dns_zone: str | None
    workspaces: Sequence[str]
    peer_networks: Sequence[str]
    client_ids: ClientIdsArgsDict | None
    phase: Literal["provision", "operate", "read"]
    pipelines: bool
    reader_id: str | None
    admins: Sequence[str]


class EncryptionArgsDict(TypedDict, total=False):
    keys: Literal["keyVault", "platform"]
    buckets_key: pulumi.Input[str] | None
    volumes_key: pulumi.Input[str] | None
    tde: bool
    tde_key: pulumi.Input[str] | None
    rotation_days: int
    deletion_window_days: int
    allowed_cidrs: Sequence[str | IPv4Network]


class OwnNetworkArgsDict(TypedDict, total=False):
    nodes_subnet: Required[pulumi.Input[str]]
    api_subnet: Required[pulumi.Input[str]]
    egress: Literal["natGateway", "routeTable"]


class NetworkArgsDict(TypedDict, total=False):
    cidr: str | IPv4Network
    api_cidr: str | IPv4Network
    pods_cidr: str | IPv4Network
    services_cidr: str | IPv4Network
    vpc: OwnNetworkArgsDict | None
    nat_addresses: int
    nat_sku: Literal["StandardV2", "Standard"] | None


class StorageArgsDict(TypedDict, total=False):
    removal: Literal["guarded", "disposable"]
    soft_delete_days: int
    backup_cool_days: int | None
    allowed_cidrs: Sequence[str | IPv4Network]
    allowed_subnets: Sequence[str]
    spare_identities: int
    warehouse_buckets: Sequence[str]


class RetentionArgsDict(TypedDict, total=False):
    metrics_days: int
    backup_days: int | None


class MaintenanceWindowArgsDict(TypedDict, total=False):
    weekday: Required[Literal["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]]
    start_hour_utc: Required[int]
    hours: int


class MaintenanceExclusionArgsDict(TypedDict, total=False):
    first_day: Required[str | date]
    last_day: Required[str | date]


class TaintArgsDict(TypedDict, total=False):
    key: Required[str]
    value: str
    effect: Literal["noSchedule", "preferNoSchedule", "noExecute"]


class NodePoolArgsDict(TypedDict, total=False):
    name: Required[str]
    purpose: Required[Literal["system", "workload"]]
    vm_size: Required[str]
    min_nodes: int
    max_nodes: int
    max_surge: int
    volume_gib: int
    zones: Sequence[str]
    labels: Mapping[str, str]
    taints: Sequence[TaintArgsDict]


class ClusterArgsDict(TypedDict, total=False):
    version: str
    tier: Literal["free", "standard"]
    automatic_upgrades: bool
    maintenance_window: MaintenanceWindowArgsDict | None
    maintenance_exclusions: Sequence[MaintenanceExclusionArgsDict]
    api_allowed_cidrs: Sequence[pulumi.Input[str] | IPv4Network]
    registry: pulumi.Input[str] | None
    disk_type: Literal["PremiumV2_LRS", "Premium_LRS"]
    node_pools: Sequence[NodePoolArgsDict]


class PrivateLinkArgsDict(TypedDict, total=False):
    allowed_subscriptions: Required[Sequence[str]]
    cidr: Required[str | IPv4Network]
    subnet: str | None


class EndpointsArgsDict(TypedDict, total=False):
    domain: str | None
    tls_secret: str | None
    public_source_ranges: Sequence[str | IPv4Network]
    private: bool
    private_source_ranges: Sequence[str | IPv4Network]
    open_to_internet: bool
    mysql: bool
    certificate_email: pulumi.Input[str] | None
    acme_server: str
    dns_zone: str | None
    private_link: PrivateLinkArgsDict | None


class PeeringArgsDict(TypedDict, total=False):
    name: Required[str]
    network: Required[str]
    cidrs: Required[Sequence[str | IPv4Network]]
    both_sides: bool


class MonitoringArgsDict(TypedDict, total=False):
    enabled: bool
    local_retention_days: int
    volume_gib: int
    memory_gib: int
    replicas: int
    long_term: bool
    full_resolution_days: int | None
    downsampling: bool
    compactor_volume_gib: int | None
    long_term_memory_gib: int
    scrape_tokens: pulumi.Input[str] | None
    grafana: bool
    kube_state_metrics: bool
    alert_webhook: pulumi.Input[str] | None
    operator_webhook: pulumi.Input[str] | None
    alert_email: AlertEmailArgsDict | None
    alert_email_password: pulumi.Input[str] | None
    logs: LogsArgsDict
    usage_bucket: str | None
    state_queue: str | None
    state_client_id: str | None
    usage_client_id: str | None
    operator_tenant: str | None


class DeploymentArgs(TypedDict, total=False):
    name: str
    region: Required[str]
    subscription: Required[str]
    tenant: Required[str]
    global_prefix: str | None
    access: AccessArgsDict
    encryption: EncryptionArgsDict
    network: NetworkArgsDict
    storage: StorageArgsDict
    retention: RetentionArgsDict
    cluster: ClusterArgsDict
    platform: PlatformArgsDict
    endpoints: EndpointsArgsDict
    peering: Sequence[PeeringArgsDict]
    destinations: Sequence[DestinationArgsDict]
    monitoring: MonitoringArgsDict
    tailscale: TailscaleArgsDict
    tags: Mapping[str, pulumi.Input[str]]
    ignore_tags: Sequence[str]
    warehouses: Sequence[WarehouseArgsDict]
    allow_deletion: Sequence[str]
