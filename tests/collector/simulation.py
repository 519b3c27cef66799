"""Replicas that write, merge, sleep, leave and are seeded, under the collector's own code.

Anything may happen between two requests of a pod. Pods crash after any request, and the controller
after writing the status. It keeps nothing else between its steps.
"""

from __future__ import annotations

import random
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import timedelta

from clickhouse_byoc.collector.comparison import Rules
from clickhouse_byoc.collector.errors import CollectorError
from clickhouse_byoc.collector.plan import (
    ListOrder,
    Order,
    Outcome,
    Volume,
    WarehouseState,
    order_id,
    plan_pass,
)
from clickhouse_byoc.collector.sweep import sweep
from clickhouse_byoc.collector.volume import store_list
from clickhouse_byoc.contract.schemas.records import read, write
from clickhouse_byoc.contract.storage import StorageStatus
from clickhouse_byoc.seeding.pointers import StoredObject
from tests.collector.fake_bucket import LAYOUT, START, CrashError, FakeBucket

MAX_REPLICAS = 5


@dataclass(kw_only=True)
class FakeReplica:
    rid: str
    pointers: list[StoredObject] = field(default_factory=list)
    uploads: list[tuple[StoredObject, int]] = field(default_factory=list)
    """Without a pointer yet, and the day on which they were written."""
    sleeps: int = 0
    asleep: bool = False
    retained: bool = False

    @property
    def runs(self) -> bool:
        return not self.asleep and not self.retained

    @property
    def volume(self) -> Volume:
        return Volume(
            claim=self.rid,
            uid=self.rid,
            replica="" if self.retained else self.rid,
            node="node" if self.runs else "",
            rest="" if self.runs else f"rest{self.sleeps}",
        )


@dataclass(kw_only=True)
class Simulation:
    chance: random.Random
    observe: Callable[[WarehouseState], WarehouseState] = lambda state: state
    """Negative controls hide something from the collector."""
    rules: Rules = field(default_factory=Rules)
    bucket: FakeBucket = field(default_factory=FakeBucket)
    replicas: list[FakeReplica] = field(default_factory=lambda: [FakeReplica(rid="r0")])
    seed: list[StoredObject] | None = None
    """The manifest of the open seed, which is on no volume."""
    pinned: set[str] = field(default_factory=set)
    """Keys whose count of links is raised, so that no server deletes them."""
    status: StorageStatus = field(default_factory=StorageStatus)
    pods: dict[str, tuple[Order, Outcome | None]] = field(default_factory=dict)
    added: int = 0
    swept: int = 0
    calm: bool = False

    def run(self, steps: int) -> None:
        self.bucket.after_request = self.between_requests
        for _ in range(steps):
            self.pass_time()
            if not self.calm and self.chance.random() < 0.5:
                self.change_replicas()
            self.control()
            self.run_a_pod()
            self.check()

    def check(self) -> None:
        for replica in self.replicas:
            uploads = (each for each, _ in replica.uploads)
            assert self.bucket.has(*replica.pointers, *uploads), f"{replica.rid} lost an object"
        assert self.bucket.has(*self.seed or ()), "the seed lost an object"
        assert not (self.status.report and self.status.report.missing_objects), "a false alarm"

    def pass_time(self) -> None:
        busy = self.status.current is not None
        self.bucket.now += timedelta(minutes=self.chance.randint(1, 30 if busy else 900))
        for replica in self.replicas:
            if any(self.day - day > 4 for _, day in replica.uploads):
                self.commit(replica)

    @property
    def day(self) -> int:
        return (self.bucket.now - START).days

    def between_requests(self) -> None:
        self.check()
        self.bucket.now += timedelta(seconds=1)
        if not self.calm and self.chance.random() < 0.1:
            self.change_replicas()
        if not self.calm and self.chance.random() < 0.02:
            raise CrashError

    def change_replicas(self) -> None:
        replica = self.chance.choice(self.replicas)
        running = [self.insert] * 4 + [self.upload, self.commit, self.merge, self.merge]
        running += [self.sleep, self.step_seed, self.step_seed, self.kill]
        events = running if replica.runs else [self.wake, self.wait, self.wait]
        self.chance.choice([*events, self.leave])(replica)

    def insert(self, replica: FakeReplica) -> None:
        replica.pointers.append(self.bucket.write(replica.rid))

    def upload(self, replica: FakeReplica) -> None:
        replica.uploads.append((self.bucket.write(replica.rid), self.day))

    def commit(self, replica: FakeReplica) -> None:
        replica.pointers += [each for each, _ in replica.uploads]
        replica.uploads = []

    def merge(self, replica: FakeReplica) -> None:
        for each in self.chance.sample(replica.pointers, min(3, len(replica.pointers))):
            replica.pointers.remove(each)
            if each.key not in self.pinned:
                del self.bucket.live[each.key]
        self.insert(replica)

    def kill(self, replica: FakeReplica) -> None:
        replica.uploads = []

    def sleep(self, replica: FakeReplica) -> None:
        replica.asleep, replica.sleeps, replica.uploads = True, replica.sleeps + 1, []

    def wake(self, replica: FakeReplica) -> None:
        replica.asleep = False

    def wait(self, replica: FakeReplica) -> None:
        pass

    def leave(self, replica: FakeReplica) -> None:
        if not any(other is not replica and not other.retained for other in self.replicas):
            return
        if replica.retained or self.chance.random() < 0.7:
            self.replicas.remove(replica)
        else:
            self.sleep(replica)
            replica.retained = True

    def step_seed(self, source: FakeReplica) -> None:
        if self.seed is None and len(self.replicas) < MAX_REPLICAS:
            self.seed = list(source.pointers)
            self.pinned |= {each.key for each in self.seed}
        elif self.seed is not None:
            if self.chance.random() < 0.8:
                self.added += 1
                self.replicas.append(FakeReplica(rid=f"r{self.added}", pointers=self.seed))
            self.seed = None

    def control(self) -> None:
        state = WarehouseState(
            created_at=START,
            volumes=tuple(replica.volume for replica in self.replicas),
            hold="" if self.seed is None else "a seed is open",
            deletes=True,
            outcomes={name: outcome for name, (_, outcome) in self.pods.items() if outcome},
            rules=self.rules,
        )
        plan = plan_pass(self.status, self.observe(state), self.bucket.now)
        self.status = read(StorageStatus, write(plan.status))
        if self.calm or self.chance.random() > 0.1:
            wanted = {order_id(order): order for order in plan.orders}
            self.pods = {name: self.pods.get(name, (order, None)) for name, order in wanted.items()}

    def run_a_pod(self) -> None:
        for name, (order, outcome) in list(self.pods.items()):
            if outcome is None and self.chance.random() < 0.8:
                try:
                    self.pods[name] = order, self.carry_out(order)
                except (CrashError, CollectorError) as error:
                    if self.chance.random() < 0.5:  # otherwise the pod is lost, and created again
                        self.pods[name] = order, Outcome(error=repr(error))

    def carry_out(self, order: Order) -> Outcome:
        if isinstance(order, ListOrder):
            found = [each for each in self.replicas if each.rid == order.volume.uid]
            if not found:
                raise CrashError
            store_list(self.bucket, LAYOUT, order.name, list(found[0].pointers))
            return Outcome()
        report = sweep(self.bucket, LAYOUT, order, self.bucket.now)
        self.swept += report.sweep.objects if report.sweep else 0
        return Outcome(report=report)
