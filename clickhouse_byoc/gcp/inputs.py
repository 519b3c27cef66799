"""Types of the arguments of `Deployment`. docs/configuration.md has the default of each field.

Generated from infra/config by `python -m tests.package.reference_pages`.
"""

from collections.abc import Mapping, Sequence
from datetime import date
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
from clickhouse_byoc.infra.library.inputs import (
    MaintenanceWindowArgsDict as SharedMaintenanceWindowArgsDict,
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
    "AccessArgsDict",
    "AlertEmailArgsDict",
    "BackupArgsDict",
    "BackupBucketArgsDict",
    "ClusterArgsDict",
    "DeploymentArgs",
    "DestinationArgsDict",
    "EncryptionArgsDict",
    "EndpointsArgsDict",
    "HorizontalArgsDict",
    "IdleArgsDict",
    "KeeperArgsDict",
    "LogsArgsDict",
    "MaintenanceExclusionArgsDict",
    "MaintenanceWindowArgsDict",
    "MonitoringArgsDict",
    "NetworkArgsDict",
    "NodePoolArgsDict",
    "OwnNetworkArgsDict",
    "OwnServerArgsDict",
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
    "PrivateServiceConnectArgsDict",
    "RetentionArgsDict",
    "ScalingArgsDict",
    "ScheduleRuleArgsDict",
    "ServiceArgsDict",
    "ServiceTlsArgsDict",
    "SharedMaintenanceWindowArgsDict",
    "StorageArgsDict",
    "TailscaleArgsDict",
    "TaintArgsDict",
    "UserArgsDict",
    "WarehouseArgsDict",
]


class AccessArgsDict(TypedDict, total=False):
    operators: Sequence[str]
    """Principals of the operator who may impersonate the access accounts. If not set, nobody
    outside the project has access."""
    readers: Sequence[str]
    """Principals who may impersonate the read-only account, to plan and to detect drift. That
    account exists only if this is set."""
    granted: Literal["all", "operate", "none"]
    """Phases in which the operator has an access account: all; operate, after the deployment is
    created; none, which revokes the operator's access."""
    external_id: str | None
    """ID of the control plane's organization that may use the project. An onboarding stack writes
    it into the description of the account that provisions."""
    network_write: bool
    """Allow the access accounts to create and delete networks."""
    iam_write: bool
    """Allow the access accounts to create the service accounts of the deployment and to grant them
    the named roles. Otherwise the onboarding stack creates them."""
    key_write: bool
    """Allow the access accounts to create Cloud KMS keys."""
    data_removal: bool
    """Allow the account that deletes the deployment to empty disposable buckets. Otherwise their
    owner has to empty them."""
    peering: bool
    """Allow the access accounts to create peerings with other networks."""
    private_service_connect: bool
    """Allow the access accounts to offer the services over Private Service Connect."""
    service_account: str | None
    """Access account from an onboarding stack, impersonated to apply this deployment. If not set,
    the caller's own permissions are used."""
    admins: Sequence[pulumi.Input[str]]
    """Administrators of the cluster, as user: or serviceAccount: and an address. To connect, they
    also need roles/container.clusterViewer in the project."""
    pipelines: bool
    """Whether pipelines plan and apply this deployment. Then the credentials of the environment are
    used as they are, so that one account can plan and another one apply."""
    deployment_accounts: Literal["deployment", "onboarding"]
    """Stack that creates the service accounts of nodes and pods: deployment or onboarding."""
    pod_identity: Literal["serviceAccount", "direct"]
    """Principal that roles are granted to: the service account that a pod acts as (serviceAccount),
    or the pod's own Kubernetes account (direct), which needs fewer resources but does not pass VPC
    Service Controls. Cannot change after creation."""


class EncryptionArgsDict(TypedDict, total=False):
    secrets_key: pulumi.Input[str] | None
    """Your Cloud KMS key for the cluster's objects; created if not set."""
    buckets_key: pulumi.Input[str] | None
    """Your Cloud KMS key for buckets; created if not set."""
    volumes_key: pulumi.Input[str] | None
    """Your Cloud KMS key for disks of nodes and pods; created if not set."""
    tde: bool
    """Allow servers to encrypt tables with data keys. A separate Cloud KMS key protects the data
    keys, through a service account that has no other permissions."""
    tde_key: pulumi.Input[str] | None
    """Your Cloud KMS key for these data keys; created if not set."""
    key_ring: str | None
    """Name of the key ring to create; <name>-<region> by default. `byoc destroy` leaves key rings
    and keys, so a new deployment with an earlier one's name needs another key ring."""
    rotation_days: int
    """Days between rotations of the created keys."""
    deletion_window_days: int
    """Days during which a deleted key version can be restored."""


class OwnNetworkArgsDict(TypedDict, total=False):
    name: Required[pulumi.Input[str]]
    """Name of the network."""
    subnetwork: Required[pulumi.Input[str]]
    """Name of the subnetwork in the deployment's region."""
    pods_range: Required[str]
    """Name of its secondary range for pods."""
    services_range: Required[str]
    """Name of its secondary range for Services."""
    host_project: str | None
    """Project of a shared VPC; the deployment's own project by default."""


class NetworkArgsDict(TypedDict, total=False):
    cidr: str | IPv4Network
    """Addresses of nodes and private load balancers, /16 to /27. Cannot change after creation."""
    pods_cidr: str | IPv4Network
    """Addresses of pods, /9 to /23. A node takes twice cluster.max_pods_per_node, rounded up to a
    power of two: a /20 has room for 64 nodes with 32 pods each."""
    services_cidr: str | IPv4Network
    """Addresses of Kubernetes Services, /16 to /26."""
    vpc: OwnNetworkArgsDict | None
    """Your existing network or shared VPC, which is not changed. It needs Private Google Access and
    a route to the internet. If not set, the deployment creates a network."""
    zones: Sequence[str]
    """Three zones of the region or more; the first three by default."""
    nat_addresses: int
    """Number of public addresses from which nodes and pods reach the internet; each has 64,512
    ports."""
    flow_logs: Literal["all", "sampled", "none"]
    """Connections to log: all, sampled (half of them) or none."""


class StorageArgsDict(TypedDict, total=False):
    removal: Literal["guarded", "disposable"]
    """guarded: buckets and their objects are never deleted with the stack; disposable: destroying
    the stack deletes the buckets and everything in them."""
    soft_delete_days: int
    """Days during which deleted and overwritten objects can be restored: 0, or 7 to 90. They are
    billed for this time."""
    backup_nearline_days: int | None
    """Age in days at which backups move to Nearline storage."""
    backup_coldline_days: int | None
    """Age in days at which backups move to Coldline storage."""
    backup_lock_days: int | None
    """Days during which nobody can delete a backup, not even the project's owner. Can only be
    increased after creation."""
    spare_identities: int
    """Number of identities for warehouses that are not in warehouses, such as those of commands,
    the API, the library and restores. A deleted warehouse keeps its identity while it has data or
    backups. A lower number deletes none."""
    warehouse_buckets: Sequence[str]
    """Warehouses with their own buckets for data and backups, and a service account that can access
    no others. The others get them from a pool. List a warehouse before you create it."""


class RetentionArgsDict(TypedDict, total=False):
    metrics_days: int
    """Retention of metrics in the monitoring bucket, in days."""
    backup_days: int | None
    """Days after which the bucket deletes every backup, even the last one of a stopped or deleted
    primary. If not set, only the warehouse's retention deletes backups."""
    incomplete_upload_days: int
    """Days after which incomplete uploads are deleted."""


class MaintenanceWindowArgsDict(TypedDict, total=False):
    weekdays: Required[Sequence[Literal["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]]]
    """Days on which the window opens, in UTC."""
    start_hour_utc: Required[int]
    """Hour at which the window opens."""
    hours: int
    """Length of the window in hours."""


class MaintenanceExclusionArgsDict(TypedDict, total=False):
    name: Required[str]
    """Name of the exclusion."""
    first_day: Required[str | date]
    """First day, in UTC."""
    last_day: Required[str | date]
    """Last day, in UTC."""
    scope: Literal["noUpgrades", "noMinorUpgrades", "noMinorOrNodeUpgrades"]
    """Upgrades that GKE skips on these days."""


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
    machine_type: Required[str]
    """Machine type; c4a, n4a and t2a are Arm."""
    min_nodes: int
    """Minimum number of nodes in all zones."""
    max_nodes: int
    """Maximum number of nodes in all zones. GKE sets the number between the two."""
    max_surge: int
    """Nodes that an upgrade adds before it drains old ones."""
    max_unavailable: int
    """Nodes that an upgrade drains before it adds new ones."""
    volume_gib: int
    """Boot disk of a node in GiB, for images and logs."""
    zones: Sequence[str] | None
    """Zones of the pool; all zones of the network by default."""
    labels: Mapping[str, str]
    """Additional node labels."""
    taints: Sequence[TaintArgsDict]
    """Additional node taints, to reserve the pool for your own pods."""


class ClusterArgsDict(TypedDict, total=False):
    version: str | None
    """Lowest Kubernetes version of the control plane; the release channel's default if not set. GKE
    upgrades the cluster automatically."""
    release_channel: Literal["rapid", "regular", "stable", "extended"]
    """How early the cluster gets new versions."""
    maintenance_window: MaintenanceWindowArgsDict | None
    """When GKE may upgrade the cluster; at any time if not set. GKE may refuse less than 12 hours a
    week."""
    maintenance_exclusions: Sequence[MaintenanceExclusionArgsDict]
    """Days without upgrades. With another scope than noUpgrades, they must end before the support
    of the cluster's version does."""
    max_pods_per_node: int
    """Maximum pods per node; see network.pods_cidr. Cannot change after creation."""
    api_accepts_kubernetes_tokens: bool
    """Let the API server's public name accept tokens of Kubernetes service accounts, without a
    check by IAM. The kubeconfig of an access request needs this."""
    deletion_protection: bool
    """Make Pulumi refuse to delete the cluster; the console and gcloud still can. To delete the
    deployment, set it to false and run `byoc up --no-policies` before `byoc destroy`."""
    node_pools: Sequence[NodePoolArgsDict]
    """Node pools; at least one system and one workload pool."""


class PrivateServiceConnectArgsDict(TypedDict, total=False):
    accepted_projects: Required[Sequence[str]]
    """Projects that may connect. Removing one also ends its connections."""
    connection_limit: int
    """Number of endpoints that each of these projects may create."""
    cidr: Required[str | IPv4Network]
    """Source addresses of connections in the deployment's network, /29 or larger. Each endpoint
    takes one."""
    subnetwork: str | None
    """Existing subnetwork with these addresses and the purpose PRIVATE_SERVICE_CONNECT. Required
    with network.vpc; otherwise created if not set."""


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
    dns_zone: pulumi.Input[str] | None
    """Name of the domain's zone in Cloud DNS, in the deployment's project, for DNS records and the
    certificate."""
    private_service_connect: PrivateServiceConnectArgsDict | None
    """Offer the private load balancer to other projects, over Private Service Connect."""


class PeeringArgsDict(TypedDict, total=False):
    name: Required[str]
    """Name of the peering."""
    network: Required[str]
    """Name of the network to peer with."""
    project: str | None
    """Project of that network; this deployment's project by default."""
    cidrs: Required[Sequence[str | IPv4Network]]
    """Ranges of that network that may connect. Google Cloud adds the routes."""
    both_sides: bool
    """Create the peering in the other network as well. The account that applies the deployment
    needs roles/compute.networkAdmin there. If not set, its owner does that."""
    admit_servers: bool
    """Create firewall rules in the other network that admit this deployment to the destinations
    there. The account that applies the deployment needs roles/compute.securityAdmin there."""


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
    usage_bucket: str | None
    """The operator's bucket for usage data. If not set, no usage data leaves the deployment."""
    state_topic: str | None
    """The operator's Pub/Sub topic for the state of services. If not set, no state leaves the
    deployment."""
    state_service_account: str | None
    """The operator's service account that may publish to the topic; the pod's own identity by
    default."""
    usage_service_account: str | None
    """The operator's service account that may write to the bucket; the pod's own identity by
    default."""


class DeploymentArgs(TypedDict, total=False):
    name: str
    """Name of the deployment, unique in its project; the names of all resources begin with it."""
    region: Required[str]
    """Google Cloud region. Cannot change after creation."""
    project: Required[str]
    """ID of the project. Use one project for each deployment."""
    access: AccessArgsDict
    """Access to the project."""
    encryption: EncryptionArgsDict
    """Cloud KMS keys."""
    network: NetworkArgsDict
    """Network and its address ranges."""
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
    peering: Sequence[PeeringArgsDict]
    """Peerings with other networks, whose clients can then connect."""
    destinations: Sequence[DestinationArgsDict]
    """Networks and TCP ports that servers and pipes may connect to, such as Kafka brokers and
    databases. Port 443 is always open."""
    monitoring: MonitoringArgsDict
    """Metrics and alerts."""
    tailscale: TailscaleArgsDict
    """Outbound-only access for support."""
    labels: Mapping[str, pulumi.Input[str]]
    """Your own labels, added to every resource."""
    ignore_labels: Sequence[str]
    """Keys of labels that other tools set, which are neither drift nor removed."""
    warehouses: Sequence[WarehouseArgsDict]
    """Warehouses of the deployment. An update applies the keys that you change."""
    allow_deletion: Sequence[str]
    """Buckets, volumes, warehouses, services and pipes that a change of this file may delete with
    their data. `byoc preview` prints the entries that a change needs."""
