"""Types of the arguments of `Deployment`. docs/configuration.md has the default of each field.

Generated from infra/config by `python -m tests.package.reference_pages`.
"""

from collections.abc import Mapping, Sequence
from ipaddress import IPv4Network
from typing import Literal, Required, TypedDict

import pulumi

from clickhouse_byoc.infra.library.inputs import (
    AlertEmailArgsDict,
    BackupArgsDict,
    BackupBucketArgsDict,
    DestinationArgsDict,
    HorizontalArgsDict,
    IdleArgsDict,
    KeeperArgsDict,
    LogsArgsDict,
    MaintenanceWindowArgsDict,
    OwnServerArgsDict,
    PipeArgsDict,
    PlatformArgsDict,
    ScalingArgsDict,
    ScheduleRuleArgsDict,
    ServiceArgsDict,
    ServiceTlsArgsDict,
    TailscaleArgsDict,
    UserArgsDict,
    WarehouseArgsDict,
)
from clickhouse_byoc.infra.library.pipe_inputs import (
    PipeDestinationArgsDict,
    PipeDestinationColumnsArgsDict,
    PipeDestinationTableDefinitionArgsDict,
    PipeDestinationTableDefinitionEngineArgsDict,
    PipeFieldMappingsArgsDict,
    PipeSettingsArgsDict,
    PipeSourceArgsDict,
    PipeSourceBucketArgsDict,
    PipeSourceKafkaArgsDict,
    PipeSourceKafkaSchemaRegistryArgsDict,
    PipeSourcePostgresArgsDict,
    PipeSourcePostgresSettingsArgsDict,
    PipeSourcePostgresTableMappingsArgsDict,
)

__all__ = [
    "AccepterArgsDict",
    "AccessArgsDict",
    "AlertEmailArgsDict",
    "BackupArgsDict",
    "BackupBucketArgsDict",
    "BackupReplicaArgsDict",
    "ClusterArgsDict",
    "DeploymentArgs",
    "DestinationArgsDict",
    "EncryptionArgsDict",
    "EndpointsArgsDict",
    "HorizontalArgsDict",
    "HubArgsDict",
    "IdleArgsDict",
    "KeeperArgsDict",
    "LogsArgsDict",
    "MaintenanceWindowArgsDict",
    "MonitoringArgsDict",
    "NetworkArgsDict",
    "NodePoolArgsDict",
    "OwnServerArgsDict",
    "OwnVpcArgsDict",
    "PeeringArgsDict",
    "PipeArgsDict",
    "PipeDestinationArgsDict",
    "PipeDestinationColumnsArgsDict",
    "PipeDestinationTableDefinitionArgsDict",
    "PipeDestinationTableDefinitionEngineArgsDict",
    "PipeFieldMappingsArgsDict",
    "PipeSettingsArgsDict",
    "PipeSourceArgsDict",
    "PipeSourceBucketArgsDict",
    "PipeSourceKafkaArgsDict",
    "PipeSourceKafkaSchemaRegistryArgsDict",
    "PipeSourcePostgresArgsDict",
    "PipeSourcePostgresSettingsArgsDict",
    "PipeSourcePostgresTableMappingsArgsDict",
    "PlatformArgsDict",
    "PrivateLinkArgsDict",
    "RetentionArgsDict",
    "ScalingArgsDict",
    "ScheduleRuleArgsDict",
    "ServiceArgsDict",
    "ServiceTlsArgsDict",
    "StorageArgsDict",
    "TailscaleArgsDict",
    "TaintArgsDict",
    "UserArgsDict",
    "WarehouseArgsDict",
]


class AccessArgsDict(TypedDict, total=False):
    operator_account: str | None
    """AWS account of the operator who may assume the access role. If not set, nobody outside the
    account has access."""
    operator_principal: str
    """Roles in the operator's account that may assume the access role. Without an operator, it
    narrows who in your own account may, and has no default."""
    reading_principal: str | None
    """Roles in the operator's account that may assume the read-only role, to plan and to detect
    drift. That role exists only if this or pipelines is set."""
    external_id: str | None
    """External ID agreed with the operator, required to assume the access role."""
    granted: Literal["all", "operate", "none"]
    """Phases in which the operator has a role: all; operate, after the deployment is created; none,
    which revokes the operator's access."""
    role_name: str
    """Name of the access role. The roles for provisioning and deprovisioning have the same name
    with the phase appended."""
    session_hours: int
    """Maximum session duration of the access role, in hours."""
    network_write: bool
    """Allow the access role to create and delete networks."""
    iam_write: bool
    """Allow the access role to create the roles of the deployment, within the permissions boundary.
    Otherwise the onboarding stack creates them."""
    key_write: bool
    """Allow the access role to create KMS keys and to schedule their deletion."""
    peering: bool
    """Allow the access role to request VPC peerings."""
    hub: bool
    """Allow the access role to attach the VPC to a transit gateway."""
    private_link: bool
    """Allow the access role to offer the private load balancer to other VPCs."""
    backup_replica_region: str | None
    """Region to which the access role may have backups copied; none if not set."""
    data_removal: bool
    """Allow the role that deletes the deployment to empty disposable buckets. Otherwise their owner
    has to empty them. It can never empty guarded buckets."""
    role_arn: str | None
    """Access role from an onboarding stack, used to apply this deployment. If not set, the caller's
    own permissions are used and this stack creates the access layer."""
    profile: str | None
    """AWS profile that provides the permissions of role_arn, so that the program does not assume
    the role itself. The plan is then the same for the read-only role and the access role. `byoc`
    configures the profile if the AWS configuration has none with this name."""
    deployment_roles: Literal["deployment", "onboarding"]
    """Stack that creates the roles of nodes and pods: deployment or onboarding."""
    permissions_boundary: str | None
    """Permissions boundary that your account requires. Every role gets it in place of ours. Set the
    same one in the onboarding stack."""


class EncryptionArgsDict(TypedDict, total=False):
    secrets_key_arn: pulumi.Input[str] | None
    """Your KMS key for Kubernetes Secrets; created if not set."""
    buckets_key_arn: pulumi.Input[str] | None
    """Your KMS key for buckets; created if not set."""
    volumes_key_arn: pulumi.Input[str] | None
    """Your KMS key for volumes; created if not set."""
    logs_key_arn: pulumi.Input[str] | None
    """Your KMS key for log groups; created if not set."""
    tde: bool
    """Allow servers to encrypt tables with data keys. A separate KMS key protects the data keys,
    through a role that has no other permissions."""
    tde_key_arn: pulumi.Input[str] | None
    """Your KMS key for these data keys; created if not set."""
    rotation_days: int
    """Days between rotations of the created keys."""
    deletion_window_days: int
    """Days during which a deleted key can be restored."""


class OwnVpcArgsDict(TypedDict, total=False):
    id: Required[pulumi.Input[str]]
    """ID of the VPC."""
    private_subnets: Required[Mapping[str, pulumi.Input[str]]]
    """Subnet for nodes and pods in each of network.zones."""
    public_subnets: Mapping[str, pulumi.Input[str]]
    """Subnet for public load balancers in each zone. If empty, there are none."""


class HubArgsDict(TypedDict, total=False):
    transit_gateway_id: Required[pulumi.Input[str]]
    """ID of the transit gateway."""
    subnets: Literal["dedicated", "private"]
    """Subnets of the attachment: dedicated (a /28 in each zone, with its own route table) or
    private (the subnets of nodes and pods)."""
    accept_share_arn: str | None
    """RAM resource share to accept, if another organization shares the transit gateway. Within one
    organization no acceptance is needed."""
    accepter_role_arn: str | None
    """Role in the transit gateway's account that accepts the attachment, assumed with the caller's
    own credentials. If not set, the transit gateway must accept attachments automatically."""


class NetworkArgsDict(TypedDict, total=False):
    cidr: str | IPv4Network
    """Address range of the VPC, /16 to /22. Cannot change after creation."""
    vpc: OwnVpcArgsDict | None
    """Your existing VPC, which is not changed. If not set, the deployment creates a VPC."""
    zones: Sequence[str]
    """Three to six availability zones, by name or by ID (use1-az1 is the same zone in every
    account). Required for a deployment. Add new zones at the end, so that subnets keep their
    addresses."""
    egress: Literal["natPerZone", "singleNat", "hub", "none", "own"]
    """Egress to the internet: natPerZone, singleNat (cheaper, but if its zone fails, the others
    lose access), hub (the transit gateway in network.hub), none, or own (the routes of
    network.vpc)."""
    hub: HubArgsDict | None
    """Transit gateway for all egress, with egress: hub."""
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
    """AWS services that get a private address in every zone. S3 always has an endpoint."""
    flow_logs: Literal["all", "reject", "none"]
    """Connections to log: all, reject or none."""


class AccepterArgsDict(TypedDict, total=False):
    role_arn: Required[str]
    """Role in the peer's account, assumed with the caller's own credentials. It accepts the peering
    and adds routes back."""
    route_table_ids: Sequence[str]
    """Route tables of the peer that get a route to this deployment: list every private one."""
    security_group_ids: Sequence[str]
    """Security groups of clients that restrict egress. They get access to the service ports in this
    deployment's VPC."""
    source_security_group_ids: Sequence[str]
    """Security groups of brokers and databases. They admit this deployment's VPC on the ports of
    the destinations in the peer's networks."""
    dns_resolution: bool
    """Resolve public DNS names of either VPC to private addresses in the other."""


class PeeringArgsDict(TypedDict, total=False):
    name: Required[str]
    """Name of the peering."""
    vpc_id: Required[pulumi.Input[str]]
    """VPC to peer with."""
    account: str | None
    """Account of that VPC; this deployment's account by default."""
    region: str | None
    """Region of that VPC; this deployment's region by default."""
    cidrs: Required[Sequence[str | IPv4Network]]
    """Networks of that VPC that are routed from every private subnet and may connect."""
    accepter: AccepterArgsDict | None
    """Configures the peer's side as well. If not set, its owner does that."""


class BackupReplicaArgsDict(TypedDict, total=False):
    region: Required[str]
    """Region of the copies."""
    key_arn: Required[pulumi.Input[str]]
    """Your KMS key in that region, which encrypts the copies."""
    expiry_days: int | None
    """Days after which a copy is deleted; by default retention.backup_days, or 60."""


class StorageArgsDict(TypedDict, total=False):
    removal: Literal["guarded", "disposable"]
    """guarded: buckets and their objects are never deleted with the stack; disposable: destroying
    the stack deletes the buckets and everything in them."""
    versioning: bool
    """Keep overwritten and deleted objects for retention.noncurrent_days."""
    only_from_vpc: bool
    """Allow access to objects only through the VPC endpoint. Bucket settings and the account's root
    user are not restricted."""
    outside_vpc_role_arns: Sequence[pulumi.Input[str]]
    """Roles that may access objects from outside the VPC."""
    access_logs: bool
    """Log requests to the buckets, in a separate bucket."""
    backup_infrequent_days: int | None
    """Age in days at which backups move to infrequent access."""
    backup_archive_days: int | None
    """Age in days at which backups move to Glacier Instant Retrieval."""
    backup_lock_days: int | None
    """Days during which nobody can delete a backup, not even the account owner."""
    backup_replica: BackupReplicaArgsDict | None
    """Copies of backups in another region; none if not set."""
    spare_identities: int
    """Number of identities for warehouses that are not in warehouses, such as those of commands,
    the API, the library and restores. A deleted warehouse keeps its identity while it has data or
    backups. A lower number deletes none."""
    warehouse_buckets: Sequence[str]
    """Warehouses with their own folders in the buckets for data and backups, and a role that can
    access no others. List a warehouse before you create it; it cannot be removed from the list."""


class RetentionArgsDict(TypedDict, total=False):
    control_plane_log_days: int
    """Retention of Kubernetes control plane logs, in days."""
    flow_log_days: int
    """Retention of flow logs, in days."""
    metrics_days: int
    """Retention of metrics in the monitoring bucket, in days."""
    backup_days: int | None
    """Days after which the bucket deletes every backup, even the last one of a stopped or deleted
    primary. If not set, only the warehouse's retention deletes backups."""
    access_log_days: int
    """Retention of the buckets' access logs, in days."""
    noncurrent_days: int
    """Retention of overwritten and deleted objects, in days."""
    incomplete_upload_days: int
    """Days after which incomplete uploads are deleted."""


class TaintArgsDict(TypedDict, total=False):
    key: Required[str]
    """Key of the taint."""
    value: str
    """Value of the taint, which a pod's toleration can match."""
    effect: Literal["noSchedule", "preferNoSchedule", "noExecute"]
    """What happens to pods that do not tolerate the taint."""


class NodePoolArgsDict(TypedDict, total=False):
    name: Required[str]
    """Name of the pool."""
    purpose: Required[Literal["system", "workload"]]
    """system (controller, monitoring, ingress) or workload (ClickHouse, Keeper)."""
    instance_types: Required[Sequence[str]]
    """Instance types of one architecture, in order of preference. Cannot change: add a pool with
    another name."""
    min_nodes: int
    """Minimum number of nodes."""
    desired_nodes: int | None
    """Number of nodes; min_nodes by default. Without the autoscaler, a lower number stops nodes
    without draining them."""
    max_nodes: int
    """Maximum number of nodes."""
    max_unavailable_percent: int
    """Percentage of the nodes that an upgrade replaces at a time."""
    replacement: Literal["surge", "inPlace"]
    """surge: an update starts new nodes before it drains old ones, up to max_unavailable_percent
    more; inPlace: it drains old nodes first, for use when quota or addresses are scarce."""
    volume_gib: int
    """Root volume size of a node in GiB, for images and logs."""
    zones: Sequence[str] | None
    """Zones of the pool; all zones of the network by default."""
    labels: Mapping[str, str]
    """Additional node labels."""
    taints: Sequence[TaintArgsDict]
    """Additional node taints, to reserve the pool for your own pods."""


class ClusterArgsDict(TypedDict, total=False):
    version: str
    """Kubernetes version of the control plane, nodes and add-ons. If not set, an existing cluster
    keeps its version. A newer version is accepted with a warning."""
    node_image: str | None
    """Release of the EKS node image, for `version`. A change replaces all nodes; `byoc
    upgrade-plan` names the newest. If not set, a pool gets the newest when it is created or
    upgraded, and keeps it."""
    api_allowed_cidrs: Sequence[pulumi.Input[str] | IPv4Network]
    """Networks outside the VPC that may reach the API server. Public ones connect over the
    internet, private ones (VPN, transit gateway) to its private address. The VPC and its peers
    always have access. Without a public network here, the API server has no public endpoint."""
    service_cidr: str | IPv4Network
    """Address range of Kubernetes Services."""
    admin_role_arns: Sequence[pulumi.Input[str]]
    """IAM roles with full access to the cluster, in addition to the one that created it."""
    autoscaling: Literal["none", "cluster-autoscaler"]
    """What sets the number of nodes between min_nodes and max_nodes: none, or the cluster
    autoscaler, which the deployment then installs. With it, desired_nodes applies only when a pool
    is created."""
    addon_versions: Mapping[str, str]
    """Versions of EKS add-ons that differ from the tested set, by add-on."""
    node_pools: Sequence[NodePoolArgsDict]
    """Node pools; at least one system and one workload pool."""


class PrivateLinkArgsDict(TypedDict, total=False):
    allowed_principals: Required[Sequence[pulumi.Input[str]]]
    """Accounts, roles or users that may request a connection."""
    acceptance_required: bool
    """Require that each connection is accepted."""
    accepted_endpoints: Sequence[str]
    """Accepted connections, by the ID of the consumer's VPC endpoint."""
    supported_regions: Sequence[str]
    """Regions that consumers may connect from, besides the deployment's. To remove all others
    later, list only the deployment's region."""
    dns_verified: bool
    """Set it to true after you have created the DNS record in the output private_link. AWS then
    verifies the record, and consumers can use the DNS names of the services."""
    load_balancer_arn: str | None
    """Network load balancer to offer instead of the private one of the ingress."""


class EndpointsArgsDict(TypedDict, total=False):
    domain: str | None
    """Services get the host names <service>.<domain>. If not set, no ingress is created."""
    tls_secret: str | None
    """Existing Secret in the namespace byoc-ingress with tls.crt and tls.key, instead of a DNS zone
    and certificate_email."""
    public_source_ranges: Sequence[str | IPv4Network]
    """Networks that may connect from the internet. If empty, there is no public load balancer."""
    private: bool
    """Create a load balancer inside the VPC, open to the VPC and its peers."""
    private_source_ranges: Sequence[str | IPv4Network]
    """Additional networks that may connect to the private load balancer."""
    open_to_internet: bool
    """Accept source ranges that admit the whole internet, such as 0.0.0.0/0. The policies also need
    an exemption."""
    mysql: bool
    """Add port 3306 to the load balancers, so that services can turn on the MySQL interface."""
    certificate_email: pulumi.Input[str] | None
    """E-mail address for notices from the certificate authority."""
    acme_server: str
    """Directory URL of the ACME certificate authority."""
    hosted_zone_id: pulumi.Input[str] | None
    """Public Route 53 hosted zone with the same name as the domain, for DNS records and the
    certificate."""
    load_balancers: Literal["cloudProvider", "awsLoadBalancerController"]
    """What creates the load balancers: EKS itself, or an AWS Load Balancer Controller that you have
    installed."""
    private_link: PrivateLinkArgsDict | None
    """Endpoint service for the private load balancer; services get the host names
    <service>.vpce.<domain>."""


class MonitoringArgsDict(TypedDict, total=False):
    enabled: bool
    """Install the monitoring stack."""
    local_retention_days: int
    """Days that Prometheus keeps samples on its volume."""
    volume_gib: int
    """Volume size of a Prometheus replica in GiB."""
    memory_gib: int
    """Memory of a Prometheus replica in GiB. Above 8, its CPU grows too; see monitoring.md."""
    replicas: int
    """Number of Prometheus replicas."""
    long_term: bool
    """Store metrics in the monitoring bucket for retention.metrics_days."""
    full_resolution_days: int | None
    """Days after which the monitoring bucket keeps only one sample per 5 minutes and per hour. If
    not set, it keeps all samples for retention.metrics_days."""
    downsampling: bool
    """Also store one sample per 5 minutes and per hour, for fast queries over months. Together they
    take up to twice the space of the samples themselves."""
    compactor_volume_gib: int | None
    """Volume size of the compactor in GiB, which needs twice the samples of two weeks. If not set,
    twice volume_gib."""
    long_term_memory_gib: int
    """Memory in GiB of the store gateway, which reads the monitoring bucket, and of the compactor,
    each. The querier has half of it, and each sidecar a quarter."""
    scrape_tokens: pulumi.Input[str] | None
    """Tokens (a secret), separated by spaces. Each one lets a scraper read the metrics of all
    services at https://metrics.<domain>:8443/metrics."""
    grafana: bool
    """Install Grafana."""
    kube_state_metrics: bool
    """Install kube-state-metrics. Without it, there are no alerts about pending volumes, restarting
    containers and containers that ran out of memory."""
    alert_webhook: pulumi.Input[str] | None
    """https URL (a secret) that receives alerts. Without a receiver, no alerts leave the
    deployment."""
    operator_webhook: pulumi.Input[str] | None
    """https URL (a secret) at which the operator receives the same alerts."""
    alert_email: AlertEmailArgsDict | None
    """Alerts by email."""
    alert_email_password: pulumi.Input[str] | None
    """Password (a secret) of alert_email.user."""
    logs: LogsArgsDict
    """Collection of logs inside the deployment."""
    usage_bucket: pulumi.Input[str] | None
    """The operator's bucket for usage data. If not set, no usage data leaves the deployment."""
    state_queue_url: pulumi.Input[str] | None
    """The operator's SQS queue for the state of services. If not set, no state leaves the
    deployment."""
    state_role_arn: pulumi.Input[str] | None
    """The operator's role that may write to the queue; its name ends with -state-exporter."""
    usage_role_arn: pulumi.Input[str] | None
    """The operator's role that may write to the bucket; its name ends with -clickhouse-scraper."""


class DeploymentArgs(TypedDict, total=False):
    name: str
    """Name of the deployment; the names of all resources begin with it."""
    region: Required[str]
    """Public AWS region. Cannot change after creation."""
    account: Required[str]
    """AWS account of the deployment. Credentials of any other account are rejected."""
    access: AccessArgsDict
    """Access to the account."""
    encryption: EncryptionArgsDict
    """KMS keys."""
    network: NetworkArgsDict
    """VPC and egress."""
    peering: Sequence[PeeringArgsDict]
    """VPC peerings to request."""
    destinations: Sequence[DestinationArgsDict]
    """Networks and TCP ports that servers and pipes may connect to, such as Kafka brokers and
    databases. Port 443 is always open."""
    storage: StorageArgsDict
    """Buckets."""
    retention: RetentionArgsDict
    """Retention periods."""
    cluster: ClusterArgsDict
    """Kubernetes cluster and nodes."""
    platform: PlatformArgsDict
    """Supporting workloads in the cluster."""
    endpoints: EndpointsArgsDict
    """How clients reach the services."""
    monitoring: MonitoringArgsDict
    """Metrics, alerts and telemetry."""
    tailscale: TailscaleArgsDict
    """Outbound-only access for support."""
    tags: Mapping[str, pulumi.Input[str]]
    """Your own tags, added to every resource except keys and DNS records on Azure."""
    ignore_tags: Sequence[str]
    """Keys of tags that other tools set, which are neither drift nor removed. On AWS, a * at the
    end matches any ending."""
    warehouses: Sequence[WarehouseArgsDict]
    """Warehouses of the deployment. An update applies the keys that you change."""
    allow_deletion: Sequence[str]
    """Buckets, volumes, warehouses, services and pipes that a change of this file may delete with
    their data. `byoc preview` prints the entries that a change needs."""
