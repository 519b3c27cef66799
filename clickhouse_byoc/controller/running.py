"""Run the controller: first list everything, then process passes until stopped."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import timedelta

import structlog

from clickhouse_byoc.controller.cluster import ClusterError
from clickhouse_byoc.controller.kubernetes.cached_client import CachedKube
from clickhouse_byoc.controller.operator import Operator

SYNC_TIMEOUT = timedelta(minutes=2)
"""After this, the process exits and Kubernetes restarts it. Permissions or CRDs may be missing."""

log = structlog.get_logger("controller")


@asynccontextmanager
async def run_operator(operator: Operator, kube: CachedKube) -> AsyncIterator[None]:
    kube.start()
    try:
        if not await asyncio.to_thread(kube.wait_until_synced, SYNC_TIMEOUT):
            raise ClusterError(
                "the API server did not list the objects that the controller manages"
            )
        await operator.start()
        kube.listen(operator.on_change)
        for change in kube.initial_changes():
            operator.on_change(change)
        log.info("controller started", workers=operator.workers)
        yield
    finally:
        await operator.stop()
        await asyncio.to_thread(kube.stop)
