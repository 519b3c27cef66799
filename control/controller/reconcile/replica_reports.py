"""The state that a service's replicas report, and what other replicas can take over from them."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from control.contract.model import Service, Warehouse
from control.controller.cluster import ClusterError, Databases, Login, Peer, ReplicaObservation
from control.controller.parallel_queries import Ask
from control.controller.reconcile.replica_steps import taker_of
from control.scaling.replicas import PodPhase, ReplicaSeen
from control.warehouses.lifecycle.database_conditions import broken_tables


@dataclass(frozen=True, kw_only=True)
class ReplicaReports:
    """Adds the replicas' own reports to the state from Kubernetes."""

    databases: Databases
    ask: Ask
    service: Service
    warehouse: Warehouse | None
    login: Login | None

    def replicas(
        self, observed: Sequence[ReplicaObservation], survivors: Sequence[Peer]
    ) -> list[ReplicaSeen]:
        reference = self.reference(survivors)
        return [self.replica(one, survivors, reference) for one in observed]

    def reference(self, survivors: Sequence[Peer]) -> Sequence[str]:
        """Databases of the warehouse: all that any writing replica has."""
        writers = [peer for peer in survivors if not peer.read_only]
        return sorted(set().union(*self.ask(self.names, writers)))

    def names(self, peer: Peer) -> set[str]:
        with suppress(ClusterError):
            if self.login is not None:
                return set(self.databases.names(self.login, peer))
        return set()

    def replica(
        self,
        one: ReplicaObservation,
        survivors: Sequence[Peer],
        reference: Sequence[str],
    ) -> ReplicaSeen:
        seen = one.seen
        if seen.pod is not PodPhase.READY or not (one.address and self.login and self.warehouse):
            return self.proven(seen, None, survivors)
        peer = Peer(rid=seen.rid, service=self.service.name, address=one.address)
        probe = self.databases.probe(self.login, self.warehouse, peer, reference)
        return self.proven(self.with_drops(replace(seen, probe=probe), survivors), peer, survivors)

    def with_drops(self, seen: ReplicaSeen, survivors: Sequence[Peer]) -> ReplicaSeen:
        """Checks databases that are missing now but existed before."""
        probe, known = seen.probe, dict(seen.known_databases)
        missing = {name: known[name] for name in probe.lacks if name in known} if probe else {}
        if not missing or probe is None or not probe.joined or self.login is None:
            return seen
        others = [survivor for survivor in survivors if survivor.rid != seen.rid]
        dropped = self.databases.dropped(self.login, seen.rid, missing, others)
        return replace(seen, dropped_databases=tuple(dropped))

    def proven(
        self,
        seen: ReplicaSeen,
        peer: Peer | None,
        survivors: Sequence[Peer],
    ) -> ReplicaSeen:
        """Verify the parts only if the removal of a replica depends on it."""
        if not seen.draining or not seen.severed or seen.probe is None or self.login is None:
            return seen
        if self.service.read_only:
            return self.with_logs(replace(seen, survivors_hold_all=True), peer, survivors)
        if seen.probe.broken_tables_in:
            why = "; ".join(broken_tables(name) for name in seen.probe.broken_tables_in)
            return replace(seen, survivors_hold_all=False, detail=why)
        others = [survivor for survivor in survivors if survivor.rid != seen.rid]
        held, missing = self.databases.hold_all(self.login, seen.rid, peer, others)
        proven = replace(seen, survivors_hold_all=held, detail=missing or seen.detail)
        return self.with_databases(proven, peer, survivors) if held else proven

    def with_databases(
        self, seen: ReplicaSeen, peer: Peer | None, survivors: Sequence[Peer]
    ) -> ReplicaSeen:
        """Adds the objects that users defined only on this replica."""
        taker = taker_of(seen.rid, survivors)
        if taker is None or peer is None or self.login is None:
            return replace(
                seen, survivors_hold_all=False, detail="no other replica can take over from it"
            )
        try:
            left = self.databases.databases_left(self.login, peer, taker)
        except ClusterError as error:
            return replace(seen, survivors_hold_all=False, detail=str(error))
        return self.with_logs(replace(seen, databases_left=tuple(left)), peer, survivors)

    def with_logs(
        self, seen: ReplicaSeen, peer: Peer | None, survivors: Sequence[Peer]
    ) -> ReplicaSeen:
        """Adds the amount of its system logs that no other replica has yet."""
        if self.warehouse is None or not self.warehouse.carry_logs or not (self.login and peer):
            return seen
        taker = taker_of(seen.rid, survivors)
        if taker is None:
            return replace(
                seen, survivors_hold_all=False, detail="no other replica can take its system logs"
            )
        try:
            left = self.databases.logs_left(self.login, peer, taker)
        except ClusterError as error:
            return replace(seen, survivors_hold_all=False, detail=str(error))
        return replace(seen, logs_left=left)
