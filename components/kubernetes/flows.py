"""All allowed connections, one per row. Network policies deny everything else.

The controller adds the allow-lists of services, and the paths of active access requests.
"""

from dataclasses import dataclass
from enum import StrEnum
from typing import Literal

from clickhouse_byoc.components.kubernetes.names import WITH_PODS, Feature, Namespace
from clickhouse_byoc.contract import names
from clickhouse_byoc.contract.ports import (
    FIRST_ACTIVATOR_PORT,
    HTTP_PORT,
    HTTPS_PORT,
    LAST_ACTIVATOR_PORT,
    METRICS_ENDPOINT_PORT,
    MONITORING_PORTS,
    MYSQL_PORT,
    MYSQL_TLS_PORT,
    NATIVE_TLS_PORT,
    SIGNER_PORT,
    TCP_PORT,
)


@dataclass(frozen=True, kw_only=True)
class Pods:
    """The pods of an app, or of a whole namespace."""

    namespace: Namespace
    app: str | None = None
    warehouse: str | None = None
    """If set, only the pods of this warehouse are selected."""

    @property
    def name(self) -> str:
        """Returns the name of these pods' network policy."""
        return "-".join(filter(None, (self.app, self.warehouse))) or "all-pods"


class Network(StrEnum):
    """Endpoints that are not pods of the deployment."""

    DNS = "the cluster's name service"
    API_SERVER = "the Kubernetes API server"
    VPC = "nodes and load balancers of the VPC"
    NODES = "the cluster's nodes"
    SERVICES = "addresses of Services"
    POD_IDENTITY = "the source of cloud credentials: the node's agent, or Entra ID on port 443"
    PUBLIC_CLIENTS = "networks listed for the public load balancer"
    PRIVATE_CLIENTS = "networks listed for the private load balancer"
    DESTINATIONS = "networks listed as destinations, each on its own ports"
    OBJECT_STORE = "in an existing cluster: the object store, if it is not on port 443"
    ANYWHERE = "any address but the instance metadata service"


@dataclass(frozen=True, kw_only=True)
class Port:
    number: int
    protocol: Literal["TCP", "UDP"] = "TCP"
    last: int | None = None
    """The last port of a range that starts at `number`."""


@dataclass(frozen=True, kw_only=True)
class Flow:
    source: Pods | Network
    target: Pods | Network
    ports: tuple[Port, ...]
    why: str
    features: frozenset[Feature] = frozenset()
    """The row applies only if all of these parts are installed."""


def flow(
    source: Pods | Network,
    target: Pods | Network,
    ports: tuple[Port, ...],
    why: str,
    *features: Feature,
) -> Flow:
    return Flow(source=source, target=target, ports=ports, why=why, features=frozenset(features))


def tcp(*numbers: int) -> tuple[Port, ...]:
    return tuple(Port(number=number) for number in numbers)


CONTROLLER = Pods(namespace=Namespace.SYSTEM, app="controller")
ACTIVATOR = Pods(namespace=Namespace.CLICKHOUSE, app="activator")
STATE_EXPORTER = Pods(namespace=Namespace.SYSTEM, app="state-exporter")
USAGE_SCRAPER = Pods(namespace=Namespace.SYSTEM, app="usage-scraper")
PROMETHEUS = Pods(namespace=Namespace.MONITORING, app="prometheus")
THANOS_QUERY = Pods(namespace=Namespace.MONITORING, app="thanos-query")
THANOS_STORE = Pods(namespace=Namespace.MONITORING, app="thanos-store")
THANOS_COMPACTOR = Pods(namespace=Namespace.MONITORING, app="thanos-compactor")
METRICS_ENDPOINT = Pods(namespace=Namespace.MONITORING, app="metrics-endpoint")
ALERTMANAGER = Pods(namespace=Namespace.MONITORING, app="alertmanager")
GRAFANA = Pods(namespace=Namespace.MONITORING, app="grafana")
KUBE_STATE_METRICS = Pods(namespace=Namespace.MONITORING, app="kube-state-metrics")
INGRESS = Pods(namespace=Namespace.INGRESS, app="ingress")
TAILSCALE = Pods(namespace=Namespace.TAILSCALE, app="tailscale")
CLUSTER_AUTOSCALER = Pods(namespace=Namespace.SYSTEM, app="cluster-autoscaler")
SERVERS = Pods(namespace=Namespace.CLICKHOUSE, app="clickhouse-server")
KEEPERS = Pods(namespace=Namespace.CLICKHOUSE, app="clickhouse-keeper")
COLLECTOR = Pods(namespace=Namespace.CLICKHOUSE, app="clickhouse-collector")
DEBEZIUM = Pods(namespace=Namespace.CLICKHOUSE, app="debezium")
LOG_AGENT = Pods(namespace=Namespace.LOGS, app="log-agent")
LOG_MANAGER = Pods(namespace=Namespace.SYSTEM, app="log-manager")
LOG_STORE = Pods(namespace=Namespace.CLICKHOUSE, app="clickhouse-server", warehouse=names.LOG_STORE)

DNS = (Port(number=53, protocol="UDP"), Port(number=53))
GOSSIP = (Port(number=9094, protocol="UDP"), Port(number=9094))
STUN = (Port(number=3478, protocol="UDP"),)
PROMETHEUS_HTTP = tcp(MONITORING_PORTS["prometheus"])
ALERTMANAGER_HTTP = tcp(MONITORING_PORTS["alertmanager"])
GRAFANA_HTTP = tcp(MONITORING_PORTS["grafana"])
THANOS_HTTP = tcp(MONITORING_PORTS["thanos-query"])
HTTPS = tcp(443)
MAIL = tcp(465, 587)
CREDENTIALS = tcp(80)
SQL = tcp(HTTP_PORT, TCP_PORT)
CLIENT_PORTS = tcp(HTTPS_PORT, NATIVE_TLS_PORT)
SLEEPERS = (Port(number=FIRST_ACTIVATOR_PORT, last=LAST_ACTIVATOR_PORT),)
"""The activator uses two ports for each service that can sleep, or whose clients can move."""
HEALTH = tcp(8080)
KUBELET = tcp(10250)

M, T = Feature.MONITORING, Feature.TAILSCALE
N = Feature.CLUSTER_AUTOSCALER
L = (Feature.MONITORING, Feature.THANOS)
"""Long-term metrics."""
E = (Feature.MONITORING, Feature.METRICS_ENDPOINT)
Q = (Feature.INGRESS, Feature.MYSQL)

FLOWS = (
    *(
        flow(Pods(namespace=namespace), Network.DNS, DNS, "DNS names of services and buckets.")
        for namespace in WITH_PODS
    ),
    # The controller
    flow(
        CONTROLLER, Network.API_SERVER, HTTPS, "Reads the desired state, writes objects and status."
    ),
    flow(
        CONTROLLER,
        SERVERS,
        SQL,
        "Checks readiness, adds databases, drains replicas before removal.",
    ),
    flow(
        CONTROLLER,
        KEEPERS,
        tcp(9363),
        "Checks that Keeper members are in sync before adding or removing one.",
    ),
    flow(
        CONTROLLER,
        KEEPERS,
        tcp(9181),
        "Reads the members, copies definitions, and recovers a Keeper that lost its data.",
    ),
    flow(CONTROLLER, PROMETHEUS, PROMETHEUS_HTTP, "Load of services, for autoscaling.", M),
    flow(CONTROLLER, Network.POD_IDENTITY, CREDENTIALS, "Credentials for the two rows below."),
    flow(
        CONTROLLER,
        Network.ANYWHERE,
        HTTPS,
        "Object storage: deletes expired backups and the data of deleted warehouses; data keys.",
    ),
    # The activator, for services that are asleep
    flow(ACTIVATOR, Network.API_SERVER, HTTPS, "Watches services and requests that they wake up."),
    flow(ACTIVATOR, SERVERS, SQL + CLIENT_PORTS, "Forwards clients once their service is awake."),
    flow(INGRESS, ACTIVATOR, SLEEPERS, "Clients of sleeping services.", Feature.INGRESS),
    # The cluster autoscaler
    flow(CLUSTER_AUTOSCALER, Network.API_SERVER, HTTPS, "Reads pods and nodes, evicts pods.", N),
    flow(CLUSTER_AUTOSCALER, Network.POD_IDENTITY, CREDENTIALS, "Credentials for the cloud.", N),
    flow(
        CLUSTER_AUTOSCALER,
        Network.ANYWHERE,
        HTTPS,
        "Changes the size of node groups.",
        N,
    ),
    # ClickHouse
    flow(SERVERS, SERVERS, tcp(8123, 9000, 9009), "Distributed queries and part exchange."),
    flow(SERVERS, KEEPERS, tcp(9181), "Coordination of replicas, access, DDL."),
    flow(KEEPERS, KEEPERS, tcp(9234), "Raft between members."),
    flow(SERVERS, Network.POD_IDENTITY, CREDENTIALS, "Credentials for the buckets."),
    flow(
        SERVERS,
        Network.ANYWHERE,
        HTTPS,
        "Object storage: data, backups, tables that users read; data keys.",
    ),
    flow(SERVERS, Network.DESTINATIONS, (), "Brokers, databases and other sources of data."),
    flow(DEBEZIUM, Network.DESTINATIONS, (), "Reads PostgreSQL for a pipe."),
    flow(DEBEZIUM, SERVERS, tcp(HTTP_PORT), "Inserts the changes."),
    flow(COLLECTOR, Network.POD_IDENTITY, CREDENTIALS, "Credentials for the data bucket."),
    flow(COLLECTOR, Network.ANYWHERE, HTTPS, "Object storage: finds unreferenced objects."),
    *(
        flow(source, Network.OBJECT_STORE, (), "Object storage.", *features)
        for source, features in (
            *((each, ()) for each in (CONTROLLER, SERVERS, COLLECTOR)),
            *((each, L) for each in (PROMETHEUS, THANOS_STORE, THANOS_COMPACTOR)),
        )
    ),
    # Clients
    flow(Network.PUBLIC_CLIENTS, INGRESS, CLIENT_PORTS, "Clients, TLS only.", Feature.INGRESS),
    flow(Network.PRIVATE_CLIENTS, INGRESS, CLIENT_PORTS, "Clients, TLS only.", Feature.INGRESS),
    flow(Network.VPC, INGRESS, HEALTH, "The load balancers' health checks.", Feature.INGRESS),
    flow(INGRESS, SERVERS, SQL, "Client queries, routed by host name.", Feature.INGRESS),
    # Some network plugins evaluate policies before they translate a Service's address. While a
    # service is asleep, its address leads to the activator's ports, which the rules for its pods do
    # not cover.
    flow(INGRESS, Network.SERVICES, SQL, "Service discovery.", Feature.INGRESS),
    flow(INGRESS, Network.API_SERVER, HTTPS, "Learns of new services.", Feature.INGRESS),
    # MySQL clients
    flow(Network.PUBLIC_CLIENTS, INGRESS, tcp(MYSQL_TLS_PORT), "MySQL clients, TLS only.", *Q),
    flow(Network.PRIVATE_CLIENTS, INGRESS, tcp(MYSQL_TLS_PORT), "MySQL clients, TLS only.", *Q),
    flow(INGRESS, SERVERS, tcp(MYSQL_PORT), "MySQL clients, routed by host or user name.", *Q),
    flow(INGRESS, Network.SERVICES, tcp(MYSQL_PORT), "Service discovery for MySQL clients.", *Q),
    flow(ACTIVATOR, SERVERS, tcp(MYSQL_PORT), "MySQL clients of a service that woke.", *Q),
    # Metrics
    flow(PROMETHEUS, Network.API_SERVER, HTTPS, "Discovers pods and nodes.", M),
    flow(PROMETHEUS, Network.NODES, KUBELET, "CPU and memory of containers.", M),
    flow(PROMETHEUS, SERVERS, tcp(9363), "Metrics.", M),
    flow(PROMETHEUS, SERVERS, tcp(SIGNER_PORT), "Metrics of the signer.", M, Feature.SIGNER),
    flow(PROMETHEUS, KEEPERS, tcp(9363), "Metrics.", M),
    flow(PROMETHEUS, CONTROLLER, tcp(9100), "Metrics.", M),
    flow(PROMETHEUS, ACTIVATOR, tcp(9100), "Metrics.", M),
    flow(PROMETHEUS, STATE_EXPORTER, tcp(9100), "Metrics.", M),
    flow(PROMETHEUS, USAGE_SCRAPER, tcp(9100), "Metrics.", M),
    flow(PROMETHEUS, PROMETHEUS, PROMETHEUS_HTTP, "Metrics of Prometheus itself and its peer.", M),
    flow(PROMETHEUS, PROMETHEUS, THANOS_HTTP, "Metrics of the Thanos sidecar.", M, Feature.THANOS),
    flow(PROMETHEUS, ALERTMANAGER, ALERTMANAGER_HTTP, "Sends alerts, reads metrics.", M),
    flow(PROMETHEUS, KUBE_STATE_METRICS, tcp(8080), "Metrics about our custom resources.", M),
    flow(PROMETHEUS, GRAFANA, GRAFANA_HTTP, "Metrics.", M),
    flow(PROMETHEUS, CLUSTER_AUTOSCALER, tcp(8085), "Metrics.", M, N),
    flow(PROMETHEUS, INGRESS, tcp(9102), "Metrics.", M, Feature.INGRESS),
    flow(PROMETHEUS, Network.POD_IDENTITY, CREDENTIALS, "Credentials.", M, Feature.THANOS),
    flow(PROMETHEUS, Network.ANYWHERE, HTTPS, "Uploads metrics.", M, Feature.THANOS),
    # Long-term metrics
    flow(THANOS_QUERY, PROMETHEUS, tcp(10901), "Recent samples.", *L),
    flow(THANOS_QUERY, THANOS_STORE, tcp(10901), "Samples in the monitoring bucket.", *L),
    *(
        row
        for source, why in (
            (THANOS_STORE, "Reads metrics from the monitoring bucket."),
            (THANOS_COMPACTOR, "Merges, thins out and deletes metrics in the monitoring bucket."),
        )
        for row in (
            flow(source, Network.POD_IDENTITY, CREDENTIALS, "Credentials for the bucket.", *L),
            flow(source, Network.ANYWHERE, HTTPS, why, *L),
        )
    ),
    *(
        flow(PROMETHEUS, target, THANOS_HTTP, "Metrics.", *L)
        for target in (THANOS_QUERY, THANOS_STORE, THANOS_COMPACTOR)
    ),
    flow(GRAFANA, THANOS_QUERY, THANOS_HTTP, "Queries of dashboards.", *L),
    flow(USAGE_SCRAPER, THANOS_QUERY, THANOS_HTTP, "Sizes of the stored data.", *L),
    flow(TAILSCALE, THANOS_QUERY, THANOS_HTTP, "Metrics for approved engineers.", T, *L),
    # Scrapers outside the cluster
    flow(
        INGRESS,
        METRICS_ENDPOINT,
        tcp(METRICS_ENDPOINT_PORT),
        "Scrapers that have a token.",
        Feature.INGRESS,
        *E,
    ),
    flow(METRICS_ENDPOINT, PROMETHEUS, PROMETHEUS_HTTP, "Metrics of services.", *E),
    flow(PROMETHEUS, METRICS_ENDPOINT, tcp(9100), "Metrics.", *E),
    flow(KUBE_STATE_METRICS, Network.API_SERVER, HTTPS, "Watches our custom resources.", M),
    flow(ALERTMANAGER, ALERTMANAGER, GOSSIP, "Peers agree on who sends notifications.", M),
    flow(GRAFANA, PROMETHEUS, PROMETHEUS_HTTP, "Queries of dashboards.", M),
    # Logs
    flow(
        Pods(namespace=Namespace.LOGS), Network.DNS, DNS, "DNS name of the log store.", Feature.LOGS
    ),
    flow(
        LOG_AGENT,
        LOG_STORE,
        tcp(TCP_PORT),
        "Adds the lines of log files to the log store.",
        Feature.LOGS,
    ),
    flow(LOG_MANAGER, LOG_STORE, tcp(HTTP_PORT), "Creates the table, adds events.", Feature.LOGS),
    flow(LOG_MANAGER, Network.API_SERVER, HTTPS, "Reads events and access requests.", Feature.LOGS),
    flow(PROMETHEUS, LOG_AGENT, tcp(8888), "Metrics.", M, Feature.LOGS),
    flow(PROMETHEUS, LOG_MANAGER, tcp(9100), "Metrics.", M, Feature.LOGS),
    # The flows that leave the deployment
    flow(ALERTMANAGER, Network.ANYWHERE, HTTPS, "Alerts to the configured receiver.", M),
    flow(ALERTMANAGER, Network.ANYWHERE, MAIL, "Alerts by email.", M, Feature.ALERT_EMAIL),
    flow(STATE_EXPORTER, Network.API_SERVER, HTTPS, "Reads the state of services.", M),
    flow(STATE_EXPORTER, Network.POD_IDENTITY, CREDENTIALS, "Credentials for the queue.", M),
    flow(STATE_EXPORTER, Network.ANYWHERE, HTTPS, "State of services, for the operator.", M),
    flow(USAGE_SCRAPER, Network.API_SERVER, HTTPS, "Reads which replicas are running.", M),
    flow(USAGE_SCRAPER, PROMETHEUS, PROMETHEUS_HTTP, "Sizes of the stored data.", M),
    flow(USAGE_SCRAPER, Network.POD_IDENTITY, CREDENTIALS, "Credentials for the bucket.", M),
    flow(USAGE_SCRAPER, Network.ANYWHERE, HTTPS, "Usage data for the operator.", M),
    # Tailscale: outbound only, with access only to what an engineer needs for troubleshooting
    flow(TAILSCALE, Network.ANYWHERE, HTTPS, "Coordination server and relays.", T),
    flow(TAILSCALE, Network.ANYWHERE, STUN, "Finds a direct path to the other peer.", T),
    flow(
        TAILSCALE,
        Network.API_SERVER,
        HTTPS,
        "Its own state, and kubectl for approved engineers.",
        T,
    ),
    flow(TAILSCALE, PROMETHEUS, PROMETHEUS_HTTP, "Metrics for approved engineers.", T, M),
    flow(TAILSCALE, ALERTMANAGER, ALERTMANAGER_HTTP, "Alerts for approved engineers.", T, M),
    flow(TAILSCALE, GRAFANA, GRAFANA_HTTP, "Dashboards for approved engineers.", T, M),
)
TAILNET_TO_MONITORING = tuple(
    row for row in FLOWS if row.source == TAILSCALE and isinstance(row.target, Pods)
)


def declared_flows(features: frozenset[Feature]) -> tuple[Flow, ...]:
    """The rows that apply when exactly these parts are installed."""
    closed = TAILNET_TO_MONITORING if Feature.MONITORING_ON_REQUEST in features else ()
    return tuple(row for row in FLOWS if row.features <= features and row not in closed)
