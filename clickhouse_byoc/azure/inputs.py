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
    "ClientIdsArgsDict",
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
    "PrivateLinkArgsDict",
    "RetentionArgsDict",
    "ScalingArgsDict",
    "ScheduleRuleArgsDict",
    "ServiceArgsDict",
    "ServiceTlsArgsDict",
    "SharedMaintenanceWindowArgsDict",
    "StorageArgsDict",
    "TailscaleArgsDict",
    "TaintArgsDict",
    "TrustArgsDict",
    "UserArgsDict",
    "WarehouseArgsDict",
]


class TrustArgsDict(TypedDict, total=False):
    issuer: Required[str]
    """OIDC issuer of the tokens, whose audience must be api://AzureADTokenExchange."""
    subject: Required[str]
    """Their subject."""


class ClientIdsArgsDict(TypedDict, total=False):
    provision: Required[str]
    """Identity that creates the deployment."""
    operate: Required[str]
    """Identity that changes it."""
    deprovision: Required[str]
    """Identity that deletes it."""
    read: str | None
    """Identity that plans and detects drift."""


class AccessArgsDict(TypedDict, total=False):
    operators: Sequence[TrustArgsDict]
    """Tokens that may sign in as the identities of the phases. This key and those up to
    peer_networks belong to an onboarding stack."""
    readers: Sequence[TrustArgsDict]
    """Tokens that may sign in as the read-only identity, to plan and detect drift."""
    granted: Literal["all", "operate", "none"]
    """Phases in which the operator has access: all; operate, after the deployment is created; none,
    which also ends the access of readers and pipelines."""
    existing_deployment: bool
    """Whether the deployment was created without an onboarding. It then keeps its resource group
    and identities, and this stack only adds pipelines."""
    external_id: str | None
    """Tag of the identities, by which the operator checks whose subscription it is."""
    network_write: bool
    """Allow the operator to create and delete networks in the resource group."""
    key_write: bool
    """Allow the operator to create a vault and keys."""
    data_removal: bool
    """Allow the identity that deletes the deployment to delete storage accounts and containers,
    with their data. Otherwise their owner has to delete them."""
    subnets: Sequence[str]
    """Resource IDs of your subnets that the deployment may use."""
    keys: Sequence[str]
    """Resource IDs of your keys that may encrypt storage accounts and disks."""
    registry: str | None
    """Resource ID of your container registry, from which nodes may pull."""
    dns_zone: str | None
    """Resource ID of your DNS zone, whose records the deployment may change."""
    workspaces: Sequence[str]
    """Resource IDs of the Log Analytics workspaces to which Defender for Containers or Container
    Insights links the cluster. The operator cannot update it without them."""
    peer_networks: Sequence[str]
    """Resource IDs of your networks that the deployment may peer with."""
    client_ids: ClientIdsArgsDict | None
    """Client IDs of the identities from the onboarding. If not set, the caller's own permissions
    are used."""
    phase: Literal["provision", "operate", "read"]
    """Which of these identities is used; read can only plan."""
    pipelines: bool
    """Whether pipelines plan and apply this deployment. Then the credentials of the environment are
    used as they are, so that one identity can plan and another one apply."""
    reader_id: str | None
    """Object ID of the identity that plans, which may then read the cluster."""
    admins: Sequence[str]
    """Administrators of cluster and keys, as user:, group: or servicePrincipal: and an object ID.
    Include all who run `byoc up`; the caller by default. With an operator, only groups, and only
    for the cluster."""


class EncryptionArgsDict(TypedDict, total=False):
    keys: Literal["keyVault", "platform"]
    """What encrypts storage accounts and disks for which you set no key: keyVault (keys that the
    deployment creates) or platform (Microsoft's keys). Cannot change after creation."""
    buckets_key: pulumi.Input[str] | None
    """Resource ID of your Key Vault key for storage accounts."""
    volumes_key: pulumi.Input[str] | None
    """Resource ID of your Key Vault key for disks of nodes and pods."""
    tde: bool
    """Allow servers to encrypt tables with data keys. A separate Key Vault key protects the data
    keys, through an identity that has no other permissions."""
    tde_key: pulumi.Input[str] | None
    """Resource ID of your RSA key for these data keys; created if not set."""
    rotation_days: int
    """Days between rotations of the created keys."""
    deletion_window_days: int
    """Days during which a deleted key or vault can be restored, and keeps its name. Cannot change
    after creation."""
    allowed_cidrs: Sequence[str | IPv4Network]
    """Public networks that may reach the vault, besides the nodes and Azure's services. Include all
    that run `byoc up`. If empty, only roles limit access."""


class OwnNetworkArgsDict(TypedDict, total=False):
    nodes_subnet: Required[pulumi.Input[str]]
    """Resource ID of the subnet for nodes. It needs the service endpoints Microsoft.Storage and
    Microsoft.KeyVault."""
    api_subnet: Required[pulumi.Input[str]]
    """Resource ID of the subnet for the API server, delegated to
    Microsoft.ContainerService/managedClusters."""
    egress: Literal["natGateway", "routeTable"]
    """How the nodes' subnet reaches the internet: its NAT gateway, or its route table with a
    default route to your firewall."""


class NetworkArgsDict(TypedDict, total=False):
    cidr: str | IPv4Network
    """Addresses of nodes and private load balancers, /16 to /27. Cannot change after creation."""
    api_cidr: str | IPv4Network
    """Addresses of the API server, /24 to /28. Cannot change after creation."""
    pods_cidr: str | IPv4Network
    """Addresses of pods, /9 to /22, which only the cluster sees. A node takes a /24."""
    services_cidr: str | IPv4Network
    """Addresses of Kubernetes Services, /16 to /26."""
    vpc: OwnNetworkArgsDict | None
    """Subnets of your existing virtual network, which is not changed. If not set, the deployment
    creates a network."""
    nat_addresses: int
    """Number of public addresses from which nodes and pods reach the internet; each has 64,512
    ports."""
    nat_sku: Literal["StandardV2", "Standard"] | None
    """Type of the NAT gateway; by default StandardV2, which survives the loss of a zone, where the
    region has it. A change interrupts egress, and changes its addresses."""


class StorageArgsDict(TypedDict, total=False):
    removal: Literal["guarded", "disposable"]
    """guarded: buckets and their objects are never deleted with the stack; disposable: destroying
    the stack deletes the buckets and everything in them."""
    soft_delete_days: int
    """Days during which deleted blobs can be restored, or 0. They are billed for this time."""
    backup_cool_days: int | None
    """Age in days at which backups move to the cool tier."""
    allowed_cidrs: Sequence[str | IPv4Network]
    """Public networks that may reach the storage accounts from outside their region."""
    allowed_subnets: Sequence[str]
    """Resource IDs of other subnets that may reach them, such as that of a deployment that restores
    the backups. Each needs a service endpoint for storage."""
    spare_identities: int
    """Number of identities for warehouses that are not in warehouses, such as those of commands,
    the API, the library and restores. A deleted warehouse keeps its identity while it has data or
    backups. A lower number deletes none."""
    warehouse_buckets: Sequence[str]
    """Warehouses with their own containers for data and backups, and an identity that can access no
    others. The others get them from a pool. List a warehouse before you create it."""


class RetentionArgsDict(TypedDict, total=False):
    metrics_days: int
    """Retention of metrics in the monitoring bucket, in days."""
    backup_days: int | None
    """Days after which the bucket deletes every backup, even the last one of a stopped or deleted
    primary. If not set, only the warehouse's retention deletes backups."""


class MaintenanceWindowArgsDict(TypedDict, total=False):
    weekday: Required[Literal["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]]
    """Day on which the window opens, in UTC."""
    start_hour_utc: Required[int]
    """Hour at which the window opens."""
    hours: int
    """Length of the window in hours."""


class MaintenanceExclusionArgsDict(TypedDict, total=False):
    first_day: Required[str | date]
    """First day, in UTC."""
    last_day: Required[str | date]
    """Last day, in UTC."""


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
    vm_size: Required[str]
    """Size of the nodes; those with p, such as Standard_D8ps_v6, are Arm. Cannot change: add a pool
    with another name."""
    min_nodes: int
    """Minimum number of nodes in all zones."""
    max_nodes: int
    """Maximum number of nodes in all zones. AKS sets the number between the two."""
    max_surge: int
    """Nodes that an upgrade adds in a zone before it drains old ones."""
    volume_gib: int
    """OS disk of a node in GiB, for images and logs."""
    zones: Sequence[str]
    """Zones of the pool."""
    labels: Mapping[str, str]
    """Additional node labels."""
    taints: Sequence[TaintArgsDict]
    """Additional node taints, to reserve the pool for your own pods."""


class ClusterArgsDict(TypedDict, total=False):
    version: str
    """Kubernetes version of the control plane and nodes. If not set, an existing cluster keeps its
    version. A newer version is accepted with a warning."""
    tier: Literal["free", "standard"]
    """Pricing tier of AKS; free has no SLA."""
    automatic_upgrades: bool
    """Let AKS install patch versions of Kubernetes and new node images."""
    maintenance_window: MaintenanceWindowArgsDict | None
    """When AKS may start these upgrades; at any time if not set."""
    maintenance_exclusions: Sequence[MaintenanceExclusionArgsDict]
    """Days on which the window stays closed."""
    api_allowed_cidrs: Sequence[pulumi.Input[str] | IPv4Network]
    """Public networks that may reach the API server. If empty, it has only a private address, for
    the virtual network and its peers; that choice cannot change after creation."""
    registry: pulumi.Input[str] | None
    """Resource ID of a container registry that nodes may pull from."""
    disk_type: Literal["PremiumV2_LRS", "Premium_LRS"]
    """Type of the volumes of pods. Use Premium_LRS where a zone has no Premium SSD v2. Cannot
    change after creation."""
    node_pools: Sequence[NodePoolArgsDict]
    """Node pools; at least one system and one workload pool. The first system pool cannot be
    removed or renamed."""


class PrivateLinkArgsDict(TypedDict, total=False):
    allowed_subscriptions: Required[Sequence[str]]
    """Subscriptions whose private endpoints are approved. Removing one does not end its
    connections."""
    cidr: Required[str | IPv4Network]
    """Source addresses of connections in the deployment's network, /24 to /28. Cannot change while
    the link exists."""
    subnet: str | None
    """Resource ID of the subnet with these addresses, whose network policies for Private Link
    services are disabled. Only with network.vpc, and required there."""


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
    dns_zone: str | None
    """Resource ID of the domain's public zone in Azure DNS, for DNS records and the certificate."""
    private_link: PrivateLinkArgsDict | None
    """Private Link service for the private load balancer; services get the host names
    <service>.privatelink.<domain>."""


class PeeringArgsDict(TypedDict, total=False):
    name: Required[str]
    """Name of the peering."""
    network: Required[str]
    """Resource ID of the virtual network to peer with."""
    cidrs: Required[Sequence[str | IPv4Network]]
    """Ranges of that network that may connect. Azure adds the routes."""
    both_sides: bool
    """Create the peering in the other network as well. The identity that applies the deployment
    needs Network Contributor there. If not set, its owner does that."""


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
    state_queue: str | None
    """The operator's Storage queue for the state of services, as account.queue. If not set, no
    state leaves the deployment."""
    state_client_id: str | None
    """The operator's identity that may write to the queue. It needs a federated credential for the
    pod."""
    usage_client_id: str | None
    """The operator's identity that may write to the bucket. It needs a federated credential for the
    pod."""
    operator_tenant: str | None
    """Tenant of these two identities; the deployment's by default."""


class DeploymentArgs(TypedDict, total=False):
    name: str
    """Name of the deployment, unique in its subscription."""
    region: Required[str]
    """Azure region with availability zones. Cannot change after creation."""
    subscription: Required[str]
    """ID of the subscription."""
    tenant: Required[str]
    """ID of the subscription's tenant in Entra ID."""
    global_prefix: str | None
    """Beginning of the names of storage accounts and the vault, which are unique in all of Azure;
    generated if not set. Cannot change after creation."""
    access: AccessArgsDict
    """Access to the subscription."""
    encryption: EncryptionArgsDict
    """Key Vault keys."""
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
