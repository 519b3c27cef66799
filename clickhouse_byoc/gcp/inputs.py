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


class AccessArgsDict(TypedDict, total=False):
    operators: Sequence[str]
    readers: Sequence[str]
    granted: Literal["all", "operate", "none"]
    external_id: str | None
    network_write: bool
    iam_write: bool
    key_write: bool
    data_removal: bool
    peering: bool
    private_service_connect: bool
    service_account: str | None
    admins: Sequence[pulumi.Input[str]]
    pipelines: bool
    deployment_accounts: Literal["deployment", "onboarding"]
    pod_identity: Literal["serviceAccount", "direct"]


class EncryptionArgsDict(TypedDict, total=False):
    secrets_key: pulumi.Input[str] | None
    buckets_key: pulumi.Input[str] | None
    volumes_key: pulumi.Input[str] | None
    tde: bool
    tde_key: pulumi.Input[str] | None
    key_ring: str | None
    rotation_days: int
    deletion_window_days: int


class OwnNetworkArgsDict(TypedDict, total=False):
    name: Required[pulumi.Input[str]]
    subnetwork: Required[pulumi.Input[str]]
    pods_range: Required[str]
    services_range: Required[str]
    host_project: str | None


class NetworkArgsDict(TypedDict, total=False):
    cidr: str | IPv4Network
    pods_cidr: str | IPv4Network
    services_cidr: str | IPv4Network
    vpc: OwnNetworkArgsDict | None
    zones: Sequence[str]
    nat_addresses: int
    flow_logs: Literal["all", "sampled", "none"]


class StorageArgsDict(TypedDict, total=False):
    removal: Literal["guarded", "disposable"]
    soft_delete_days: int
    backup_nearline_days: int | None
    backup_coldline_days: int | None
    backup_lock_days: int | None
    spare_identities: int
    warehouse_buckets: Sequence[str]


class RetentionArgsDict(TypedDict, total=False):
    metrics_days: int
    backup_days: int | None
    incomplete_upload_days: int


class MaintenanceWindowArgsDict(TypedDict, total=False):
    weekdays: Required[Sequence[Literal["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]]]
    start_hour_utc: Required[int]
    hours: int


class MaintenanceExclusionArgsDict(TypedDict, total=False):
    name: Required[str]
    first_day: Required[str | date]
    last_day: Required[str | date]
    scope: Literal["noUpgrades", "noMinorUpgrades", "noMinorOrNodeUpgrades"]


class TaintArgsDict(TypedDict, total=False):
    key: Required[str]
    value: str
    effect: Literal["noSchedule", "preferNoSchedule", "noExecute"]


class NodePoolArgsDict(TypedDict, total=False):
    name: Required[str]
    purpose: Required[Literal["system", "workload"]]
    machine_type: Required[str]
    min_nodes: int
    max_nodes: int
    max_surge: int
    max_unavailable: int
    volume_gib: int
    zones: Sequence[str] | None
    labels: Mapping[str, str]
    taints: Sequence[TaintArgsDict]


class ClusterArgsDict(TypedDict, total=False):
    version: str | None
    release_channel: Literal["rapid", "regular", "stable", "extended"]
    maintenance_window: MaintenanceWindowArgsDict | None
    maintenance_exclusions: Sequence[MaintenanceExclusionArgsDict]
    max_pods_per_node: int
    api_accepts_kubernetes_tokens: bool
    deletion_protection: bool
    node_pools: Sequence[NodePoolArgsDict]


class PrivateServiceConnectArgsDict(TypedDict, total=False):
    accepted_projects: Required[Sequence[str]]
    connection_limit: int
    cidr: Required[str | IPv4Network]
    subnetwork: str | None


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
    dns_zone: pulumi.Input[str] | None
    private_service_connect: PrivateServiceConnectArgsDict | None


class PeeringArgsDict(TypedDict, total=False):
    name: Required[str]
    network: Required[str]
    project: str | None
    cidrs: Required[Sequence[str | IPv4Network]]
    both_sides: bool
    admit_servers: bool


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
    state_topic: str | None
    state_service_account: str | None
    usage_service_account: str | None


class DeploymentArgs(TypedDict, total=False):
    name: str
    region: Required[str]
    project: Required[str]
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
    labels: Mapping[str, pulumi.Input[str]]
    ignore_labels: Sequence[str]
    warehouses: Sequence[WarehouseArgsDict]
    allow_deletion: Sequence[str]
