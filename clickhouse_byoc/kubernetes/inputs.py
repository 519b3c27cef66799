"""Types of the arguments of `Deployment`. docs/configuration.md describes each field.

Generated from infra/config by `python -m tests.package.reference_pages`.
"""

from collections.abc import Mapping, Sequence
from ipaddress import IPv4Network
from typing import Literal, Required, TypedDict

import pulumi

from clickhouse_byoc.infra.library.inputs import (
    AlertEmailArgsDict,
    DestinationArgsDict,
    PlatformArgsDict,
    TailscaleArgsDict,
    WarehouseArgsDict,
)


class TolerationArgsDict(TypedDict, total=False):
    key: Required[str]
    value: str | None
    effect: Literal["NoSchedule", "PreferNoSchedule", "NoExecute"] | None


class NodesArgsDict(TypedDict, total=False):
    selector: Mapping[str, str]
    tolerations: Sequence[TolerationArgsDict]


class ClusterArgsDict(TypedDict, total=False):
    context: Required[str]
    storage_class: Required[str]
    workload_nodes: NodesArgsDict
    system_nodes: NodesArgsDict
    image_pull_secrets: Sequence[str]
    networks: Sequence[str | IPv4Network]
    api_server_port: int
    dns_cidrs: Sequence[str | IPv4Network]
    pod_cidr: str | IPv4Network | None
    accept_open_keeper: bool
    verify_kubelets: bool


class StorageArgsDict(TypedDict, total=False):
    endpoint: str | None
    region: str
    data_bucket: Required[str]
    backup_bucket: Required[str]
    backup_expiry_days: int | None
    monitoring_bucket: str | None
    keys_secret: str | None
    service_account_annotations: Mapping[str, pulumi.Input[str]]
    ca_file: str | None


class RetentionArgsDict(TypedDict, total=False):
    metrics_days: int


class EndpointsArgsDict(TypedDict, total=False):
    domain: str | None
    tls_secret: str | None
    public_source_ranges: Sequence[str | IPv4Network]
    private: bool
    private_source_ranges: Sequence[str | IPv4Network]
    open_to_internet: bool
    mysql: bool
    cluster_issuer: str | None
    service_type: Literal["LoadBalancer", "NodePort", "ClusterIP"]
    private_annotations: Mapping[str, str]
    public_annotations: Mapping[str, str]


class OwnLogsArgsDict(TypedDict, total=False):
    enabled: bool
    memory_gib: int
    retention_days: int
    scope: Literal["cluster", "deployment"]
    events: bool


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
    logs: OwnLogsArgsDict


class DeploymentArgs(TypedDict, total=False):
    name: str
    trial: bool
    cluster: Required[ClusterArgsDict]
    storage: Required[StorageArgsDict]
    retention: RetentionArgsDict
    platform: PlatformArgsDict
    endpoints: EndpointsArgsDict
    destinations: Sequence[DestinationArgsDict]
    monitoring: MonitoringArgsDict
    tailscale: TailscaleArgsDict
    warehouses: Sequence[WarehouseArgsDict]
    allow_deletion: Sequence[str]
