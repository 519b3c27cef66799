"""Moves clients to other replicas, one stage in each pass.

The ingress and the activator hold their requests. The old replicas close their connections and
finish their writes. The new ones catch up, and only then get the clients.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.common.redaction import redacted
from clickhouse_byoc.contract.routing import (
    HOLD_TIMEOUT,
    Move,
    Placement,
    Postponement,
    Routing,
    with_substitutes,
)
from clickhouse_byoc.controller.reconcile.keeper.definitions_copy import serving_address
from clickhouse_byoc.controller.reconcile.step_context import StepContext, login_of, warehouse_of
from clickhouse_byoc.scaling.placement import (
    Takeover,
    gets_clients,
    loses_cluster_address,
    sources_of,
    targets_of,
    wanted_slots,
    why_not_ready,
)
from clickhouse_byoc.scaling.replicas import ObservedReplicas, PodPhase, ReplicaSeen
from clickhouse_byoc.scaling.selection import rids

INGRESS_DELAY = timedelta(seconds=2)
"""Every ingress pod is assumed to have seen a change of the status after this long."""
MAX_PAUSE = timedelta(seconds=8)
"""Native clients wait 10 seconds for a new connection."""
MAX_MOVE = HOLD_TIMEOUT - timedelta(seconds=5)
"""After this long, the ingress may give clients back to the old replicas at any moment."""
LONG_WRITE = timedelta(seconds=3)
LONG_WRITES_TIMEOUT = timedelta(minutes=10)
"""Long writes may overlap forever, and an overloaded service needs its new replicas. So after this
long, a pause may last until MAX_MOVE."""
RETURN_TIMEOUT = timedelta(seconds=45)
"""Clients wait this long for rows that only one replica has, which is down. A server restarts in
less, and Keeper needs 30 seconds to notice that it has ended."""
MAX_CANDIDATES = 3
"""Each replica that fails to catch up takes a second or more of the pass."""
RETRY_CHECK, RETRY_PAUSE = timedelta(seconds=5), timedelta(seconds=60)
RETRY_TAKEOVER = timedelta(seconds=2)
STAGE_INTERVAL = timedelta(milliseconds=250)


@dataclass(frozen=True, kw_only=True)
class ClientMover:
    context: StepContext
    seen: ObservedReplicas
    clock: Callable[[], datetime]

    @property
    def serving(self) -> tuple[str, ...]:
        return rids(self.seen.replicas, gets_clients)

    def advance(self, placement: Placement | None, *, asleep: bool) -> Placement:
        """Returns the placement to record. Each stage acts only on what has been recorded."""
        routing = self.context.service.routing
        placement = placement or Placement(routing=routing)
        if asleep:
            used = {*placement.slots, *placement.to_disconnect}
            return Placement(
                routing=routing,
                slept_at=(None if placement.slots else placement.slept_at) or self.clock(),
                to_disconnect=rids(self.seen.replicas, lambda r: r.rid in used and not r.stopped),
            )
        if all(r.stopped for r in self.seen.replicas):
            return Placement(routing=routing, slept_at=placement.slept_at)
        placement = self.disconnect(placement)
        if not self.serving:
            return replace(placement, move=None, postponed=None)
        if not placement.slots:
            return self.place(replace(placement, routing=routing))
        return self.proceed(placement, placement.move) if placement.move else self.begin(placement)

    def disconnect(self, placement: Placement) -> Placement:
        """A replica stays listed until it has confirmed, so its port never stays closed."""
        context, move = self.context, placement.move
        due = [r for r in self.seen.replicas if r.rid in placement.to_disconnect]
        left = set(rids(due, lambda r: r.pod is not PodPhase.ABSENT))
        for rid in rids(due, self.may_answer):
            with suppress(ClusterError):  # it stays listed, and is asked again
                if loses_cluster_address(placement, rid):
                    context.databases.close_all_connections(login_of(context), context.peer(rid))
                else:
                    context.databases.close_connections(login_of(context), context.peer(rid))
                left.remove(rid)
                if move and move.disconnected_at:
                    move = replace(move, disconnected_at=self.clock())
        return replace(placement, to_disconnect=tuple(sorted(left)), move=move)

    def may_answer(self, replica: ReplicaSeen) -> bool:
        """A pod that is being evicted is not probed, but still works for a moment."""
        ending = replica.pod is PodPhase.ENDING and replica.slot is not None
        return replica.probe is not None or (ending and bool(self.context.addresses[replica.rid]))

    def place(self, placement: Placement) -> Placement:
        """Chooses the first slots. A replica may have stopped before it had all rows."""
        own = rids(self.seen.replicas, lambda r: r.holds_data)
        overdue = self.has_waited(placement, RETURN_TIMEOUT)
        takeover = Takeover(sources=own, own=own, overdue=overdue)
        lacks = {
            rid: self.take_over(rid, takeover) if own != (rid,) else "" for rid in self.serving
        }
        if not (ready := [rid for rid, lack in lacks.items() if not lack]):
            return self.postpone(placement, lacks[self.serving[0]], timedelta(0))
        slots = with_substitutes(wanted_slots(self.seen, placement, placement.routing), ready)
        return replace(placement, slots=slots, postponed=None)

    def begin(self, placement: Placement) -> Placement:
        """Clients are not held for a move that is bound to fail."""
        routing, slots = (
            self.context.service.routing,
            with_substitutes(placement.slots, self.serving),
        )
        if slots != placement.slots:
            move = Move(routing=placement.routing, slots=slots, since=self.clock())
            return replace(placement, move=move, postponed=None)
        slots = wanted_slots(self.seen, placement, routing)
        if (routing, slots) == (placement.routing, placement.slots):
            return replace(placement, postponed=None)
        if placement.postponed and self.clock() < placement.postponed.until:
            return placement
        move = Move(routing=routing, slots=slots, since=self.clock())
        writes_before = move.since - LONG_WRITE
        if self.has_waited(placement, LONG_WRITES_TIMEOUT):
            writes_before = move.since - MAX_MOVE
        if self.has_waited(placement, self.seen.limits.drain):
            writes_before = move.since - timedelta(days=365)
        if obstacle := self.catch_up(replace(placement, move=move), writes_before):
            return self.postpone(placement, obstacle, RETRY_CHECK)
        return replace(placement, move=replace(move, since=self.clock()))

    def order_disconnect(self, placement: Placement, move: Move) -> Placement:
        """An evicted pod has only a moment left, and no port to reopen after a crash of ours."""
        sources = sources_of(self.seen, placement)
        due = tuple(sorted({*placement.to_disconnect, *rids(sources)}))
        move = replace(move, disconnected_at=self.clock())
        placement = replace(placement, move=move, to_disconnect=due)
        is_evicted = all(r.pod is PodPhase.ENDING for r in sources)
        return self.disconnect(placement) if is_evicted else placement

    def proceed(self, placement: Placement, move: Move) -> Placement:
        lost = [rid not in self.serving for rid in placement.slots]
        moving = [placement.moves(slot) for slot in range(len(lost))]
        keeps_layout = (move.routing, len(move.slots)) == (placement.routing, len(lost))
        is_failover = keeps_layout and moving == lost
        if not is_failover and (any(lost) or not set(move.slots) <= set(self.serving)):
            return self.begin(replace(placement, move=None))
        if self.clock() - move.since < INGRESS_DELAY:
            return placement
        if move.disconnected_at is None:
            return self.order_disconnect(placement, move)
        if is_failover:
            return self.fail_over(placement, move, move.disconnected_at)
        is_late = self.clock() - move.since >= MAX_PAUSE
        if is_late and self.has_waited(placement, self.seen.limits.drain):
            self.cancel_writes(placement, move.disconnected_at)
        obstacle = self.catch_up(placement, move.disconnected_at + STAGE_INTERVAL)
        paused = self.clock() - move.since
        if paused > MAX_MOVE:
            obstacle = obstacle or "the move took too long"
        if not obstacle:
            return moved(placement, move.routing, move.slots)
        limit = MAX_MOVE if self.has_waited(placement, LONG_WRITES_TIMEOUT) else MAX_PAUSE
        return placement if paused < limit else self.postpone(placement, obstacle, RETRY_PAUSE)

    def fail_over(self, placement: Placement, move: Move, disconnected_at: datetime) -> Placement:
        """There is no way back, so clients are held until some replica has their rows."""
        if self.context.service.routing is Routing.SPREAD:  # the user's way to end that
            placement = replace(placement, routing=Routing.SPREAD)
            move = replace(move, routing=Routing.SPREAD)
        paused = self.clock() - move.since
        alive = [r for r in sources_of(self.seen, placement) if self.may_answer(r)]
        if paused >= MAX_PAUSE:
            self.cancel_writes(placement, disconnected_at)
        elif self.why_busy(placement, alive, disconnected_at + STAGE_INTERVAL):
            return replace(placement, move=move)
        takeover = Takeover(
            sources=tuple(sorted(set(placement.slots) - set(self.serving))),
            own=(*placement.slots, *rids(self.seen.replicas)),
            overdue=paused >= RETURN_TIMEOUT,
        )
        obstacle = ""
        for rid in self.candidates()[:MAX_CANDIDATES]:
            if not (obstacle := self.take_over(rid, takeover)):
                slots = tuple(each if each in self.serving else rid for each in placement.slots)
                return moved(placement, move.routing, slots)
        return replace(self.postpone(placement, obstacle, timedelta(0)), move=move)

    def candidates(self) -> list[str]:
        """Returns the serving replicas, those first that respond and have clients already."""
        able = [r for r in self.seen.replicas if gets_clients(r)]
        able.sort(key=lambda r: (r.probe is None, r.slot is None, r.slot or 0, r.rid))
        return [r.rid for r in able]

    def take_over(self, rid: str, takeover: Takeover) -> str:
        """Gives the replica what others have acknowledged. Returns what prevents that."""
        context = self.context
        if context.service.read_only:
            return ""
        if context.replicas[rid].probe is None:
            return f"replica {rid} does not respond"
        try:
            login, warehouse = login_of(context), warehouse_of(context)
            observed = context.cluster.observe_warehouse(context.deployment, warehouse)
            if (keeper := serving_address(warehouse, observed)) is None:
                return "Keeper has no majority"
            tables = context.databases.take_over(login, context.peer(rid), takeover, keeper)
        except ClusterError as error:
            return f"a step failed: {redacted(str(error))}"
        if tables:
            self.warn(f"replica {rid} gets clients, but may lack rows of {', '.join(tables)}")
        return ""

    def cancel_writes(self, placement: Placement, begun_before: datetime) -> None:
        """Ends the writes that would finish on an old replica after their clients have left it."""
        context = self.context
        for source in (r for r in sources_of(self.seen, placement) if r.probe):
            with suppress(ClusterError):  # a move then waits, and a failover cannot
                if any(start <= begun_before for start in self.starts_of_writes(source)):
                    self.warn(f"writes on replica {source.rid} are cancelled, to move its clients")
                    peer, age = context.peer(source.rid), self.clock() - begun_before
                    context.databases.cancel_writes(login_of(context), peer, age)

    def warn(self, message: str) -> None:
        self.context.cluster.announce(self.context.service, "MoveForced", message, warning=True)

    def catch_up(self, placement: Placement, writes_before: datetime) -> str:
        """Gives the new replicas all that clients have written. Returns what prevents that."""
        context = self.context
        sources = [
            r for r in sources_of(self.seen, placement) if gets_clients(r) or self.may_answer(r)
        ]
        if obstacle := self.why_busy(placement, sources, writes_before):
            return obstacle
        try:
            for rid in targets_of(placement):
                if lack := why_not_ready(self.seen, context.replicas[rid], sources):
                    return lack
                others = [context.peer(r.rid) for r in sources if r.rid != rid and r.probe]
                context.databases.catch_up(login_of(context), context.peer(rid), others)
        except ClusterError as error:
            return f"a step failed: {redacted(str(error))}"
        return ""

    def why_busy(
        self, placement: Placement, sources: list[ReplicaSeen], writes_before: datetime
    ) -> str:
        """Describes why one of the old replicas may still acknowledge a write; empty if none."""
        for source in sources:
            if source.rid in placement.to_disconnect or not self.may_answer(source):
                return f"replica {source.rid} does not respond, or keeps its connections"
            try:
                if any(start <= writes_before for start in self.starts_of_writes(source)):
                    return f"a write is still running on replica {source.rid}"
            except ClusterError as error:
                return f"a step failed: {redacted(str(error))}"
        return ""

    def starts_of_writes(self, replica: ReplicaSeen) -> list[datetime]:
        context, now = self.context, self.clock()
        durations = context.databases.running_writes(login_of(context), context.peer(replica.rid))
        return [now - duration for duration in durations]

    def has_waited(self, placement: Placement, limit: timedelta) -> bool:
        return placement.postponed is not None and self.clock() - placement.postponed.since >= limit

    def postpone(self, placement: Placement, obstacle: str, delay: timedelta) -> Placement:
        now = self.clock()
        since = placement.postponed.since if placement.postponed else now
        postponed = Postponement(since=since, until=now + delay, message=obstacle)
        return replace(placement, move=None, postponed=postponed)


def moved(placement: Placement, routing: Routing, slots: tuple[str, ...]) -> Placement:
    return Placement(routing=routing, slots=slots, to_disconnect=placement.to_disconnect)


def next_stage_in(placement: Placement, now: datetime) -> timedelta:
    if placement.move and not (placement.postponed and now - placement.move.since > MAX_MOVE):
        return max(placement.move.since + INGRESS_DELAY - now, STAGE_INTERVAL)
    if placement.postponed and (placement.move or not placement.slots):
        return RETRY_TAKEOVER
    return RETRY_CHECK if placement.postponed or placement.to_disconnect else timedelta.max
