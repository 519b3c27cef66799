"""Arguments of the layer that collects logs."""

from dataclasses import dataclass

import pulumi

from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.names import LogScope


@dataclass(frozen=True, kw_only=True)
class LogsArgs:
    deployment: Deployment
    retention_days: int = 14
    scope: LogScope = LogScope.CLUSTER
    events: bool = True
    """Whether Kubernetes events are stored as well."""
    await_workloads: bool = True
    readers: str | None = None
    """This says who may read the objects of this layer, as in `PlatformArgs`."""
    after: tuple[pulumi.Resource, ...] = ()
    """Resources that must exist first: `Platform.foundation`."""

    def __post_init__(self) -> None:
        if self.retention_days < 1:
            raise ConfigError("retention_days", f"{self.retention_days} is less than one day")
