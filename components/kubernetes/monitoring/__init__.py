from clickhouse_byoc.components.earlier_arguments import earlier_name
from clickhouse_byoc.components.kubernetes.monitoring.args import (
    AlertmanagerArgs,
    EmailArgs,
    GrafanaArgs,
    LongTermArgs,
    MonitoringArgs,
    PrometheusArgs,
    TelemetryArgs,
)
from clickhouse_byoc.components.kubernetes.monitoring.layer import Monitoring

__all__ = [
    "AlertmanagerArgs",
    "EmailArgs",
    "GrafanaArgs",
    "LongTermArgs",
    "Monitoring",
    "MonitoringArgs",
    "PrometheusArgs",
    "TelemetryArgs",
]


def __getattr__(name: str) -> object:
    return earlier_name(name)
