"""Arguments of the monitoring layer."""

from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any

import pulumi

from clickhouse_byoc.components.earlier_arguments import (
    accepts_earlier,
    earlier_name,
    resolve_fields,
)
from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.components.kubernetes.cloud import ObjectStore
from clickhouse_byoc.components.kubernetes.deployment import Deployment


def __getattr__(name: str) -> Any:
    return earlier_name(name)


@dataclass(frozen=True, kw_only=True)
class PrometheusArgs:
    retention: timedelta = timedelta(days=15)
    """Retention on the volume; the monitoring bucket keeps samples longer."""
    volume_gib: int = 50
    """Volume size of each replica."""
    replicas: int = 1
    """Each replica collects all metrics, so a second one covers restarts of the first."""
    cpu: str = "500m"
    """CPU request of each replica, as a Kubernetes quantity."""
    cpu_limit: str = "2"
    """CPU limit of each replica."""
    memory: str = "2Gi"
    """Memory request and limit of each replica."""

    def __post_init__(self) -> None:
        if self.retention < timedelta(hours=30):
            raise ConfigError(
                "retention", f"{self.retention} is too short; autoscaling needs the last 30 hours"
            )


@dataclass(frozen=True, kw_only=True)
class EmailArgs:
    to: tuple[str, ...]
    """Addresses of the recipients."""
    sender: str
    """Address of the sender."""
    server: str
    """The server's host name and port. The connection is always encrypted."""
    user: str | None = None
    """User name at the server, if it needs a login."""
    password: pulumi.Input[str] | None = None
    """The password of `user`. It is a secret."""


@dataclass(frozen=True, kw_only=True)
class LongTermArgs:
    """Metrics in the monitoring bucket, if there is one."""

    retention: timedelta = timedelta(days=395)
    """The bucket's retention period."""
    full_resolution: timedelta | None = None
    """After this time, only one sample per 5 minutes and per hour is kept. None keeps all."""
    downsampling: bool = True
    """If true, one sample per 5 minutes and per hour is also stored, for queries over months."""
    compactor_volume_gib: int = 100
    """Must hold twice the samples of two weeks."""
    memory_gib: int = 1
    """Memory of the store gateway and of the compactor, each. The querier has half of it, and each
    sidecar a quarter."""

    def __post_init__(self) -> None:
        if self.full_resolution is None:
            return
        if not self.downsampling:
            raise ConfigError("full_resolution", "needs downsampling, or no samples remain")
        if self.full_resolution < MERGED:
            raise ConfigError(
                "full_resolution",
                f"{self.full_resolution} is too short; samples are first merged for"
                f" {MERGED.days} days",
            )


MERGED = timedelta(days=30)
"""Blocks of samples grow to two weeks, and are thinned out after that."""


@dataclass(frozen=True, kw_only=True)
class AlertmanagerArgs:
    """Without any receiver, alerts stay in Alertmanager."""

    webhook_url: pulumi.Input[str] | None = None
    """A secret."""
    operator_webhook_url: pulumi.Input[str] | None = None
    """The webhook of the operator, who gets the same alerts. It is a secret."""
    email: EmailArgs | None = None
    """Alerts by email."""
    volume_gib: int = 5
    """Volume size of each replica."""
    replicas: int = 1
    """Number of replicas. They agree on which one sends a notification."""

    @property
    def has_receiver(self) -> bool:
        receivers = (self.webhook_url, self.operator_webhook_url, self.email)
        return any(each is not None for each in receivers)


@dataclass(frozen=True, kw_only=True)
class GrafanaArgs:
    """The password comes from `admin_password` or `existing_secret`, or is generated in the pod."""

    admin_password: pulumi.Input[str] | None = None
    """The password of the user admin. It is a secret."""
    existing_secret: str | None = None
    """Secret in byoc-monitoring with the key admin-password."""

    def __post_init__(self) -> None:
        if self.admin_password is not None and self.existing_secret is not None:
            raise ConfigError("grafana", "set admin_password or existing_secret, not both")


@accepts_earlier({"state_role_arn": "state_writer", "usage_role_arn": "usage_writer"})
@dataclass(frozen=True, kw_only=True)
class TelemetryArgs:
    """Destinations of telemetry, besides alerts. If not set, it does not leave the deployment."""

    state_queue_url: pulumi.Input[str] | None = None
    """The operator's queue for the state of services."""
    state_writer: pulumi.Input[str] | None = None
    """The operator's identity that may write to the queue; the pod's own by default."""
    usage_bucket: pulumi.Input[str] | None = None
    """The operator's bucket for the CPU and memory that services used per hour."""
    usage_prefix: str = "usage/"
    """The folder in `usage_bucket`."""
    usage_writer: pulumi.Input[str] | None = None
    """The operator's identity that may write to the bucket; the pod's own by default."""


@dataclass(frozen=True, kw_only=True)
class MonitoringArgs:
    deployment: Deployment
    """The `ClusterDescription` of your cluster."""
    storage_class: str | None = None
    """A storage class of the cluster for the volumes. By default `Foundation` creates one."""
    prometheus: PrometheusArgs = field(default_factory=PrometheusArgs)
    """Size and retention of Prometheus."""
    thanos: ObjectStore | None = None
    """Long-term storage, accessed with the pod identity of byoc-monitoring/prometheus."""
    long_term: LongTermArgs = field(default_factory=LongTermArgs)
    """Retention and size of Thanos. It has no effect without `thanos`."""
    alertmanager: AlertmanagerArgs = field(default_factory=AlertmanagerArgs)
    """Receivers of alerts."""
    grafana: GrafanaArgs | None = field(default_factory=GrafanaArgs)
    """None disables Grafana."""
    kube_state_metrics: bool = True
    """Whether to install kube-state-metrics, which the alerts about pods and volume claims need."""
    telemetry: TelemetryArgs = field(default_factory=TelemetryArgs)
    """Destinations of state and usage data. Only a whole deployment has such data."""
    await_workloads: bool = True
    """Whether the update waits until the pods are ready."""
    after: tuple[pulumi.Resource, ...] = ()
    """Resources that must exist first, among them a `Foundation`."""

    def __post_init__(self) -> None:
        resolve_fields(self, "thanos")
        if not self.deployment.has_platform and self.telemetry != TelemetryArgs():
            raise ConfigError("telemetry", "reports on the warehouses of a `Deployment`; remove it")

    @property
    def volumes_class(self) -> str:
        return self.storage_class or self.deployment.storage_class_name
