"""Plays seeds on a service that has all the defaults, and checks the history of each."""

from __future__ import annotations

import json
import random
import threading
import time
import uuid
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from dataclasses import asdict, dataclass, field
from pathlib import Path

from tests.differential.warehouse import comes_true
from tests.history.checker import (
    COUNTS,
    Action,
    History,
    Operation,
    Verdict,
    check,
    final_anomalies,
    unrecovered,
)
from tests.history.clients import (
    COLUMNS,
    ENDPOINTS,
    POOL_SIZE,
    Client,
    connect,
    parse_rows,
    select_rows,
)
from tests.history.faults import Faults, Target
from tests.history.plan import OF_BUCKET, Plan, plan_of
from tests.stack.breaking import rid_of
from tests.stack.checkout import Checkout
from tests.stack.operating import WAREHOUSES, is_settled, settle
from tests.stack.sql import NAMESPACE
from tests.waiting import wait_for

NAME = "history"
BUCKET_RECOVERY_S = 60
RECOVERY_S = 180
"""After other faults, servers have to start, which takes long on a busy machine."""
SETTLE_S = 300
CATCH_UP_S = 30
SHOWN_PROBLEMS = 12
QUEUE = "SELECT * FROM system.replication_queue ORDER BY create_time LIMIT 10 FORMAT JSONEachRow"


@contextmanager
def default_service(stack: Checkout, *, keep: bool = False) -> Iterator[Target]:
    """Creates the warehouse and its primary, unless an earlier run has kept them."""
    warehouses = stack.kube().list(WAREHOUSES, namespace=NAMESPACE)
    if NAME not in {each["metadata"]["name"] for each in warehouses}:
        stack.byoc("warehouse", "create", NAME, "--delete-data").ok()
        stack.byoc("service", "create", NAME, "--warehouse", NAME).ok()
    stack.byoc("service", "start", NAME).ok()
    yield Target(stack=stack, name=NAME)
    if not keep:
        stack.byoc("service", "delete", NAME, "--yes").ok()
        stack.byoc("warehouse", "delete", NAME, "--yes").ok()


def play_seeds(target: Target, seeds: Iterable[int], folder: Path) -> list[int]:
    """Prints a table of counts and the first problems. Returns the seeds that failed."""
    total, failed = Counter(), []
    print_row("seed", "faults", "seconds", *COUNTS)
    print("|---" * (3 + len(COUNTS)) + "|")
    for seed in seeds:
        run = Run(target=target, plan=plan_of(seed), file=folder / f"{seed}.jsonl")
        verdict = run.play()
        print_row(seed, run.plan, round(run.clock()), *(verdict.counts[each] for each in COUNTS))
        total.update(verdict.counts)
        if verdict.problems:
            failed.append(seed)
            shown = [*verdict.problems[:SHOWN_PROBLEMS], f"The whole history is in {run.file}"]
            print(*(f"    {each}" for each in shown), sep="\n", flush=True)
    print_row("total", f"{len(failed)} seeds failed", "", *(total[each] for each in COUNTS))
    return failed


def print_row(*cells: object) -> None:
    print("| " + " | ".join(map(str, cells)) + " |", flush=True)


@dataclass(frozen=True, kw_only=True)
class Run:
    target: Target
    plan: Plan
    file: Path
    table: str = field(default_factory=lambda: f"numbers_{uuid.uuid4().hex[:8]}")
    began_s: float = field(default_factory=time.monotonic)
    clients: list[Client] = field(default_factory=list)
    notes: list[dict] = field(default_factory=list)

    def play(self) -> Verdict:
        settle(self.target.stack, self.target.name, within_s=SETTLE_S)
        self.change_schema(f"CREATE TABLE IF NOT EXISTS {self.table} {COLUMNS}")
        try:
            verdict = check(self.record_history())
            self.note("checked", problems=verdict.problems, status=self.target.status())
            for pod in self.target.pods() if verdict.problems else ():
                self.note(f"queue of {rid_of(pod)}: {self.target.connect(pod).ask(QUEUE).text}")
        finally:
            self.save()
        self.change_schema(f"DROP TABLE IF EXISTS {self.table} SYNC")
        return verdict

    def record_history(self) -> History:
        """The clients go on until they have recovered, and the service has all its replicas."""
        recovery_s = BUCKET_RECOVERY_S if OF_BUCKET.intersection(self.plan.faults) else RECOVERY_S
        with self.working_clients():
            Faults(
                target=self.target,
                plan=self.plan,
                table=self.table,
                clients=self.clients,
                chance=random.Random(f"{self.plan.seed} faults"),
                note=self.note,
            ).apply()
            end_s, settled_s = self.clock(), None
            patience_s = SETTLE_S if self.recover(end_s, recovery_s) else 0
            if comes_true(self.is_settled, within_s=patience_s):
                settled_s = self.clock()
                self.note("the service has settled")
                self.recover(settled_s, recovery_s)
        return History(
            operations=self.operations(),
            final_rows=self.final_rows(),
            settled_s=settled_s,
            faults_end_s=end_s,
            recovery_s=recovery_s,
            refusals_s=[each["start_s"] for each in self.notes if "refusal" in each],
        )

    def recover(self, moment_s: float, recovery_s: float) -> bool:
        """Waits until each client has succeeded with each action since that moment."""
        return comes_true(
            lambda: not unrecovered(self.operations(), moment_s, recovery_s), within_s=recovery_s
        )

    def is_settled(self) -> bool:
        return is_settled(self.target.stack, self.target.name)

    def operations(self) -> list[Operation]:
        return [each for client in self.clients for each in client.operations]

    def clock(self) -> float:
        return time.monotonic() - self.began_s

    def note(self, text: str, **facts: object) -> None:
        self.notes.append({"start_s": self.clock(), "note": text, **facts})

    def change_schema(self, statement: str) -> None:
        """The ingress learns of a new service a moment after it runs."""
        with closing(connect(self.target.stack, self.target.name, "https")) as connection:
            wait_for(lambda: not connection.ask(statement).failed, within_s=60, what=statement)

    @contextmanager
    def working_clients(self) -> Iterator[None]:
        """Yields once each has deleted rows."""
        stack, stopping = self.target.stack, threading.Event()
        self.clients[:] = [
            Client(
                name=name,
                table=self.table,
                pool=[connect(stack, self.target.name, name) for _ in range(POOL_SIZE)],
                chance=random.Random(f"{self.plan.seed} {name}"),
                clock=self.clock,
            )
            for name in ENDPOINTS
        ]

        def has_deleted(client: Client) -> bool:
            return any(each.action is Action.DELETE for each in client.operations)

        with ExitStack() as pools, ThreadPoolExecutor(2 * len(self.clients)) as threads:
            running = []
            for client in self.clients:
                for connection in client.pool:
                    pools.callback(connection.close)
                running.append(threads.submit(client.keep_writing, stopping))
                running.append(threads.submit(client.keep_reading, stopping))
            try:
                wait_for(
                    lambda: all(map(has_deleted, self.clients)),
                    within_s=30,
                    what=f"deletes; see {self.file}",
                )
                yield
            finally:
                stopping.set()
                for each in running:
                    each.result()

    def final_rows(self) -> dict[str, Sequence[int] | None]:
        """Reads every replica from the bucket, again and again while one may be catching up."""
        found: dict[str, Sequence[int] | None] = {}

        def is_right() -> bool:
            replicas = self.target.status()["replicas"]
            found.clear()
            found.update(dict.fromkeys(f"replica {each['rid']}" for each in replicas))
            for pod in self.target.pods():
                query = f"{select_rows(self.table)} SETTINGS enable_filesystem_cache = 0"
                parsed = parse_rows(self.target.connect(pod).ask(query))
                found[f"replica {rid_of(pod)}"] = parsed[1] if parsed else None
            return None not in found.values() and not final_anomalies(self.operations(), found)

        comes_true(is_right, within_s=CATCH_UP_S)
        self.note("all replicas are read", final_rows=found)
        return found

    def save(self) -> None:
        events = [*self.notes, *map(asdict, self.operations())]
        events.sort(key=lambda event: event["start_s"])
        self.file.write_text("".join(f"{json.dumps(each)}\n" for each in events))
