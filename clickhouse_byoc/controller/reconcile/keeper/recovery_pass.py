"""One pass of the recovery from a Keeper that lost its data.

It does the work of the recorded phase, all of which can be repeated, and returns the next record.
Meanwhile the passes over services leave the replicas alone.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from functools import cached_property

import structlog

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.keeper_ensemble import Standing
from clickhouse_byoc.contract.keeper_recovery import Recovery, RecoveryPhase, limit_notes
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.timestamps import format_timestamp
from clickhouse_byoc.controller.cluster import Login, Peer, WarehouseObservation
from clickhouse_byoc.controller.keeper_recovery.definitions import ACCESS
from clickhouse_byoc.controller.keeper_recovery.tools import RecoveryTools
from clickhouse_byoc.controller.keeper_recovery.workspace import Workspace
from clickhouse_byoc.controller.reconcile.keeper.definitions_copy import serving_address
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.scaling.replicas import PodPhase, ReplicaSeen
from clickhouse_byoc.warehouses.keeper.recovery import KeeperData, why_refused

NEW_REPLICA_TIMEOUT = timedelta(minutes=15)
"""A replica that never had clients is not waited for any longer."""
INTERRUPTED = (
    "Keeper was lost again during a recovery: rows that it had not attached yet are in"
    " system.detached_parts and in the databases byoc_recovery_*"
)
NO_COPY = (
    "users, roles, grants, functions, named collections and workloads are lost: there was no copy"
    " of them yet"
)
log = structlog.get_logger("controller")


@dataclass(frozen=True, kw_only=True)
class Replica:
    service: Service
    seen: ReplicaSeen
    peer: Peer

    @property
    def ready(self) -> bool:
        return self.seen.pod is PodPhase.READY and not (self.seen.stopped or self.discarded)

    @property
    def discarded(self) -> bool:
        return self.seen.abandoned and self.seen.removing

    @property
    def current(self) -> bool:
        """Returns whether the replica has run all statements. The primary never sleeps while
        another service is awake."""
        return self.service.is_primary and not (self.seen.fresh or self.seen.removing)


def wants_recovery(warehouse: Warehouse) -> bool:
    known = warehouse.recovery.request if warehouse.recovery else ""
    requested = warehouse.recovery_request not in ("", known)
    return not warehouse.deleting and (requested or warehouse.recovering)


@dataclass(frozen=True, kw_only=True)
class RecoveryPass:
    warehouse: Warehouse
    observed: WarehouseObservation
    services: Sequence[Service]
    data: KeeperData
    world: World
    tools: RecoveryTools

    def advance(self) -> Warehouse:
        """Takes the next step, and returns the warehouse with the state that is to be recorded."""
        warehouse, before = self.warehouse, self.warehouse.recovery
        if before is None or warehouse.recovery_request not in ("", before.request):
            return replace(warehouse, recovery=self.begin(before))
        if any(service.is_primary and service.deleting for service in self.services):
            return warehouse
        try:
            after = self.work_on(before)
        except ClusterError as error:
            after = replace(before, message=str(error))
        if (before.phase, after.phase) == (RecoveryPhase.STOPPING, RecoveryPhase.FOUNDING):
            dismissed = warehouse.ensemble.all_as(Standing.DISMISSED, self.world.clock())
            warehouse = replace(warehouse, recorded=dismissed)
        return replace(warehouse, recovery=after)

    def begin(self, before: Recovery | None) -> Recovery:
        request, refusal = self.warehouse.recovery_request, self.refusal
        if before is not None and before.active and refusal:
            return replace(before, request=request)
        renumbered_at = before.renumbered_at if before else None
        interrupted = before is not None and before.phase is RecoveryPhase.RESTORING
        return Recovery(
            request=request,
            phase=RecoveryPhase.REFUSED if refusal else RecoveryPhase.STOPPING,
            started_at=self.world.clock(),
            message=refusal,
            notes=(INTERRUPTED,) if interrupted else (),
            renumbered_at=renumbered_at,
        )

    @property
    def refusal(self) -> str:
        return why_refused(self.data, self.warehouse.profile)

    def work_on(self, recovery: Recovery) -> Recovery:
        match recovery.phase:
            case RecoveryPhase.STOPPING:
                return self.stop_servers(recovery)
            case RecoveryPhase.FOUNDING:
                return self.bootstrap_keeper(recovery)
            case RecoveryPhase.RESTORING:
                return self.restore_tables(recovery)
            case _:
                return self.restart_servers(recovery)

    def stop_servers(self, recovery: Recovery) -> Recovery:
        """No server may see the new Keeper before its content is ready. The lost mutations are
        recorded before the servers that know them are stopped."""
        if self.data is KeeperData.PRESENT:
            return replace(recovery, phase=RecoveryPhase.REFUSED, message=self.refusal, notes=())
        answering = [each.peer for each in self.replicas if each.ready]
        lost = [n for peer in answering for n in self.tools.replicas.prepare_stop(self.login, peer)]
        notes = limit_notes([*recovery.notes, *lost])
        if len(notes) > len(recovery.notes):
            return replace(recovery, notes=notes)
        if waiting := self.stop_all() or self.refusal:
            return replace(recovery, message=waiting)
        return replace(recovery, phase=RecoveryPhase.FOUNDING, message="")

    def bootstrap_keeper(self, recovery: Recovery) -> Recovery:
        """Users and row policies come last: they would hide rows from our own queries."""
        ensemble = self.warehouse.ensemble
        if self.observed.objects_differ or not ensemble.settled:
            return replace(recovery, message="waiting for the new Keeper members")
        copy = self.tools.copies.load(self.warehouse)
        nodes = copy.nodes if copy else {}
        first = {path: data for path, data in nodes.items() if not path.startswith(ACCESS)}
        self.tools.definitions.write(self.keeper_address, first)
        note = NO_COPY
        if copy is not None:
            note = (
                "users, roles, grants, functions, named collections and workloads are as they"
                f" were at {format_timestamp(copy.changed_at)}, when their copy last changed"
            )
        notes = limit_notes([note, *recovery.notes])
        return replace(recovery, phase=RecoveryPhase.RESTORING, message="", notes=notes)

    def restore_tables(self, recovery: Recovery) -> Recovery:
        if self.data is not KeeperData.PRESENT:
            return replace(recovery, message="waiting for Keeper")
        for replica in self.replicas:
            if replica.seen.stopped and not replica.discarded:
                self.world.cluster.start(replica.service, replica.seen.rid)
        if awaited := next(
            (each for each in self.replicas if self.is_awaited(each, recovery)), None
        ):
            rid = awaited.seen.rid
            message = (
                f"waiting for replica {awaited.service.replica_name(rid)} to start; to go on"
                f" without it, run `byoc replica discard {rid}`"
            )
            return replace(recovery, message=message)
        ready = sorted(
            (each for each in self.replicas if each.ready),
            key=lambda each: (not each.current, not each.service.is_primary, each.seen.rid),
        )
        work = Workspace(
            sql=self.tools.replicas.sql,
            login=self.login,
            keeper_address=self.keeper_address,
            peers=[each.peer for each in ready],
            current={each.seen.rid for each in ready if each.current},
            name=format_timestamp(recovery.started_at),
            logs_since=recovery.renumbered_at,
        )
        if ready and (remaining := self.tools.replicas.advance(work)):
            return replace(recovery, message=remaining)
        notes = self.tools.replicas.notes(work)
        for note in notes:
            log.warning("recovered with a loss", warehouse=self.warehouse.name, note=note)
        return replace(
            recovery,
            phase=RecoveryPhase.RESTARTING,
            message="",
            notes=limit_notes([*recovery.notes, *notes]),
            renumbered_at=recovery.started_at,
        )

    def is_awaited(self, replica: Replica, recovery: Recovery) -> bool:
        late = self.world.clock() - recovery.started_at > NEW_REPLICA_TIMEOUT
        hopeless = replica.seen.admitted_at is None and (late or replica.seen.trouble is not None)
        return not (replica.ready or hopeless or replica.discarded)

    def restart_servers(self, recovery: Recovery) -> Recovery:
        """Views and queues start as usual. Services start the replicas that they need."""
        if waiting := self.stop_all():
            return replace(recovery, message=waiting)
        copy = self.tools.copies.load(self.warehouse)
        self.tools.definitions.write(self.keeper_address, copy.nodes if copy else {})
        self.tools.definitions.forget_recovery(self.keeper_address)
        return replace(recovery, phase=RecoveryPhase.DONE, message="")

    def stop_all(self) -> str:
        """Stops all servers, and returns what is still awaited."""
        for replica in self.replicas:
            if replica.seen.serving:
                self.world.cluster.set_serving(replica.service, replica.seen.rid, serving=False)
            if not replica.seen.stopped:
                self.world.cluster.stop(replica.service, replica.seen.rid)
        left = sum(
            each.seen.pod is not PodPhase.ABSENT or not each.seen.stopped for each in self.replicas
        )
        return f"waiting for {left} of {len(self.replicas)} servers to stop" if left else ""

    @cached_property
    def replicas(self) -> list[Replica]:
        """Returns the replicas of all services, whether they run, sleep or are stopped."""
        cluster = self.world.cluster
        for service in self.services:
            cluster.refresh_cache(service)
        return [
            Replica(
                service=service,
                seen=one.seen,
                peer=Peer(
                    rid=one.seen.rid,
                    service=service.name,
                    address=one.address,
                    read_only=service.read_only,
                ),
            )
            for service in self.services
            for one in cluster.observe(service)
            if one.seen.whole or one.seen.rebuildable
        ]

    @cached_property
    def login(self) -> Login:
        login = self.world.cluster.login(self.warehouse)
        if login is None:
            raise ClusterError(f"Secret {self.warehouse.secret_name} does not exist")
        return login

    @property
    def keeper_address(self) -> str:
        address = serving_address(self.warehouse, self.observed)
        if address is None:
            raise ClusterError("waiting for a majority of Keeper members")
        return address
