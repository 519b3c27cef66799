"""All alerts: critical ones need action now, others need someone to look.

Every rule names its target. Otherwise it could not fire when the target is gone.
"""

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.monitoring.outage_alerts import OUTAGE_ALERTS
from clickhouse_byoc.components.kubernetes.monitoring.pipe_alerts import PIPE_ALERTS
from clickhouse_byoc.components.kubernetes.monitoring.platform_alerts import (
    GENERAL_ALERTS,
    NODE_ALERTS,
    PLATFORM_ALERTS,
)
from clickhouse_byoc.components.kubernetes.monitoring.rules import Alert
from clickhouse_byoc.components.kubernetes.monitoring.service_alerts import SERVICE_ALERTS

ALERTS = (
    *OUTAGE_ALERTS,
    *SERVICE_ALERTS,
    *PIPE_ALERTS,
    *NODE_ALERTS,
    *PLATFORM_ALERTS,
    *GENERAL_ALERTS,
)


def alerts_of(deployment: Deployment) -> tuple[Alert, ...]:
    """Leaves out the alerts about parts that are not installed."""
    rows = ALERTS if deployment.has_platform else (*NODE_ALERTS, *GENERAL_ALERTS)
    return tuple(each for each in rows if each.needs in (None, *deployment.features))
