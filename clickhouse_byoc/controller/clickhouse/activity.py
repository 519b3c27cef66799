"""Activity of a service, according to its replicas and its object."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.service_status import IdleMemory, Phase, State
from clickhouse_byoc.controller.clickhouse.restrictions import unrestricted_view
from clickhouse_byoc.controller.clickhouse.sql_client import Sql
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.databases import Databases, ReplicaActivity
from clickhouse_byoc.scaling.idling import Activity, Awake, idle_timeout, stays_awake
from clickhouse_byoc.scaling.replicas import PodPhase, ReplicaSeen
from clickhouse_byoc.scaling.steps import Operation
from clickhouse_byoc.warehouses.lifecycle.sleep_steps import Rest
from clickhouse_byoc.warehouses.lifecycle.status import Reported
from clickhouse_byoc.warehouses.server import idle_statements
from clickhouse_byoc.warehouses.server.storage_profiles import PROFILES

WATCHED_PHASES = (Phase.RUNNING, Phase.QUIESCING, Phase.STOPPING)
FINAL_STATES = (State.DONE, State.FAILED)
NEVER = timedelta(0)
CHANGE_WINDOW = timedelta(days=7)
"""How far back a primary that falls asleep looks for its last write."""
CHANGE_MARGIN = timedelta(minutes=1)
"""Covers the duration of a pass, and rows that reach the table after their insert has ended."""


@dataclass(frozen=True, kw_only=True)
class IdleChecker:
    """Decides whether a service may sleep, and queries its replicas only if the answer matters."""

    databases: Databases
    login: Login | None
    service: Service
    warehouse: Warehouse | None
    secondaries: int
    reported: Reported
    now: datetime
    pipe_running: bool = False
    is_backed_up: bool = False
    """The backup that woke the service has ended, and no other backup or restore needs it."""

    def rest(
        self,
        memory: IdleMemory,
        replicas: Sequence[ReplicaSeen],
        addresses: Mapping[str, str],
        *,
        primary_serves: bool,
    ) -> Rest:
        service, reported = self.service, self.reported
        since = reported.status.since or self.now
        waking = reported.phase is Phase.WAKING
        awake, untouched, users = self.reason(memory, replicas, addresses)
        unchanged_since = memory.unchanged_since if untouched else None
        if service.is_primary and awake is None and not (memory.sleep or unchanged_since):
            unchanged_since = self.find_last_change(replicas, addresses)
        return Rest(
            memory=memory,
            awake=awake,
            unchanged_since=unchanged_since,
            users=users,
            called=memory.called(service.requests),
            primary_asleep=not service.is_primary and self.needs_live_peer and not primary_serves,
            waking_for=self.now - since if waking else NEVER,
        )

    def find_last_change(
        self, replicas: Sequence[ReplicaSeen], addresses: Mapping[str, str]
    ) -> datetime | None:
        """Returns a time after the last write, so that mere reads cause no wake-up for a backup.
        Quiescing has flushed the logs. A new replica may lack those of the one that it replaced."""
        if self.login is None or not all(replica.quieted for replica in replicas):
            return None
        moments = [replica.admitted_at or self.now for replica in replicas]
        for replica in replicas:
            peer = Peer(rid=replica.rid, service=self.service.name, address=addresses[replica.rid])
            unchanged = self.databases.unchanged_for(self.login, peer, CHANGE_WINDOW)
            moments.append(self.now - max(unchanged - CHANGE_MARGIN, NEVER))
        return max(moments, default=None)

    @property
    def needs_live_peer(self) -> bool:
        warehouse = self.warehouse
        return warehouse is not None and PROFILES[warehouse.profile].capabilities.needs_live_peer

    def reason(
        self, memory: IdleMemory, replicas: Sequence[ReplicaSeen], addresses: Mapping[str, str]
    ) -> tuple[Awake | None, bool, frozenset[str]]:
        """Returns the reason to stay awake, whether nobody has queried it since a backup woke it,
        and the users who query it."""
        own = self.own_activity(memory, replicas)
        alone = self.needs_live_peer
        reason = stays_awake(own, self.now, primary_sleeps_alone=alone)
        needs_replicas = reason in (Awake.UNKNOWN, Awake.QUERIES_RUNNING)
        if not needs_replicas or self.reported.phase not in WATCHED_PHASES:
            return reason, False, frozenset()
        within = max(self.window, self.woken_for(memory))
        asked = [self.ask(replica, addresses, within) for replica in replicas]
        known = [one for one in asked if one is not None]
        users = frozenset(user for one in known for user in one.users)
        if own.running_queries or len(known) < len(asked) or not known:
            return reason, False, users
        told = self.with_replicas(own, known, memory.called_at)
        quiet = all(one.quiet_for is None or one.quiet_for > within for one in known)
        untouched = memory.woken_for_backup and quiet
        if untouched and self.is_backed_up and self.woken_for(memory) < self.window:
            told = replace(told, asked_to_sleep_at=self.now)
        return stays_awake(told, self.now, primary_sleeps_alone=alone), untouched, users

    def woken_for(self, memory: IdleMemory) -> timedelta:
        """Returns the time since a backup woke the service, or zero if something else woke it."""
        if not memory.woken_for_backup or memory.called_at is None:
            return NEVER
        return self.now - memory.called_at

    def own_activity(self, memory: IdleMemory, replicas: Sequence[ReplicaSeen]) -> Activity:
        """Returns everything that is known without querying the replicas."""
        service, op = self.service, self.reported.op
        probes = [replica.probe for replica in replicas if replica.probe is not None]
        return Activity(
            is_primary=service.is_primary,
            is_read_only=service.read_only,
            secondaries=self.secondaries,
            idling_enabled=service.idle.enabled,
            idle_after=service.idle.after,
            last_start_took=self.reported.last_start,
            operation_in_flight=is_in_flight(op),
            backup_running=any(probe.backups for probe in probes),
            pipe_running=self.pipe_running,
            held_connections=int(memory.called(service.requests)),
            running_queries=sum(probe.user_queries + probe.sub_queries for probe in probes),
            last_query_at=None,
            parts=None,
            merges=None,
            asked_to_sleep_at=memory.asked_to_sleep_at,
        )

    @property
    def window(self) -> timedelta:
        return idle_timeout(self.service.idle.after, self.reported.last_start)

    def ask(
        self, replica: ReplicaSeen, addresses: Mapping[str, str], within: timedelta
    ) -> ReplicaActivity | None:
        address = addresses.get(replica.rid)
        ready = replica.pod is PodPhase.READY and replica.probe is not None
        if not ready or not address or self.login is None:
            return None
        peer = Peer(rid=replica.rid, service=self.service.name, address=address)
        return self.databases.activity(self.login, peer, within)

    def with_replicas(
        self, own: Activity, known: Sequence[ReplicaActivity], called_at: datetime | None
    ) -> Activity:
        """Adds the activity of the replicas. Starting or waking a service counts like a query."""
        ages = [one.quiet_for for one in known if one.quiet_for is not None]
        runs_since = self.reported.status.since if self.reported.phase is Phase.RUNNING else None
        moments = (self.now - min(ages, default=self.window), runs_since, called_at)
        return replace(
            own,
            last_query_at=max(moment for moment in moments if moment is not None),
            parts=max(one.parts for one in known),
            merges=sum(one.merges for one in known),
        )


def is_in_flight(op: Operation | None) -> bool:
    return op is not None and op.state not in FINAL_STATES


def replica_activity(sql: Sql, login: Login, peer: Peer, within: timedelta) -> ReplicaActivity:
    with unrestricted_view(sql, login, peer.address):
        rows = sql.rows(login, peer.address, idle_statements.activity(within))
    [row] = rows
    quiet_ms = row["quiet_ms"]
    return ReplicaActivity(
        quiet_for=None if quiet_ms is None else max(timedelta(milliseconds=quiet_ms), NEVER),
        parts=row["parts"],
        merges=row["merges"] + row["mutations"],
        users=frozenset((*row["recent_users"], *row["running_users"])),
    )


def unchanged_for(sql: Sql, login: Login, peer: Peer, within: timedelta) -> timedelta:
    with unrestricted_view(sql, login, peer.address):
        [row] = sql.rows(login, peer.address, idle_statements.last_change(within))
    return timedelta(seconds=row["unchanged_s"])


def quiesce_replica(sql: Sql, login: Login, peer: Peer) -> None:
    for statement in () if peer.read_only else idle_statements.QUIESCE:
        sql.run(login, peer.address, statement)
    sql.run(login, peer.address, idle_statements.FLUSH)


def resume_replica(sql: Sql, login: Login, peer: Peer) -> None:
    for statement in () if peer.read_only else idle_statements.RESUME:
        sql.run(login, peer.address, statement)
