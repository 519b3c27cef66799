"""Whether a service is healthy, from its state and what monitoring knows."""

from __future__ import annotations

from clickhouse_byoc.operations.alerts import Verdict
from clickhouse_byoc.server.services.service_state import ServiceState

BROKEN = (ServiceState.DEGRADED, ServiceState.FAILED)
WITH_REPLICAS = (ServiceState.RUNNING, ServiceState.PARTIALLY_RUNNING, ServiceState.DEGRADED)


def service_verdict(
    state: ServiceState, by_alerts: Verdict, *, change_failed: bool, is_measured: bool
) -> Verdict:
    """The state counts too, because alerts take minutes to fire. The absence of alerts means health
    only if the service is measured.
    """
    if state in BROKEN or by_alerts is Verdict.CRITICAL:
        return Verdict.CRITICAL
    if state is ServiceState.PARTIALLY_RUNNING or change_failed or by_alerts is Verdict.WARNING:
        return Verdict.WARNING
    if by_alerts is Verdict.UNKNOWN:
        return Verdict.UNKNOWN
    if state not in WITH_REPLICAS:
        return Verdict.INACTIVE
    return Verdict.HEALTHY if is_measured else Verdict.UNKNOWN
