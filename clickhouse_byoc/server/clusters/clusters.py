"""The clusters of all infrastructures: current state while they respond, the last known one
otherwise. Nothing else about services is stored here."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import cached_property
from uuid import UUID

import structlog
from sqlalchemy import Select, select

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.objects import requested_warehouse, service_from
from clickhouse_byoc.contract.service_status import ServiceStatus, service_status_of
from clickhouse_byoc.errors import UnreachableError
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE, Cluster
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.background_task import BackgroundTask
from clickhouse_byoc.server.clusters.access_ender import end_pending_access
from clickhouse_byoc.server.clusters.cluster_state import ClusterState, Documents
from clickhouse_byoc.server.clusters.drill_finisher import finish_drills
from clickhouse_byoc.server.clusters.watched_cluster import WatchedCluster
from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables.infrastructure import (
    Infrastructure,
    InfrastructureState,
    KnownCluster,
)
from clickhouse_byoc.server.database.tables.organization import Activity
from clickhouse_byoc.server.provisioning.runs.queue import takes_services

POLL_INTERVAL = timedelta(seconds=5)
SAVE_INTERVAL = timedelta(minutes=1)
FIRST_LIST_TIMEOUT = timedelta(seconds=5)
"""How long the first requests after the start wait for a cluster, and every write."""
WITH_CLUSTER = (
    InfrastructureState.READY,
    InfrastructureState.DEGRADED,
    InfrastructureState.UPGRADING,
)

log = structlog.get_logger("server")
Connect = Callable[[Infrastructure], Cluster]


@dataclass(frozen=True, kw_only=True)
class KnownService:
    infrastructure: Infrastructure
    state: ClusterState
    spec: Service
    document: Document
    warehouse: Document | None

    @property
    def name(self) -> str:
        return self.spec.name

    @cached_property
    def status(self) -> ServiceStatus:
        return service_status_of(self.document)

    @property
    def warehouse_name(self) -> str:
        return self.spec.warehouse

    @property
    def warehouse_spec(self) -> Warehouse:
        """The defaults until the warehouse exists."""
        return requested_warehouse(self.warehouse or {})


class Clusters:
    def __init__(self, database: Database, connect: Connect) -> None:
        self._database = database
        self._connect = connect
        self._watched: dict[UUID, WatchedCluster] = {}
        self._saved_at_s: dict[UUID, float] = {}
        self._last_seen: dict[UUID, tuple[datetime, Documents]] = {}
        self._lock = threading.Lock()
        self.task = BackgroundTask("cluster watcher", self._run)

    def stop(self) -> None:
        self.task.stop()
        with self._lock:
            clusters = list(self._watched.values())
        for watched in clusters:
            watched.stop()
            if watched.changed.is_set():
                self._save(watched)

    def cluster(self, infrastructure: Infrastructure) -> Cluster:
        """Returns the cluster for writing. Raises UnreachableError with the reason."""
        if infrastructure.state not in WITH_CLUSTER:
            raise UnreachableError(
                f"The infrastructure {infrastructure.display_name} is not ready.",
                f"Current state: {infrastructure.state}",
            )
        watched = self._watch(infrastructure)
        if not watched.has_failed:
            watched.wait(FIRST_LIST_TIMEOUT)
        return watched.cluster()

    def state(
        self, infrastructure: Infrastructure, patience: timedelta = FIRST_LIST_TIMEOUT
    ) -> ClusterState:
        if infrastructure.state in WITH_CLUSTER:
            watched = self._watch(infrastructure)
            state = watched.state()
            if state is None and watched.wait(watched.time_left(patience)):
                state = watched.state()
            if state is not None:
                return state
            problem = watched.problem
        else:
            problem = f"The infrastructure is in the state {infrastructure.state}."
            if infrastructure.state == InfrastructureState.TERMINATED:
                return ClusterState(
                    infrastructure_id=infrastructure.id, seen_at=None, problem=problem
                )
        return self._last_known(infrastructure.id, problem)

    def last_state(self, infrastructure: Infrastructure) -> ClusterState:
        """Returns the state, and for a deleted infrastructure the last one before its deletion."""
        if infrastructure.state == InfrastructureState.TERMINATED:
            return self._last_known(infrastructure.id, "The infrastructure is deleted.")
        return self.state(infrastructure)

    def end_pending_access(self, organization_id: UUID) -> None:
        """Ends the access of those who may no longer ask for it now, where the cluster responds."""
        for infrastructure in self.infrastructures(organization_id):
            if self.state(infrastructure).is_current:
                end_pending_access(self._database, self._watch(infrastructure))

    def infrastructures(self, organization_id: UUID) -> list[Infrastructure]:
        with self._database.read() as session:
            return list(session.scalars(infrastructures_query(organization_id)))

    def recent_infrastructures(self, organization_id: UUID) -> Sequence[Infrastructure]:
        """Caches the infrastructures briefly, because every read of services needs them."""
        return self._database.recent(
            ("infrastructures", organization_id),
            lambda session: list(session.scalars(infrastructures_query(organization_id))),
        )

    def services(self, organization_id: UUID) -> Iterator[KnownService]:
        """All services of an organization."""
        for infrastructure in self.recent_infrastructures(organization_id):
            state = self.state(infrastructure)
            for spec, document in state.documents.services:
                yield known_service(infrastructure, state, spec, document)

    def service(self, organization_id: UUID, service_id: UUID) -> KnownService | None:
        for infrastructure in self.recent_infrastructures(organization_id):
            state = self.state(infrastructure)
            if document := state.find(SERVICE, service_id):
                return known_service(infrastructure, state, service_from(document), document)
        unseen = self.unseen_infrastructures(organization_id)
        if unseen and not self._was_deleted(organization_id, service_id):
            # Clients take "not found" for deleted, and repeat requests after this error.
            problem = f"The services of {unseen.display_name} are not known yet."
            raise ApiError(Problem.INTERNAL, problem)
        return None

    def unseen_infrastructures(self, organization_id: UUID) -> Infrastructure | None:
        """Returns an infrastructure that may have services, and whose cluster was never reached."""
        for infrastructure in self.recent_infrastructures(organization_id):
            if infrastructure.state in WITH_CLUSTER and self.state(infrastructure).seen_at is None:
                with self._database.read() as session:
                    if takes_services(session, infrastructure.id):
                        return infrastructure
        return None

    def _was_deleted(self, organization_id: UUID, service_id: UUID) -> bool:
        """Whether the API has deleted the service in an infrastructure whose state is known."""
        deletion = select(Activity.infrastructure_id).where(
            Activity.organization_id == organization_id,
            Activity.service_id == service_id,
            Activity.type == "service_delete",
        )
        with self._database.read() as session:
            place = session.scalar(deletion.limit(1))
        found = (each for each in self.recent_infrastructures(organization_id) if each.id == place)
        return any(each.state not in WITH_CLUSTER or self.state(each).seen_at for each in found)

    def _watch(self, infrastructure: Infrastructure) -> WatchedCluster:
        with self._lock:
            watched = self._watched.get(infrastructure.id)
            if watched is None:
                watched = WatchedCluster(infrastructure.id, lambda: self._connect(infrastructure))
                self._watched[infrastructure.id] = watched
                if self.task.stopping.is_set():  # a late request must not leave a watch behind
                    watched.stop()
                watched.start()
            return watched

    def _last_known(self, infrastructure_id: UUID, problem: str) -> ClusterState:
        """Parses the state only once each time that it is saved."""
        saved_at = select(KnownCluster.seen_at).where(
            KnownCluster.infrastructure_id == infrastructure_id
        )
        with self._database.read() as session:
            seen_at = session.scalar(saved_at)
            known = self._last_seen.get(infrastructure_id)
            if seen_at is not None and (known is None or known[0] != seen_at):
                found = session.get_one(KnownCluster, infrastructure_id)
                known = found.seen_at, Documents(found.documents)
                self._last_seen[infrastructure_id] = known
        return ClusterState(
            infrastructure_id=infrastructure_id,
            documents=known[1] if known and seen_at else Documents(),
            seen_at=seen_at,
            problem=problem,
        )

    def _run(self) -> timedelta:
        """Watches new infrastructures, forgets removed ones, saves what changed, ends drills."""
        self._follow()
        return POLL_INTERVAL

    def _follow(self) -> None:
        with self._database.read() as session:
            found = list(
                session.scalars(
                    select(Infrastructure).where(Infrastructure.state.in_(WITH_CLUSTER))
                )
            )
        for infrastructure in found:
            try:
                watched = self._watch(infrastructure)
                if watched.changed.is_set() and self._is_due(infrastructure.id):
                    self._save(watched)
                finish_drills(watched, datetime.now(UTC))
                end_pending_access(self._database, watched)
            except Exception:  # the other clusters must still get their turn
                log.exception("a cluster cannot be followed", infrastructure=infrastructure.id)
        wanted = {each.id for each in found}
        with self._lock:
            for key, watched in list(self._watched.items()):
                if key not in wanted or watched.is_lost:
                    self._watched.pop(key).stop()

    def _is_due(self, infrastructure_id: UUID) -> bool:
        saved_at_s = self._saved_at_s.get(infrastructure_id)
        return saved_at_s is None or time.monotonic() - saved_at_s > SAVE_INTERVAL.total_seconds()

    def _save(self, watched: WatchedCluster) -> None:
        watched.changed.clear()
        if (state := watched.state()) is None:
            return
        self._saved_at_s[state.infrastructure_id] = time.monotonic()
        documents = {kind: list(each) for kind, each in state.documents.items()}
        with self._database.write() as session:
            if session.get(Infrastructure, state.infrastructure_id) is None:
                return
            session.merge(
                KnownCluster(
                    infrastructure_id=state.infrastructure_id,
                    seen_at=state.seen_at,
                    documents=documents,
                )
            )


def infrastructures_query(organization_id: UUID) -> Select[Infrastructure]:
    return (
        select(Infrastructure)
        .where(Infrastructure.organization_id == organization_id)
        .order_by(Infrastructure.created_at)
    )


def known_service(
    infrastructure: Infrastructure, state: ClusterState, spec: Service, document: Document
) -> KnownService:
    return KnownService(
        infrastructure=infrastructure,
        state=state,
        spec=spec,
        document=document,
        warehouse=state.find_by_name(WAREHOUSE, spec.warehouse),
    )
