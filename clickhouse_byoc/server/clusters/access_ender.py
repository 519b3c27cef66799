"""Ends the access requests of those who may no longer ask for any, once their cluster responds."""

from __future__ import annotations

import structlog
from sqlalchemy import delete, select

from clickhouse_byoc.contract.names import ACCESS_APPROVERS
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.access.requests import FINAL_PHASES, AccessRequests
from clickhouse_byoc.server.clusters.watched_cluster import WatchedCluster
from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables.infrastructure import AccessEnding

REASON = "The requester may no longer have access in the organization."

log = structlog.get_logger("server")


def end_pending_access(database: Database, watched: WatchedCluster) -> None:
    """Sends no request unless something is pending. What fails stays pending."""
    state = watched.state()
    if state is None or not state.is_current:
        return
    here = AccessEnding.infrastructure_id == watched.infrastructure_id
    with database.read() as session:
        pending = session.scalars(select(AccessEnding).where(here)).all()
    for each in pending:
        try:
            end_requests(watched, each)
        except OperationError as error:
            log.warning("access cannot be ended", requester=each.requester, error=str(error))
            continue
        with database.write() as session:
            session.execute(
                delete(AccessEnding).where(here, AccessEnding.requester == each.requester)
            )


def end_requests(watched: WatchedCluster, ending: AccessEnding) -> None:
    cluster = watched.cluster().acting_as(ending.ended_by, [ACCESS_APPROVERS])
    requests = AccessRequests(cluster=cluster)
    for each in requests.all():
        if each.requester == ending.requester and each.phase not in FINAL_PHASES:
            requests.end(each.name, REASON)
