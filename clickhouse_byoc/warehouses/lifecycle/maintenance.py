"""Applies a warehouse's maintenance window to its services after a new release."""

from dataclasses import replace
from datetime import datetime

from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.service_status import Phase
from clickhouse_byoc.contract.timestamps import format_timestamp
from clickhouse_byoc.scaling.renewal import defer, deferred_replicas, is_due
from clickhouse_byoc.scaling.replicas import ObservedReplicas
from clickhouse_byoc.scaling.upgrading import Currency
from clickhouse_byoc.warehouses.lifecycle.phases import ASLEEP
from clickhouse_byoc.warehouses.lifecycle.status import Condition


def within_window(
    seen: ObservedReplicas, warehouse: Warehouse | None, previous: Phase | None, now: datetime
) -> ObservedReplicas:
    """A sleeping service wakes first, so that new replicas find others to copy from."""
    if warehouse is None or warehouse.window is None:
        return seen
    return seen if is_due(seen, warehouse.window, now) and previous not in ASLEEP else defer(seen)


def with_quorum_if_due(service: Service, warehouse: Warehouse | None, now: datetime) -> Service:
    """Ends the wait of an earlier release's service for the default quorum. Its status records
    that. A service that has chosen has nothing to wait for."""
    is_open = warehouse is not None and (warehouse.window is None or warehouse.window.is_open(now))
    waits = service.zone_safe_inserts is None and not service.read_only and not is_open
    return replace(service, awaits_quorum=False) if service.awaits_quorum and not waits else service


def wakes_for_window(seen: ObservedReplicas, warehouse: Warehouse | None, now: datetime) -> bool:
    """A service that always sleeps during the window would otherwise never get a new release."""
    window = warehouse.window if warehouse else None
    return window is not None and window.is_open(now) and bool(deferred_replicas(seen))


def release_conditions(
    seen: ObservedReplicas, warehouse: Warehouse | None, now: datetime
) -> list[Condition]:
    """Returns a condition only while replicas wait for the maintenance window."""
    window, waiting = warehouse.window if warehouse else None, deferred_replicas(seen)
    if window is None or not waiting:
        return []
    when = (
        "is open, once the service runs"
        if window.is_open(now)
        else f"opens at {format_timestamp(window.next_opening(now))}"
    )
    return [
        Condition(
            type="UpToDate",
            holds=False,
            reason=Currency.WAITS_FOR_WINDOW.value,
            message=f"a new release changes the settings of {', '.join(r.rid for r in waiting)}:"
            f" they are replaced in the maintenance window, which {when}; restart the service to"
            " replace them now",
        )
    ]
