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
    "AlertEmailArgsDict",
    "BackupArgsDict",
    "BackupBucketArgsDict",
    "ClusterArgsDict",
    "DeploymentArgs",
    "DestinationArgsDict",
    "EndpointsArgsDict",
    "HorizontalArgsDict",
    "IdleArgsDict",
    "KeeperArgsDict",
    "MaintenanceWindowArgsDict",
    "MonitoringArgsDict",
    "NodesArgsDict",
    "OwnLogsArgsDict",
    "OwnServerArgsDict",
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
    "RetentionArgsDict",
    "ScalingArgsDict",
    "ScheduleRuleArgsDict",
    "ServiceArgsDict",
    "ServiceTlsArgsDict",
    "StorageArgsDict",
    "TailscaleArgsDict",
    "TolerationArgsDict",
    "UserArgsDict",
    "WarehouseArgsDict",
]


class TolerationArgsDict(TypedDict, total=False):
    key: Required[str]
    """Key of the taint."""
    value: str | None
    """Its value; any value if not set."""
    effect: Literal["NoSchedule", "PreferNoSchedule", "NoExecute"] | None
    """Its effect; any effect if not set."""


class NodesArgsDict(TypedDict, total=False):
    selector: Mapping[str, str]
    """Labels that the nodes must have."""
    tolerations: Sequence[TolerationArgsDict]
    """Taints that they may have."""


class ClusterArgsDict(TypedDict, total=False):
    context: Required[str]
    """Context of your kubeconfig. The state records its server, but no credentials."""
    storage_class: Required[str]
    """Storage class of all volumes. Cannot change after creation."""
    workload_nodes: NodesArgsDict
    """Nodes for ClickHouse, Keeper and pipes."""
    system_nodes: NodesArgsDict
    """Nodes for controller, ingress and monitoring."""
    image_pull_secrets: Sequence[str]
    """Secrets with logins to registries, as NAMESPACE/NAME. They are copied."""
    networks: Sequence[str | IPv4Network]
    """For network policies: the networks of the nodes, the Services, the API server, private
    clients, and an object store that is not on port 443."""
    api_server_port: int
    """The API server's own port, if it is not 443."""
    dns_cidrs: Sequence[str | IPv4Network]
    """Resolvers of pods besides the pods kube-dns in kube-system, such as a cache on each node."""
    pod_cidr: str | IPv4Network | None
    """Range of all pods. Set it only for Cilium, whose network policies do not match pods by their
    address."""
    accept_open_keeper: bool
    """Deploy although the cluster is not known to enforce network policies. Any of its pods may
    then be able to read and change Keeper, and so to destroy tables."""
    verify_kubelets: bool
    """Prometheus verifies the certificates of kubelets. Turn it off if they sign their own, as with
    kind and kubeadm."""


class StorageArgsDict(TypedDict, total=False):
    endpoint: str | None
    """URL of the object store; Amazon S3 in storage.region if not set. Cannot change after
    creation."""
    region: str
    """Region that requests are signed for."""
    data_bucket: Required[pulumi.Input[str]]
    """Bucket for tables. Cannot change after creation."""
    backup_bucket: Required[pulumi.Input[str]]
    """Bucket for backups. Cannot change after creation."""
    backup_expiry_days: int | None
    """Days after which your lifecycle rule deletes the objects of the backup bucket. Backups are
    renewed before that."""
    monitoring_bucket: pulumi.Input[str] | None
    """Bucket for metrics, which monitoring.long_term needs."""
    keys_secret: str | None
    """Secret with access_key_id and secret_access_key, as NAMESPACE/NAME. Each `byoc up` copies
    it."""
    service_account_annotations: Mapping[str, pulumi.Input[str]]
    """Instead of keys: annotations that give an identity to the pods that use the buckets, such as
    eks.amazonaws.com/role-arn."""
    pod_identities: int
    """Instead of keys: use EKS Pod Identity, with this number of identities for warehouses, as
    `aws.BucketRoles` creates them. It can only grow."""
    ca_file: str | None
    """PEM file with the store's private certificate authority, relative to Pulumi.yaml."""


class RetentionArgsDict(TypedDict, total=False):
    metrics_days: int
    """Retention of metrics in the monitoring bucket, in days."""


class EndpointsArgsDict(TypedDict, total=False):
    domain: str | None
    """Services get the host names <service>.<domain>. If not set, no ingress is created."""
    tls_secret: str | None
    """Secret with tls.crt and tls.key: NAMESPACE/NAME, which each `byoc up` copies, or the name of
    one that you put into the namespace byoc-ingress."""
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
    cluster_issuer: str | None
    """Instead of tls_secret: a ClusterIssuer of cert-manager that exists already."""
    service_type: Literal["LoadBalancer", "NodePort", "ClusterIP"]
    """Type of the ingress's Services."""
    private_annotations: Mapping[str, str]
    """Annotations of the private Service. On most clouds, a load balancer is public without
    them."""
    public_annotations: Mapping[str, str]
    """Annotations of the public Service."""


class OwnLogsArgsDict(TypedDict, total=False):
    enabled: bool
    """Store the logs of all pods in a warehouse of the deployment."""
    memory_gib: int
    """Initial memory of each of the two replicas of the log store in GiB."""
    retention_days: int
    """Days to keep logs."""
    scope: Literal["cluster", "deployment"]
    """Whose pods: cluster (all in the cluster) or deployment (only those of the deployment)."""
    events: bool
    """Also store the events of the whole cluster."""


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
    """Store metrics in storage.monitoring_bucket for retention.metrics_days."""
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
    logs: OwnLogsArgsDict
    """Collection of logs inside the deployment."""


class DeploymentArgs(TypedDict, total=False):
    name: str
    """Name of the deployment. A cluster holds only one."""
    trial: bool
    """Request only an eighth of the CPU and memory that pods may use, so that everything fits one
    small node. Not for data that matters."""
    cluster: Required[ClusterArgsDict]
    """The Kubernetes cluster."""
    storage: Required[StorageArgsDict]
    """Buckets."""
    retention: RetentionArgsDict
    """Retention periods."""
    platform: PlatformArgsDict
    """Supporting workloads in the cluster."""
    endpoints: EndpointsArgsDict
    """How clients reach the services."""
    destinations: Sequence[DestinationArgsDict]
    """Networks and TCP ports that servers and pipes may connect to, such as Kafka brokers and
    databases. Port 443 is always open."""
    monitoring: MonitoringArgsDict
    """Metrics and alerts."""
    tailscale: TailscaleArgsDict
    """Outbound-only access for support."""
    warehouses: Sequence[WarehouseArgsDict]
    """Warehouses of the deployment. An update applies the keys that you change."""
    allow_deletion: Sequence[str]
    """Buckets, volumes, warehouses, services and pipes that a change of this file may delete with
    their data. `byoc preview` prints the entries that a change needs."""
