"""Metrics, alerts and telemetry."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.alert_email import AlertEmailConfig
from clickhouse_byoc.infra.config.aws.identifiers import RoleArn
from clickhouse_byoc.infra.config.logs import LogsConfig
from clickhouse_byoc.infra.config.section import Finding, Secret, SecretText, Section, wrong

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig
    from clickhouse_byoc.infra.config.stack import AwsStackConfig


def _webhook(value: Secret) -> Secret:
    if value.text is not None and not value.text.startswith("https://"):
        raise wrong(
            "is not an https URL", "Set an https URL with pulumi config set --secret --path"
        )
    return value


MIN_TOKEN_LENGTH = 24


def _tokens(value: Secret) -> Secret:
    tokens = None if value.text is None else value.text.split()
    if tokens is not None and (not tokens or min(map(len, tokens)) < MIN_TOKEN_LENGTH):
        raise wrong(
            "has a token that could be guessed",
            f"Use at least {MIN_TOKEN_LENGTH} random letters, such as: openssl rand -hex 24",
        )
    return value


class SharedMonitoringConfig(Section):
    """Keys of every cloud."""

    enabled: bool = Field(True, description="Install the monitoring stack")
    local_retention_days: int = Field(
        15, ge=2, le=365, description="Days that Prometheus keeps samples on its volume"
    )
    volume_gib: int = Field(
        50, ge=5, le=16384, description="Volume size of a Prometheus replica in GiB"
    )
    memory_gib: int = Field(
        2,
        ge=1,
        le=256,
        description="Memory of a Prometheus replica in GiB. Above 8, its CPU grows too; see"
        " monitoring.md",
    )
    replicas: int = Field(1, ge=1, le=3, description="Number of Prometheus replicas")
    long_term: bool = Field(
        True, description="Store metrics in the monitoring bucket for retention.metricsDays"
    )
    full_resolution_days: int | None = Field(
        None,
        ge=30,
        le=3650,
        description="Days after which the monitoring bucket keeps only one sample per 5 minutes and"
        " per hour. If not set, it keeps all samples for retention.metricsDays",
    )
    downsampling: bool = Field(
        True,
        description="Also store one sample per 5 minutes and per hour, for fast queries over"
        " months. Together they take up to twice the space of the samples themselves",
    )
    compactor_volume_gib: int | None = Field(
        None,
        ge=10,
        le=16384,
        description="Volume size of the compactor in GiB, which needs twice the samples of two"
        " weeks. If not set, twice volumeGib",
    )
    long_term_memory_gib: int = Field(
        1,
        ge=1,
        le=64,
        description="Memory in GiB of the store gateway, which reads the monitoring bucket, and of"
        " the compactor, each. The querier has half of it, and each sidecar a quarter",
    )
    scrape_tokens: Annotated[SecretText, AfterValidator(_tokens)] | None = Field(
        None,
        description="Tokens (a secret), separated by spaces. Each one lets a scraper read the"
        " metrics of all services at https://metrics.<domain>:8443/metrics",
    )
    grafana: bool = Field(True, description="Install Grafana")
    kube_state_metrics: bool = Field(
        True,
        description="Install kube-state-metrics. Without it, there are no alerts about pending"
        " volumes, restarting containers and containers that ran out of memory",
    )
    alert_webhook: Annotated[SecretText, AfterValidator(_webhook)] | None = Field(
        None,
        description="https URL (a secret) that receives alerts. Without a receiver, no alerts"
        " leave the deployment",
    )
    operator_webhook: Annotated[SecretText, AfterValidator(_webhook)] | None = Field(
        None, description="https URL (a secret) at which the operator receives the same alerts"
    )
    alert_email: AlertEmailConfig | None = Field(None, description="Alerts by email")
    alert_email_password: SecretText | None = Field(
        None, description="Password (a secret) of alertEmail.user"
    )
    logs: LogsConfig = Field(
        LogsConfig.model_construct(), description="Collection of logs inside the deployment"
    )


class CloudMonitoringConfig(SharedMonitoringConfig):
    """Keys of the clouds in which a deployment can have an operator."""

    usage_bucket: str | None = Field(
        None,
        description="The operator's bucket for usage data. If not set, no usage data leaves the"
        " deployment",
    )


class MonitoringConfig(CloudMonitoringConfig):
    state_queue_url: str | None = Field(
        None,
        description="The operator's SQS queue for the state of services. If not set, no state"
        " leaves the deployment",
    )
    state_role_arn: RoleArn | None = Field(
        None,
        description="The operator's role that may write to the queue; its name ends with"
        " -state-exporter",
    )
    usage_role_arn: RoleArn | None = Field(
        None,
        description="The operator's role that may write to the bucket; its name ends with"
        " -clickhouse-scraper",
    )


def check_long_term(config: AnyConfig) -> Iterator[Finding]:
    monitoring, metrics_days = config.monitoring, config.retention.metrics_days
    full_days, path = monitoring.full_resolution_days, ("monitoring", "fullResolutionDays")
    if full_days is None:
        return
    if not monitoring.downsampling:
        yield Finding(
            path,
            "would delete all samples, because downsampling is off",
            "Remove it, or set monitoring.downsampling to true",
            (("monitoring", "downsampling"),),
        )
    if full_days > metrics_days:
        yield Finding(
            path,
            "is longer than metrics are kept",
            f"Use at most retention.metricsDays, which is {metrics_days}",
            (("retention", "metricsDays"),),
        )


def check_scrape_tokens(config: AnyConfig) -> Iterator[Finding]:
    if config.monitoring.scrape_tokens is None:
        return
    path = ("monitoring", "scrapeTokens")
    if not config.monitoring.enabled:
        also = (("monitoring", "enabled"),)
        yield Finding(path, "has no effect without monitoring", "Remove it", also)
    elif config.endpoints.domain is None:
        yield Finding(
            path,
            "needs a host name for the endpoint",
            "Set endpoints.domain",
            (("endpoints", "domain"),),
        )


def check_telemetry(config: AwsStackConfig) -> Iterator[Finding]:
    """The permissions of the pods allow them to assume only these roles of the operator."""
    monitoring, operator = config.monitoring, config.access.operator_account
    for name, role_arn, suffix in (
        ("stateRoleArn", monitoring.state_role_arn, "-state-exporter"),
        ("usageRoleArn", monitoring.usage_role_arn, "-clickhouse-scraper"),
    ):
        if role_arn is None:
            continue
        path, also = ("monitoring", name), (("access", "operatorAccount"),)
        example = f"arn:aws:iam::{operator or '222222222222'}:role/name{suffix}"
        if operator is None:
            yield Finding(path, "needs an operator", "Set access.operatorAccount as well", also)
        elif role_arn.split(":")[4] != operator or not role_arn.endswith(suffix):
            yield Finding(
                path,
                "is not a role of the operator that pods may assume",
                f"Use a role such as {example}",
                also,
            )
