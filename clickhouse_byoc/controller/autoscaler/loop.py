"""Run autoscaling ticks for as long as the controller runs."""

from __future__ import annotations

import asyncio
from datetime import timedelta

import structlog

from clickhouse_byoc.controller.autoscaler.autoscaler import Autoscaler
from clickhouse_byoc.controller.cluster import ClusterError

TICK_INTERVAL = timedelta(seconds=60)

log = structlog.get_logger("autoscaler")


async def tick_forever(autoscaler: Autoscaler, every: timedelta = TICK_INTERVAL) -> None:
    """A failed tick is only logged here. The next one does not depend on it."""
    while True:
        try:
            await asyncio.to_thread(autoscaler.tick)
        except ClusterError as error:
            autoscaler.instruments.failures.labels("cluster").inc()
            log.warning("tick failed", error=str(error))
        except Exception:
            autoscaler.instruments.failures.labels("unexpected").inc()
            log.exception("unexpected error in tick")
        await asyncio.sleep(every.total_seconds())
