"""The databases of a warehouse in memory: who has joined, who holds which parts, who is asked."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.warehouse_data import DataSize
from clickhouse_byoc.controller.clickhouse.sql_client import SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.databases import ProbeRefusedError, Refusal, ReplicaActivity
from clickhouse_byoc.scaling.copying import Contents, Work
from clickhouse_byoc.scaling.database_catalog import Catalog, Names, QueuedStatements
from clickhouse_byoc.scaling.placement import Takeover
from clickhouse_byoc.scaling.replicas import DatabaseChanges, Probe
from clickhouse_byoc.scaling.seeds import Doubt, Sharing
from clickhouse_byoc.warehouses.server.inventory import Check


@dataclass
class MemoryDatabases:
    joined: dict[str, set[str]] = field(default_factory=dict)
    """Databases by replica."""
    ids: dict[tuple[str, str], str] = field(default_factory=dict)
    """UUIDs by replica and name, where they are not `id-of-NAME`."""
    queued_for: dict[str, QueuedStatements] = field(default_factory=dict)
    only_here: dict[tuple[str, Check], str] = field(default_factory=dict)
    """What a check finds on a replica, besides parts."""
    registered: set[str] = field(default_factory=set)
    parts: dict[str, set[str]] = field(default_factory=dict)
    queries: dict[str, int] = field(default_factory=dict)
    local: dict[str, list[str]] = field(default_factory=dict)
    """What people defined on one replica alone."""
    created: dict[str, list[str]] = field(default_factory=dict)
    """Databases that people created on one replica."""
    unshareable: dict[str, str] = field(default_factory=dict)
    broken: dict[str, list[str]] = field(default_factory=dict)
    """Databases with broken tables, by replica."""
    lost_metadata: set[str] = field(default_factory=set)
    """Replicas that lack databases which nobody dropped."""
    logs: dict[str, int] = field(default_factory=dict)
    """Statements that are left to carry a replica's system logs over."""
    carried: list[tuple[str, str]] = field(default_factory=list)
    silent: set[str] = field(default_factory=set)
    refusals: dict[str, str] = field(default_factory=dict)
    """The error with which a replica answers the probe."""
    queue: dict[str, int] = field(default_factory=dict)
    """Entries that a replica has yet to fetch."""
    stored: dict[str, int] = field(default_factory=dict)
    """Bytes by replica."""
    probes: dict[str, dict[str, object]] = field(default_factory=dict)
    """Further fields of a replica's answer to the probe."""
    broken_objects: list[str] = field(default_factory=list)
    warmed: dict[str, list[str]] = field(default_factory=dict)
    """The replicas from whose queries each one has filled its cache."""
    inserted: list[tuple[datetime, int]] = field(default_factory=list)
    """Times and bytes, for services that have slept meanwhile."""
    part_count: int = 0
    sharing: Sharing = field(default_factory=lambda: Sharing(shared_bytes=2**30))
    down: bool = False
    """No statement succeeds, as when the object storage answers 503."""
    keeper_lost: bool = False
    join_errors: int = 0
    unchanged: timedelta = timedelta(0)
    quiet_for: dict[str, timedelta] = field(default_factory=dict)
    querying_users: dict[str, list[str]] = field(default_factory=dict)
    """Since the last query of a replica that has had one lately."""
    merges: dict[str, int] = field(default_factory=dict)
    quieted: set[str] = field(default_factory=set)
    doubt: Doubt | None = None
    """What the comparison of any seeded replica finds."""
    unregistered: set[str] = field(default_factory=set)
    """Seeded replicas whose databases Keeper does not know yet."""
    verified: set[str] = field(default_factory=set)
    disconnected: list[str] = field(default_factory=list)
    closed_http: list[str] = field(default_factory=list)
    stranded: list[str] = field(default_factory=list)
    """Tables with a part that only one replica has, which is down."""
    keeping_connections: set[str] = field(default_factory=set)
    writes: dict[str, list[timedelta]] = field(default_factory=dict)
    behind: set[str] = field(default_factory=set)
    """Replicas that lack parts, but too few for a probe to show it."""

    def forget(self, peer: Peer) -> None:
        """Its answers are of now."""

    def probe(self, login: Login, warehouse: Warehouse, peer: Peer) -> Probe | None:
        if self.down or peer.rid in self.silent:
            return None
        if peer.rid in self.refusals:
            raise ProbeRefusedError(self.refusals[peer.rid])
        mine = self.joined.get(peer.rid, set())
        probe = Probe(
            joined="default" in mine,
            databases=tuple((name, uuid) for uuid, name in self.held(peer.rid).items()),
            local_databases=tuple(self.created.get(peer.rid, ())),
            incomplete_databases=tuple(sorted(mine)) if peer.rid in self.unregistered else (),
            broken_tables_in=tuple(self.broken.get(peer.rid, ())),
            user_queries=self.queries.get(peer.rid, 0),
            oldest_query=timedelta(days=1 if self.queries.get(peer.rid) else 0),
            queue=self.queue.get(peer.rid, 0),
            keeper_lost=self.keeper_lost,
            version="26.9.2.1",
        )
        return replace(probe, **self.probes.get(peer.rid, {}))

    def faults(self, login: Login, peer: Peer) -> Sequence[str]:
        self.answer()
        return self.broken_objects

    def answer(self) -> None:
        if self.down:
            raise SqlError("503 Slow Down")

    def change(self) -> None:
        """What is written down in Keeper needs it to have a leader."""
        self.answer()
        if self.keeper_lost:
            raise SqlError("Keeper session expired")

    def contents(self, login: Login, peer: Peer) -> Contents:
        self.answer()
        return Contents(tables=1, bytes=self.stored.get(peer.rid, 0), parts=self.part_count)

    def written_since(self, login: Login, peer: Peer, since: datetime) -> DataSize:
        self.answer()
        return DataSize(bytes=sum(size for at, size in self.inserted if at >= since))

    def work(
        self, login: Login, peer: Peer, now: datetime, previous: datetime, overdue_after: timedelta
    ) -> Work:
        self.answer()
        waiting = self.queue.get(peer.rid, 0)
        return Work(overdue=waiting, still_overdue=waiting)

    def held(self, rid: str) -> dict[str, str]:
        names = sorted(self.joined.get(rid, ()))
        return {self.ids.get((rid, name), f"id-of-{name}"): name for name in names}

    def hold(self, rid: str, names: Names) -> None:
        self.joined[rid] = set(names.values())
        self.ids = {key: uuid for key, uuid in self.ids.items() if key[0] != rid}
        self.ids |= {(rid, name): uuid for uuid, name in names.items()}

    def names(self, login: Login, peer: Peer) -> Names:
        self.answer()
        return self.held(peer.rid)

    def join(
        self,
        login: Login,
        warehouse: Warehouse,
        peer: Peer,
        others: Sequence[Peer],
        catalog: Catalog | None = None,
    ) -> None:
        self.change()
        if self.join_errors:
            self.join_errors -= 1
            raise SqlError("Keeper session expired")
        mine = self.held(peer.rid)
        theirs = {uuid: name for one in others for uuid, name in self.held(one.rid).items()}
        new = (catalog or Catalog()).current({"id-of-default": "default", **theirs})
        self.hold(peer.rid, {u: n for u, n in new.items() if n not in mine.values()} | mine)
        self.registered.add(peer.rid)
        held = [self.parts.get(other.rid, set()) for other in others]
        self.parts.setdefault(peer.rid, set()).update(*held)

    def register_seed(self, login: Login, peer: Peer, source: Peer) -> Doubt | None:
        self.change()
        self.unregistered.discard(peer.rid)
        return None

    def verify_seed(self, login: Login, peer: Peer, source: Peer) -> Doubt | None:
        self.answer()
        if self.doubt is None:
            self.verified.add(peer.rid)
        return self.doubt

    def measure_seed(self, login: Login, peer: Peer, source: Peer, since: datetime) -> Sharing:
        self.answer()
        return self.sharing

    def queued_statements(self, login: Login, peer: Peer) -> QueuedStatements:
        self.answer()
        return self.queued_for.get(peer.rid, QueuedStatements())

    def dropped_databases(
        self, login: Login, peer: Peer, vanished: Names, since: datetime, others: Sequence[Peer]
    ) -> Sequence[str]:
        self.answer()
        return [] if peer.rid in self.lost_metadata else sorted(vanished)

    def follow(self, login: Login, peer: Peer, changes: DatabaseChanges) -> None:
        self.change()
        wanted = {uuid: dict(changes).get(uuid, name) for uuid, name in self.held(peer.rid).items()}
        kept = {uuid: name for uuid, name in wanted.items() if name is not None}
        if len(set(kept.values())) < len(kept):
            raise SqlError("database already exists")
        self.hold(peer.rid, kept)

    def share(
        self,
        login: Login,
        peer: Peer,
        others: Sequence[Peer],
        names: Sequence[str],
        catalog: Catalog,
    ) -> Mapping[str, Refusal]:
        self.change()
        refused = {n: Refusal(why=self.unshareable[n]) for n in names if n in self.unshareable}
        self.created[peer.rid] = sorted(refused)
        for name in set(names) - set(refused):
            for one in (peer, *others):
                mine = self.held(one.rid)
                if name not in mine.values():
                    self.hold(one.rid, mine | {f"{name}-of-{peer.rid}": name})
        return refused

    def databases_to_copy(self, login: Login, source: Peer, target: Peer) -> list[str]:
        self.answer()
        return self.local.get(source.rid, [])

    def copy_databases(self, login: Login, source: Peer, target: Peer) -> None:
        self.answer()
        self.local[target.rid] = self.local.pop(source.rid)

    def log_batches_to_copy(self, login: Login, source: Peer, target: Peer) -> int:
        self.answer()
        return self.logs.get(source.rid, 0)

    def copy_logs(self, login: Login, source: Peer, target: Peer) -> None:
        self.answer()
        self.logs[source.rid] -= 1
        self.carried.append((source.rid, target.rid))

    def leave(
        self, login: Login, peer: Peer, survivors: Sequence[Peer], check: Check | None
    ) -> None:
        self.change()
        if check is not None and (
            found := self.describe_data_at_risk(login, peer, survivors, check)
        ):
            raise SqlError(found)
        self.joined.pop(peer.rid, None)
        self.parts.pop(peer.rid, None)

    def drop_broken_tables(self, login: Login, peer: Peer) -> None:
        self.change()
        self.broken.pop(peer.rid, None)

    def evict(self, login: Login, rid: str, survivors: Sequence[Peer]) -> None:
        self.change()
        if not survivors:
            raise SqlError("none serves")
        self.registered.discard(rid)

    def describe_data_at_risk(
        self, login: Login, peer: Peer, survivors: Sequence[Peer], check: Check
    ) -> str:
        if self.down and check is not Check.AWAITED:
            return "503 Slow Down"
        mine = self.parts.get(peer.rid, set())
        held = any(mine <= self.parts.get(survivor.rid, set()) for survivor in survivors)
        if check is Check.EVERYTHING and not held:
            return f"parts held by nobody else: {sorted(mine)}"
        return self.only_here.get((peer.rid, check), "")

    def missing_collections(self, login: Login, peer: Peer, source: Peer) -> str:
        return ""

    def activity(self, login: Login, peer: Peer, within: timedelta) -> ReplicaActivity | None:
        return ReplicaActivity(
            quiet_for=self.quiet_for.get(peer.rid),
            parts=len(self.parts.get(peer.rid, ())),
            merges=self.merges.get(peer.rid, 0),
            users=frozenset(self.querying_users.get(peer.rid, ())),
        )

    def unchanged_for(self, login: Login, peer: Peer, within: timedelta) -> timedelta:
        return min(self.unchanged, within)

    def start_warm_up(
        self, login: Login, peer: Peer, serving: Sequence[Peer], limit: timedelta
    ) -> None:
        self.warmed[peer.rid] = [each.rid for each in serving]

    def end_warm_up(self, login: Login, peer: Peer) -> None:
        self.probes[peer.rid]["warming"] = False

    def close_connections(self, login: Login, peer: Peer) -> None:
        self.answer()
        if peer.rid in self.keeping_connections:
            raise SqlError("timed out")
        self.disconnected.append(peer.rid)

    def close_all_connections(self, login: Login, peer: Peer) -> None:
        self.close_connections(login, peer)
        self.closed_http.append(peer.rid)

    def cancel_writes(self, login: Login, peer: Peer, older_than: timedelta) -> None:
        self.answer()
        self.writes[peer.rid] = [age for age in self.writes.get(peer.rid, ()) if age < older_than]

    def take_over(self, login: Login, peer: Peer, takeover: Takeover, keeper: str) -> Sequence[str]:
        self.change()
        if peer.rid in self.behind or (self.stranded and not takeover.overdue):
            raise SqlError(f"replica {peer.rid} lacks rows")
        return self.stranded

    def running_writes(self, login: Login, peer: Peer) -> Sequence[timedelta]:
        self.answer()
        return self.writes.get(peer.rid, ())

    def catch_up(self, login: Login, peer: Peer, sources: Sequence[Peer]) -> None:
        self.answer()
        if peer.rid in self.behind:
            raise SqlError("SYNC REPLICA timed out")

    def quiesce(self, login: Login, peer: Peer) -> None:
        self.quieted.add(peer.rid)

    def resume(self, login: Login, peer: Peer) -> None:
        self.quieted.discard(peer.rid)
