"""Applies faults to a service, where they hurt its clients most."""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from typing import Any

from lightkube.resources.core_v1 import Node, Pod

from clickhouse_byoc.contract.names import SERVICE_LABEL, SERVING_LABEL
from tests.differential.connection import Connection
from tests.history.clients import TIMEOUT_S, Client
from tests.history.plan import OF_BUCKET, Fault, Lag, Plan
from tests.outages.faults import bucket_answers, lose_zone
from tests.stack.breaking import evict, kill_servers, outages, processes_of, rid_of, uid_of
from tests.stack.checkout import Checkout
from tests.stack.operating import service
from tests.stack.sql import NAMESPACE, password
from tests.stack_complete.faults import suspended
from tests.waiting import wait_for

REFUSALS = {Fault.BUCKET_403: (403, "AccessDenied"), Fault.BUCKET_404: (404, "NoSuchKey")}
REFUSAL_S = 20
LAG_S = 4
"""Before the fault, and again after it."""
MAX_GAP_S = 6
ZONE_LABEL = "topology.kubernetes.io/zone"


@dataclass(frozen=True, kw_only=True)
class Target:
    """A primary that has the name of its warehouse."""

    stack: Checkout
    name: str

    def status(self) -> dict[str, Any]:
        return service(self.stack, self.name)["status"]

    def pods(self) -> list[Pod]:
        pods = self.stack.kube().list(Pod, namespace=NAMESPACE, labels={SERVICE_LABEL: self.name})
        return sorted(
            (pod for pod in pods if pod.status.podIP and not pod.metadata.deletionTimestamp),
            key=rid_of,
        )

    def connect(self, pod: Pod) -> Connection:
        secret = password(self.stack, self.name)
        return Connection(
            address=pod.status.podIP, password=secret, keeps_open=False, timeout_s=TIMEOUT_S
        )

    def zone_of(self, pod: Pod) -> str:
        return self.stack.kube().get(Node, pod.spec.nodeName).metadata.labels[ZONE_LABEL]


@dataclass(frozen=True, kw_only=True)
class Faults:
    target: Target
    plan: Plan
    table: str
    clients: Sequence[Client]
    chance: random.Random
    note: Callable[..., None]

    def apply(self) -> None:
        """Returns when all faults have ended."""
        lost: list[Pod] = []
        with ExitStack() as lasting:
            for position, fault in enumerate(self.plan.faults):
                time.sleep(self.chance.uniform(0, MAX_GAP_S) if position else 0)
                if fault is Fault.RESIZE:
                    self.resize()
                elif fault in OF_BUCKET:
                    lasting.enter_context(self.bucket_refuses(*REFUSALS[fault]))
                else:
                    lost += self.hit_replica(fault)
        for pod in lost:
            self.discard(rid_of(pod))

    def resize(self) -> None:
        stack, name = self.target.stack, self.target.name
        gib = service(stack, name)["spec"]["memory"]["gib"]
        other = gib + 4 if gib % 8 == 0 else gib - 4
        stack.byoc("service", "scale", name, f"--memory={other}", "--no-wait").ok()
        self.note(f"a resize to {other} GiB begins")

    @contextmanager
    def bucket_refuses(self, status: int, code: str) -> Iterator[None]:
        """With empty caches, so that reads need the bucket."""
        with bucket_answers(status, code)(self.target.stack):
            self.note(f"the bucket answers {status}", refusal=status)
            end_s = time.monotonic() + REFUSAL_S
            self.tell(self.target.pods(), "SYSTEM DROP FILESYSTEM CACHE")
            yield
            time.sleep(max(0, end_s - time.monotonic()))
            assert outages(self.target.stack)["s3"]["refused"], "nobody has asked the bucket"
        self.note("the bucket is back")

    def hit_replica(self, fault: Fault) -> list[Pod]:
        """Hits the replica of a client right after an acknowledged insert, if one comes. Returns
        the pods that are lost for good."""
        target, client = self.target, self.chance.choice(self.clients)
        pods = wait_for(target.pods, within_s=60, what="a replica")
        victim = max(pods, key=lambda pod: (rid_of(pod) == client.replica, serves(pod)))
        victims = [victim]
        if fault is Fault.ZONE_LOST:
            victims = [pod for pod in pods if target.zone_of(pod) == target.zone_of(victim)]
        with self.lagging([pod for pod in pods if pod not in victims]):
            processes = [each for pod in victims for each in processes_of(uid_of(pod))]
            client.inserted.clear()
            client.inserted.wait(LAG_S)
            if fault is Fault.POD_EVICTED:
                wait_for(lambda: self.is_evicted(victim), within_s=120, what="the eviction")
            else:
                with suspended(processes):  # at once, because the rest takes a moment
                    for pod in victims:
                        if fault is Fault.ZONE_LOST:
                            lose_zone(target.stack, pod)
                        kill_servers(uid_of(pod))
            self.note(f"{fault}: {', '.join(map(rid_of, victims))}, aimed at {client.name}")
        return victims if fault is Fault.ZONE_LOST else []

    @contextmanager
    def lagging(self, others: Sequence[Pod]) -> Iterator[None]:
        count = {Lag.ALL: len(others), Lag.ONE: min(1, len(others)), Lag.NONE: 0}[self.plan.lag]
        pods = self.chance.sample(others, count)
        self.tell(pods, f"SYSTEM STOP FETCHES {self.table}")
        try:
            time.sleep(LAG_S if pods else 0)
            yield
            time.sleep(LAG_S if pods else 0)
        finally:
            self.tell(pods, f"SYSTEM START FETCHES {self.table}")

    def tell(self, pods: Sequence[Pod], statement: str) -> None:
        """A server may be down from another fault, and then starts without the earlier state."""
        for pod in pods:
            self.note(f"{rid_of(pod)}: {statement}: {self.target.connect(pod).ask(statement)}")

    def is_evicted(self, pod: Pod) -> bool:
        """Asks again, because the disruption budget may refuse for a while."""
        evict(self.target.stack, pod)
        return uid_of(pod) not in map(uid_of, self.target.pods())

    def discard(self, rid: str) -> None:
        """Runs the command for a lost zone once the status shows the replica without a node. A
        resize may have replaced it by then."""
        stack = self.target.stack

        def is_discarded() -> bool:
            phases = {each["rid"]: each["phase"] for each in self.target.status()["replicas"]}
            if rid not in phases:
                return True
            return (
                phases[rid] == "Pending" and not stack.byoc("replica", "discard", rid, "--yes").code
            )

        wait_for(is_discarded, within_s=60, what=f"`byoc replica discard {rid}`")
        self.note(f"{rid} is discarded")


def serves(pod: Pod) -> bool:
    return pod.metadata.labels.get(SERVING_LABEL) == "true"
