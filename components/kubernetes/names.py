"""Names shared by several layers and by the programs in the cluster."""

from enum import StrEnum

from clickhouse_byoc.contract import names
from clickhouse_byoc.contract.names import POOL_LABEL as POOL_LABEL

API_GROUP = names.GROUP
PART_OF = "clickhouse-byoc"

DEPLOYMENT_CONFIG_MAP = names.FACTS
CONFIG_HASH_ANNOTATION = f"{API_GROUP}/config-hash"

DEFAULT_TLS_SECRET = "ingress-tls"  # noqa: S105 - the name of a Secret, not its content

LOGIN_SERVER = r"https://[A-Za-z0-9.-]+(:443)?/?"
"""URL of a tailnet's coordination server. The router's network policy allows no other port."""
LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory"


class Namespace(StrEnum):
    SYSTEM = names.SYSTEM_NAMESPACE
    MONITORING = names.MONITORING_NAMESPACE
    TAILSCALE = names.TAILSCALE_NAMESPACE
    INGRESS = names.INGRESS_NAMESPACE
    CLICKHOUSE = names.NAMESPACE
    ACCESS = names.ACCESS_NAMESPACE
    """Sessions of people, without pods."""
    LOGS = names.LOGS_NAMESPACE
    """The agents that read log files. It only exists if logs are collected."""


PERMANENT = tuple(name for name in Namespace if name is not Namespace.LOGS)
WITH_PODS = tuple(name for name in PERMANENT if name is not Namespace.ACCESS)


class Feature(StrEnum):
    """Optional parts. Connections to parts that are not installed are denied."""

    INGRESS = "ingress"
    MYSQL = "mysql"
    """The ingress has a port for MySQL clients."""
    MONITORING = "monitoring"
    THANOS = "thanos"
    METRICS_ENDPOINT = "metrics-endpoint"
    ALERT_EMAIL = "alert-email"
    TAILSCALE = "tailscale"
    MONITORING_ON_REQUEST = "monitoring-on-request"
    """The tailnet reaches monitoring only while an access request for metrics is active."""
    CLUSTER_AUTOSCALER = "cluster-autoscaler"
    LOGS = "logs"
    SIGNER = "signer"
    """Servers have a sidecar that renews the credentials of their disks."""
    SIGNATURES = "signatures"
    """These credentials are signatures that expire."""
    BUCKET_KEYS = "bucket-keys"
    """These credentials are keys that their owner can rotate."""


class Pool(StrEnum):
    SYSTEM = "system"
    WORKLOAD = "workload"


class Priority(StrEnum):
    """Priority classes, in the order in which pods are evicted when nodes are full."""

    OBSERVABILITY = "byoc-observability"
    CONTROL = "byoc-control"
    DATA = "byoc-data"


class ServiceAccount(StrEnum):
    CLICKHOUSE_SERVER = names.SERVER_ACCOUNT
    CLICKHOUSE_KEEPER = "clickhouse-keeper"
    CLICKHOUSE_COLLECTOR = "clickhouse-collector"
    DEBEZIUM = "debezium"
    CONTROLLER = "controller"
    ACTIVATOR = "activator"
    STATE_EXPORTER = "state-exporter"
    USAGE_SCRAPER = "usage-scraper"
    PROMETHEUS = "prometheus"
    THANOS_QUERY = "thanos-query"
    METRICS_ENDPOINT = "metrics-endpoint"
    ALERTMANAGER = "alertmanager"
    GRAFANA = "grafana"
    KUBE_STATE_METRICS = "kube-state-metrics"
    INGRESS = "ingress"
    TAILSCALE = "tailscale"
    CLUSTER_AUTOSCALER = "cluster-autoscaler"
    LOG_AGENT = "log-agent"
    LOG_MANAGER = "log-manager"


class ImageName(StrEnum):
    CLICKHOUSE_SERVER = "clickhouse-server"
    CLICKHOUSE_KEEPER = "clickhouse-keeper"
    CONTROL = "control"
    PROMETHEUS = "prometheus"
    ALERTMANAGER = "alertmanager"
    THANOS = "thanos"
    GRAFANA = "grafana"
    KUBE_STATE_METRICS = "kube-state-metrics"
    HAPROXY = "haproxy"
    TRAEFIK = "traefik"
    """No longer used. Stack files of earlier releases may name it."""
    TAILSCALE = "tailscale"
    CLUSTER_AUTOSCALER = "cluster-autoscaler"
    OTEL_COLLECTOR = "otel-collector"
    DEBEZIUM = "debezium"


class LogScope(StrEnum):
    """Namespaces whose container logs are collected."""

    CLUSTER = "cluster"
    DEPLOYMENT = "deployment"


class Autoscaling(StrEnum):
    """Upper limit for the autoscaling mode of services."""

    OFF = "off"
    RECOMMEND = "recommend"
    APPLY = "apply"
