"""Collection of logs inside the deployment."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pydantic import Field

from clickhouse_byoc.components.kubernetes.names import LogScope
from clickhouse_byoc.contract.limits import MIN_MEMORY_GIB
from clickhouse_byoc.contract.names import LOG_STORE
from clickhouse_byoc.infra.config.section import Finding, Section
from clickhouse_byoc.infra.config.warehouses import ReplicaMemory

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig

OTHER_NAME = "Use another name, or set monitoring.logs.enabled: false"


class LogsConfig(Section):
    enabled: bool = Field(
        False, description="Store the logs of all pods in a warehouse of the deployment"
    )
    memory_gib: ReplicaMemory = Field(
        MIN_MEMORY_GIB,
        description="Initial memory of each of the two replicas of the log store in GiB",
    )
    retention_days: int = Field(14, ge=1, le=365, description="Days to keep logs")
    scope: LogScope = Field(
        LogScope.CLUSTER,
        description="Whose pods: cluster (all in the cluster) or deployment (only those of the"
        " deployment)",
    )
    events: bool = Field(True, description="Also store Kubernetes events")


def check_logs(config: AnyConfig) -> Iterator[Finding]:
    if not config.monitoring.logs.enabled:
        return
    switch = ("monitoring", "logs", "enabled")
    for index, warehouse in enumerate(config.warehouses):
        services = [service.name for service in warehouse.services]
        path = ("warehouses", index)
        if warehouse.name == LOG_STORE:
            yield Finding((*path, "name"), "is the name of the log store", OTHER_NAME, (switch,))
        if LOG_STORE in services:
            place = (*path, "services", services.index(LOG_STORE), "name")
            yield Finding(place, "is the name of the log store", OTHER_NAME, (switch,))
