"""Destinations of state and usage data on Google Cloud."""

from typing import Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.gcp.identifiers import PROJECT, ServiceAccountEmail
from clickhouse_byoc.infra.config.monitoring import CloudMonitoringConfig
from clickhouse_byoc.infra.config.section import pattern_validator

Topic = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            rf"projects/{PROJECT}/topics/[A-Za-z][A-Za-z0-9._~+-]{{2,254}}",
            "is not the full name of a Pub/Sub topic",
            "Use a name such as projects/acme-operator/topics/state",
        )
    ),
]


class MonitoringConfig(CloudMonitoringConfig):
    state_topic: Topic | None = Field(
        None,
        description="The operator's Pub/Sub topic for the state of services. If not set, no state"
        " leaves the deployment",
    )
    state_service_account: ServiceAccountEmail | None = Field(
        None,
        description="The operator's service account that may publish to the topic; the pod's own"
        " identity by default",
    )
    usage_service_account: ServiceAccountEmail | None = Field(
        None,
        description="The operator's service account that may write to the bucket; the pod's own"
        " identity by default",
    )
