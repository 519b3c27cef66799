"""What Prometheus scrapes."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

import yaml

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.monitoring.args import PrometheusArgs
from clickhouse_byoc.components.kubernetes.monitoring.rules import duration
from clickhouse_byoc.components.kubernetes.names import PART_OF, Feature, Namespace
from clickhouse_byoc.contract.names import SIGNER_CONTAINER

SCRAPE_INTERVAL = timedelta(seconds=15)
RULES_FILE = "rules.yaml"
TOKEN_FOLDER = "/var/run/secrets/kubernetes.io/serviceaccount"  # noqa: S105 - a path
KUBE_STATE_METRICS = "kube-state-metrics"
THANOS = "thanos"
THANOS_PORT_NAME = "thanos-http"
POD = "__meta_kubernetes_pod"

# Our pods name their metrics port in annotations; ClickHouse pods by the name of the port.
METRICS_PORT = {
    "source_labels": [f"{POD}_annotation_prometheus_io_scrape", f"{POD}_container_port_name"],
    "regex": "true;.*|;metrics",
    "action": "keep",
}

Choose = Callable[[str, str], dict[str, Any]]


@dataclass(frozen=True, kw_only=True)
class KubeletPage:
    """Metrics to keep from a kubelet endpoint, which has many more."""

    job: str
    path: str
    series: str


KUBELET_PAGES = (
    KubeletPage(
        job="volumes", path="/metrics", series="kubelet_volume_stats_(available|capacity)_bytes"
    ),
    KubeletPage(
        job="resources",
        path="/metrics/resource",
        series="container_(cpu_usage_seconds_total|memory_working_set_bytes)",
    ),
    KubeletPage(
        job="containers",
        path="/metrics/cadvisor",
        series="container_(memory_rss|oom_events_total|spec_memory_limit_bytes"
        "|cpu_cfs_throttled_periods_total|cpu_cfs_periods_total)",
    ),
)


@dataclass(frozen=True, kw_only=True)
class PodLabel:
    """A label of all series of a pod, and its source."""

    name: str
    source: str


POD_LABELS = (
    PodLabel(name="namespace", source="__meta_kubernetes_namespace"),
    PodLabel(name="pod", source=f"{POD}_name"),
    PodLabel(name="node", source=f"{POD}_node_name"),
    PodLabel(name="app", source=f"{POD}_label_app_kubernetes_io_name"),
    PodLabel(name="warehouse", source=f"{POD}_label_byoc_clickhouse_dev_warehouse"),
    PodLabel(name="service", source=f"{POD}_label_byoc_clickhouse_dev_service"),
    PodLabel(name="replica", source=f"{POD}_label_byoc_clickhouse_dev_replica"),
)


def prometheus_document(deployment: Deployment, settings: PrometheusArgs) -> str:
    """The configuration, for Prometheus 3.11 and later."""
    retention = {
        "time": duration(settings.retention),
        # Leaves space for the write-ahead log and compaction.
        "size": f"{settings.volume_gib * 8 // 10}GB",
    }
    agents = (Namespace.LOGS,) if Feature.LOGS in deployment.features else ()
    namespaces = deployment.monitored_namespaces
    has_signer = Feature.SIGNER in deployment.features
    verifies = deployment.cloud.guest is None or deployment.cloud.guest.verifies_kubelets
    document = {
        "global": {
            "scrape_interval": duration(SCRAPE_INTERVAL),
            "scrape_timeout": "10s",
            "evaluation_interval": duration(SCRAPE_INTERVAL),
            "external_labels": {
                "deployment": deployment.name,
                "region": deployment.region,
                "prometheus_replica": "${POD_NAME}",
            },
        },
        "storage": {"tsdb": {"retention": retention}},
        "rule_files": [RULES_FILE],
        "alerting": alerting(),
        "scrape_configs": [
            pods_job("pods", drop, KUBE_STATE_METRICS, *namespaces, *agents),
            # Its series are about other pods, so their labels are kept instead of its own.
            pods_job(KUBE_STATE_METRICS, keep, KUBE_STATE_METRICS, *namespaces)
            | {"honor_labels": True},
            thanos_job(),
            *([signer_job()] if has_signer else ()),
            *(kubelet_job(page, namespaces, verifies=verifies) for page in KUBELET_PAGES),
        ],
    }
    return yaml.safe_dump(document, sort_keys=False, width=1000)


def alerting() -> dict[str, Any]:
    """Sends every alert to all Alertmanager pods, which remove duplicates."""
    return {
        "alert_relabel_configs": [{"action": "labeldrop", "regex": "prometheus_replica"}],
        "alertmanagers": [
            {
                "kubernetes_sd_configs": [discovery("pod", [Namespace.MONITORING])],
                "relabel_configs": [
                    keep(f"{POD}_label_app_kubernetes_io_name", "alertmanager"),
                    keep(f"{POD}_container_port_name", "http"),
                ],
            }
        ],
    }


def pods_job(name: str, chosen: Choose, of: str, *namespaces: Namespace) -> dict[str, Any]:
    """Pods in our namespaces that have a metrics port."""
    return {
        "job_name": name,
        "kubernetes_sd_configs": [discovery("pod", list(namespaces))],
        "relabel_configs": [
            METRICS_PORT,
            keep(f"{POD}_label_app_kubernetes_io_part_of", PART_OF),
            # Pods that cannot start count as down; completed pods are ignored.
            drop(f"{POD}_phase", "Succeeded|Failed"),
            chosen(f"{POD}_label_app_kubernetes_io_name", of),
            {
                "source_labels": [f"{POD}_annotation_prometheus_io_path"],
                "regex": "(.+)",
                "target_label": "__metrics_path__",
            },
            {
                "source_labels": [f"{POD}_ip", f"{POD}_annotation_prometheus_io_port"],
                "regex": "(.+);(.+)",
                "replacement": "$1:$2",
                "target_label": "__address__",
            },
            *pod_labels(),
        ],
    }


def pod_labels() -> list[dict[str, Any]]:
    return [{"source_labels": [label.source], "target_label": label.name} for label in POD_LABELS]


def thanos_job() -> dict[str, Any]:
    """Thanos runs in the Prometheus pods, whose annotations only describe Prometheus."""
    return {
        "job_name": THANOS,
        "kubernetes_sd_configs": [discovery("pod", [Namespace.MONITORING])],
        "relabel_configs": [
            keep(f"{POD}_container_port_name", THANOS_PORT_NAME),
            keep(f"{POD}_label_app_kubernetes_io_part_of", PART_OF),
            drop(f"{POD}_phase", "Succeeded|Failed"),
            *pod_labels(),
        ],
    }


def signer_job() -> dict[str, Any]:
    """The job omits the label `app`, so that no rule mistakes the signer for a server."""
    return {
        "job_name": SIGNER_CONTAINER,
        "kubernetes_sd_configs": [discovery("pod", [Namespace.CLICKHOUSE])],
        "relabel_configs": [
            keep(f"{POD}_container_port_name", SIGNER_CONTAINER),
            keep(f"{POD}_phase", "Running"),
            *(each for each in pod_labels() if each["target_label"] != "app"),
        ],
    }


def kubelet_job(
    page: KubeletPage, namespaces: tuple[Namespace, ...], *, verifies: bool
) -> dict[str, Any]:
    """Keeps only series that rules and dashboards use, and only for our own pods."""
    tls = {"ca_file": f"{TOKEN_FOLDER}/ca.crt"} if verifies else {"insecure_skip_verify": True}
    return {
        "job_name": page.job,
        "scheme": "https",
        "metrics_path": page.path,
        "authorization": {"credentials_file": f"{TOKEN_FOLDER}/token"},
        "tls_config": tls,
        "kubernetes_sd_configs": [discovery("node", [])],
        "relabel_configs": [
            {"source_labels": ["__meta_kubernetes_node_name"], "target_label": "node"}
        ],
        "metric_relabel_configs": [
            keep("__name__", page.series),
            keep("namespace", "|".join(namespaces)),
        ],
    }


def discovery(role: str, namespaces: list[Namespace]) -> dict[str, Any]:
    names = [str(name) for name in namespaces]
    return {"role": role, **({"namespaces": {"names": names}} if names else {})}


def keep(source: str, regex: str) -> dict[str, Any]:
    return {"source_labels": [source], "regex": regex, "action": "keep"}


def drop(source: str, regex: str) -> dict[str, Any]:
    return {"source_labels": [source], "regex": regex, "action": "drop"}
