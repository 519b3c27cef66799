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
    LogsArgsDict,
    PlatformArgsDict,
    TailscaleArgsDict,
    WarehouseArgsDict,
)


class AccessArgsDict(TypedDict, total=False):
    operator_account: str | None
    operator_principal: str
    reading_principal: str | None
    external_id: str | None
    granted: Literal["all", "operate", "none"]
    role_name: str
    session_hours: int
    network_write: bool
    iam_write: bool
    key_write: bool
    peering: bool
    hub: bool
    private_link: bool
    backup_replica_region: str | None
    data_removal: bool
    role_arn: str | None
    profile: str | None
    deployment_roles: Literal["deployment", "onboarding"]
    permissions_boundary: str | None


class EncryptionArgsDict(TypedDict, total=False):
    secrets_key_arn: pulumi.Input[str] | None
    buckets_key_arn: pulumi.Input[str] | None
    volumes_key_arn: pulumi.Input[str] | None
    logs_key_arn: pulumi.Input[str] | None
    tde: bool
    tde_key_arn: pulumi.Input[str] | None
    rotation_days: int
    deletion_window_days: int


class OwnVpcArgsDict(TypedDict, total=False):
    id: Required[pulumi.Input[str]]
    private_subnets: Required[Mapping[str, pulumi.Input[str]]]
    public_subnets: Mapping[str, pulumi.Input[str]]


class HubArgsDict(TypedDict, total=False):
    transit_gateway_id: Required[pulumi.Input[str]]
    subnets: Literal["dedicated", "private"]
    accept_share_arn: str | None
    accepter_role_arn: str | None


class NetworkArgsDict(TypedDict, total=False):
    cidr: str | IPv4Network
    vpc: OwnVpcArgsDict | None
    zones: Sequence[str]
    egress: Literal["natPerZone", "singleNat", "hub", "none", "own"]
    hub: HubArgsDict | None
    interface_endpoints: Sequence[
        Literal[
            "autoscaling",
            "ec2",
            "ecr.api",
            "ecr.dkr",
            "eks",
            "eks-auth",
            "elasticloadbalancing",
            "kms",
            "logs",
            "sqs",
            "sts",
        ]
    ]
    flow_logs: Literal["all", "reject", "none"]


class AccepterArgsDict(TypedDict, total=False):
    role_arn: Required[str]
    route_table_ids: Sequence[str]
    security_group_ids: Sequence[str]
    source_security_group_ids: Sequence[str]
    dns_resolution: bool


class PeeringArgsDict(TypedDict, total=False):
    name: Required[str]
    vpc_id: Required[pulumi.Input[str]]
    account: str | None
    region: str | None
    cidrs: Required[Sequence[str | IPv4Network]]
    accepter: AccepterArgsDict | None


class BackupReplicaArgsDict(TypedDict, total=False):
    region: Required[str]
    key_arn: Required[pulumi.Input[str]]
    expiry_days: int | None


class StorageArgsDict(TypedDict, total=False):
    removal: Literal["guarded", "disposable"]
    versioning: bool
    only_from_vpc: bool
    outside_vpc_role_arns: Sequence[pulumi.Input[str]]
    access_logs: bool
    backup_infrequent_days: int | None
    backup_archive_days: int | None
    backup_lock_days: int | None
    backup_replica: BackupReplicaArgsDict | None
    spare_identities: int
    warehouse_buckets: Sequence[str]


class RetentionArgsDict(TypedDict, total=False):
    control_plane_log_days: int
    flow_log_days: int
    metrics_days: int
    backup_days: int | None
    access_log_days: int
    noncurrent_days: int
    incomplete_upload_days: int


class TaintArgsDict(TypedDict, total=False):
    key: Required[str]
    value: str
    effect: Literal["noSchedule", "preferNoSchedule", "noExecute"]


class NodePoolArgsDict(TypedDict, total=False):
    name: Required[str]
    purpose: Required[Literal["system", "workload"]]
    instance_types: Required[Sequence[str]]
    min_nodes: int
    desired_nodes: int | None
    max_nodes: int
    max_unavailable_percent: int
    replacement: Literal["surge", "inPlace"]
    volume_gib: int
    zones: Sequence[str] | None
    labels: Mapping[str, str]
    taints: Sequence[TaintArgsDict]


class ClusterArgsDict(TypedDict, total=False):
    version: str
    node_image: str | None
    api_allowed_cidrs: Sequence[pulumi.Input[str] | IPv4Network]
    service_cidr: str | IPv4Network
    admin_role_arns: Sequence[pulumi.Input[str]]
    autoscaling: Literal["none", "cluster-autoscaler"]
    addon_versions: Mapping[str, str]
    node_pools: Sequence[NodePoolArgsDict]


class PrivateLinkArgsDict(TypedDict, total=False):
    allowed_principals: Required[Sequence[pulumi.Input[str]]]
    acceptance_required: bool
    accepted_endpoints: Sequence[str]
    supported_regions: Sequence[str]
    dns_verified: bool
    load_balancer_arn: str | None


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
    hosted_zone_id: pulumi.Input[str] | None
    load_balancers: Literal["cloudProvider", "awsLoadBalancerController"]
    private_link: PrivateLinkArgsDict | None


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
    usage_bucket: pulumi.Input[str] | None
    state_queue_url: pulumi.Input[str] | None
    state_role_arn: pulumi.Input[str] | None
    usage_role_arn: pulumi.Input[str] | None


class DeploymentArgs(TypedDict, total=False):
    name: str
    region: Required[str]
    account: Required[str]
    access: AccessArgsDict
    encryption: EncryptionArgsDict
    network: NetworkArgsDict
    peering: Sequence[PeeringArgsDict]
    destinations: Sequence[DestinationArgsDict]
    storage: StorageArgsDict
    retention: RetentionArgsDict
    cluster: ClusterArgsDict
    platform: PlatformArgsDict
    endpoints: EndpointsArgsDict
    monitoring: MonitoringArgsDict
    tailscale: TailscaleArgsDict
    tags: Mapping[str, pulumi.Input[str]]
    ignore_tags: Sequence[str]
    warehouses: Sequence[WarehouseArgsDict]
    allow_deletion: Sequence[str]
