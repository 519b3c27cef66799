"""Destinations of state and usage data on Azure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.azure.identifiers import Guid
from clickhouse_byoc.infra.config.monitoring import CloudMonitoringConfig
from clickhouse_byoc.infra.config.section import Finding, pattern_validator

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig

IN_ACCOUNT = r"[a-z0-9]{3,24}\.[a-z0-9][a-z0-9-]{1,61}[a-z0-9]"

Queue = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            IN_ACCOUNT, "is not a Storage queue", "Use account.queue, such as acmeoperator.state"
        )
    ),
]


class MonitoringConfig(CloudMonitoringConfig):
    state_queue: Queue | None = Field(
        None,
        description="The operator's Storage queue for the state of services, as account.queue. If"
        " not set, no state leaves the deployment",
    )
    state_client_id: Guid | None = Field(
        None,
        description="The operator's identity that may write to the queue. It needs a federated"
        " credential for the pod",
    )
    usage_client_id: Guid | None = Field(
        None,
        description="The operator's identity that may write to the bucket. It needs a federated"
        " credential for the pod",
    )
    operator_tenant: Guid | None = Field(
        None, description="Tenant of these two identities; the deployment's by default"
    )


def check_telemetry(config: AzureStackConfig) -> Iterator[Finding]:
    monitoring = config.monitoring
    if monitoring.usage_bucket and not re.fullmatch(IN_ACCOUNT, monitoring.usage_bucket):
        yield Finding(
            ("monitoring", "usageBucket"),
            "is not a container",
            "Use account.container, such as acmeoperator.usage",
        )
    for place, target, key, client_id in (
        ("stateQueue", monitoring.state_queue, "stateClientId", monitoring.state_client_id),
        ("usageBucket", monitoring.usage_bucket, "usageClientId", monitoring.usage_client_id),
    ):
        if target is not None and client_id is None:
            yield Finding(
                ("monitoring", key),
                f"although monitoring.{place} is set",
                "Set it to the client ID of the operator's identity that may write there",
                also=(("monitoring", place),),
            )
