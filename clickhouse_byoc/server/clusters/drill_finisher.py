"""Records the results of drills that the API has started, and deletes their copies."""

from __future__ import annotations

from datetime import datetime

import structlog

from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.backups.backups import Backups
from clickhouse_byoc.operations.backups.drills import Drills, is_due
from clickhouse_byoc.operations.cluster import WAREHOUSE
from clickhouse_byoc.server.clusters.watched_cluster import WatchedCluster

log = structlog.get_logger("server")


def finish_drills(watched: WatchedCluster, now: datetime) -> None:
    """Sends no request unless a drill has ended. Every server does this, and any may win."""
    state = watched.state()
    if state is None or not state.is_current:
        return
    due = parse_readable(
        lambda each: each["metadata"]["name"] if is_due(each, now) else "", state.all(WAREHOUSE)
    )
    for name in filter(None, due):
        try:
            Drills(backups=Backups(cluster=watched.cluster())).finish(name, now)
        except OperationError as error:
            log.warning("a drill cannot be finished", warehouse=name, error=str(error))
