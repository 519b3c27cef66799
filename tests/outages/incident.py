"""Plays one incident on a running stack, while a client writes and reads through the ingress."""

from __future__ import annotations

import itertools
import random
import re
import shlex
import threading
import time
import uuid
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field, replace

import httpx2
from lightkube.resources.core_v1 import Pod

from clickhouse_byoc.contract.limits import INSERT_QUORUM
from clickhouse_byoc.contract.names import MONITORING_NAMESPACE
from tests.differential.connection import Connection
from tests.differential.script import Address
from tests.differential.warehouse import Warehouse, comes_true
from tests.outages.faults import (
    CHANGES,
    DESTROY_A_COPY,
    FAULTS,
    NEED_A_HEALTHY_SERVICE,
    PATIENCE_S,
    PRIMARY,
    warehouse_in,
)
from tests.outages.full_volume import MAY_MOUNT, unmount_deleted_volumes
from tests.stack.checkout import Checkout
from tests.stack.operating import WAREHOUSES, service, settle, spreading
from tests.stack.sql import NAMESPACE, WAREHOUSE

REQUEST_TIMEOUT_S = 10
ALERT_BEGINS_WITHIN_S = 150
"""An outage of this length must have a critical alert, at least a pending one."""
DISCARD = re.compile(r"has no node.*?`(byoc replica discard \w+)`")
MERGE = re.compile(r"ALTER TABLE \S+ MODIFY SETTING always_fetch_merged_part = 0")
ENLARGE = re.compile(r"full\b.*?`(byoc warehouse volume [^`]+)`")


def incident_of(seed: int) -> list[str]:
    """One or two faults, half of the time during a change."""
    chance = random.Random(seed)
    possible = [name for name in sorted(FAULTS) if MAY_MOUNT or name != "volume-full"]
    faults = chance.sample(possible, chance.choice((1, 2)))
    if any(len(kind.intersection(faults)) > 1 for kind in (DESTROY_A_COPY, NEED_A_HEALTHY_SERVICE)):
        faults.pop()
    faults.sort(key=lambda name: name not in NEED_A_HEALTHY_SERVICE)
    return [*chance.sample(sorted(CHANGES), chance.choice((0, 1))), *faults]


@dataclass(kw_only=True)
class Outcome:
    names: Sequence[str]
    earlier_alerts: set[str]
    failed_requests: int = 0
    last_failure_s: float = 0
    """From the fault until the end of the last request that failed."""
    longest_outage_s: float = 0
    alert_s: float | None = None
    """From the fault until a critical alert was pending."""
    alerts: set[str] = field(default_factory=set)
    fired: set[str] = field(default_factory=set)
    lost_rows: int = 0
    commands: list[str] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        alert = f"{self.alert_s:.0f} s, {', '.join(sorted(self.alerts))}" if self.alerts else "none"
        cells = (
            " + ".join(self.names),
            f"{self.last_failure_s:.0f} s",
            self.failed_requests,
            self.lost_rows,
            alert,
            ", ".join(self.commands) or "none",
        )
        return "| " + " | ".join(map(str, cells)) + " |"


@dataclass(kw_only=True)
class Client:
    """Inserts and reads in turn, each on a new connection, and never repeats a request."""

    connection: Connection
    table: str
    outcome: Outcome
    began_s: float = field(default_factory=time.monotonic)
    acknowledged: set[int] = field(default_factory=set)
    stopping: threading.Event = field(default_factory=threading.Event)

    def run(self) -> None:
        outcome, stored_s = self.outcome, time.monotonic()
        for number in itertools.count():
            insert = self.connection.ask(f"INSERT INTO {self.table} VALUES ({number})")
            read = self.connection.ask(f"SELECT count() FROM {self.table}")
            now_s = time.monotonic()
            outcome.longest_outage_s = max(outcome.longest_outage_s, now_s - stored_s)
            if not insert.failed:
                self.acknowledged.add(number)
                stored_s = now_s
            if insert.failed or read.failed:
                outcome.failed_requests += insert.failed + read.failed
                outcome.last_failure_s = now_s - self.began_s
            elif read.text == "0" and len(self.acknowledged) > 30:
                outcome.problems.append("an empty replica answered")
            if self.stopping.wait(0.5):
                return


@dataclass(frozen=True, kw_only=True)
class Incident:
    stack: Checkout
    names: Sequence[str]
    lasts_s: float

    def wait_for_alerts_to_end(self) -> None:
        """An alert that is left from the last incident would not count for this one."""
        comes_true(lambda: not self.critical_alerts(), within_s=120)

    def play(self) -> Outcome:
        """The client must also reach the replica that has the fault."""
        with spreading(self.stack, PRIMARY):
            return self.play_with_client()

    def play_with_client(self) -> Outcome:
        settle(self.stack, PRIMARY, "reports", within_s=PATIENCE_S)
        warehouse = warehouse_in(self.stack)
        ingress = replace(warehouse.connect(Address.INGRESS), keeps_open=False)
        table = f"acked_{uuid.uuid4().hex[:8]}"
        outcome = Outcome(names=self.names, earlier_alerts=set(self.critical_alerts()))
        created = ingress.ask(f"CREATE TABLE {table} (id UInt32) ORDER BY id")
        assert not created.failed, created
        impatient = replace(ingress, timeout_s=REQUEST_TIMEOUT_S)
        client = Client(connection=impatient, table=table, outcome=outcome)
        thread = threading.Thread(target=client.run, daemon=True)
        thread.start()
        try:
            assert comes_true(lambda: len(client.acknowledged) > 3, within_s=PATIENCE_S)
            self.apply_faults(client)
            self.heal(warehouse, client)
        finally:
            client.stopping.set()
            thread.join()
        unmount_deleted_volumes(self.stack)
        if not DESTROY_A_COPY.intersection(self.names):
            self.wait_for_rows(warehouse, client)
        self.check_rows(warehouse, client)
        self.check_alerts(outcome)
        if not outcome.problems:
            ingress.ask(f"DROP TABLE {table} SYNC")
        return outcome

    def apply_faults(self, client: Client) -> None:
        with ExitStack() as faults:
            for name in self.names:
                if name in CHANGES:
                    CHANGES[name](self.stack)
                    time.sleep(random.Random(str(self.names)).uniform(0, 30))
                client.began_s = time.monotonic()
                if name in FAULTS:
                    faults.enter_context(FAULTS[name](self.stack))
            comes_true(lambda: self.watch_alerts(client), within_s=self.lasts_s)

    def heal(self, warehouse: Warehouse, client: Client) -> None:
        """By itself, or by the command that the status names."""
        outcome = client.outcome

        def is_healed() -> bool:
            self.watch_alerts(client)
            advice = self.conditions()
            if "zone-lost" in self.names and (found := DISCARD.search(advice)):
                self.follow(f".venv/bin/{found[1]} --yes", "`byoc replica discard`", outcome)
            if found := ENLARGE.search(advice):
                self.follow(f".venv/bin/{found[1]}", "`byoc warehouse volume`", outcome)
            return not warehouse.unsettled() and len(client.acknowledged) > stored

        stored = len(client.acknowledged) + 5
        if not comes_true(is_healed, within_s=PATIENCE_S):
            outcome.problems.append(f"not healed: {warehouse.unsettled()} {self.conditions()}")

    def follow(self, command: str, label: str, outcome: Outcome) -> None:
        """Until it has succeeded once."""
        if label not in outcome.commands:
            answer = self.stack.run(*shlex.split(command), env=self.stack.stack_env())
            outcome.commands += [] if answer.code else [label]

    def wait_for_rows(self, warehouse: Warehouse, client: Client) -> None:
        """Parts that were set aside while the bucket refused them return without a command."""

        def is_complete() -> bool:
            self.watch_alerts(client)
            if found := MERGE.search(self.conditions()):
                warehouse.connect(Address.INSIDE).ask(found[0])
            answers = (each.ask(select) for each in warehouse.replicas().values())
            return all(wanted <= set(answer.text.split()) for answer in answers)

        select, wanted = f"SELECT id FROM {client.table}", set(map(str, client.acknowledged))
        comes_true(is_complete, within_s=PATIENCE_S / 2)

    def check_rows(self, warehouse: Warehouse, client: Client) -> None:
        outcome, table, given_up = client.outcome, client.table, False
        counter = f"SELECT lost_part_count > 0 FROM system.replicas WHERE table = '{table}'"
        for name, replica in warehouse.replicas().items():
            replica.ask(f"SYSTEM SYNC REPLICA {table} LIGHTWEIGHT")
            answer = replica.ask(f"SELECT id FROM {table}")
            if answer.failed:
                outcome.problems.append(f"{name} cannot be read: {answer}")
                continue
            given_up |= replica.ask(counter).text == "1"
            ids = [int(each) for each in answer.text.split()]
            outcome.lost_rows = max(outcome.lost_rows, len(client.acknowledged.difference(ids)))
            if len(ids) > len(set(ids)):
                outcome.problems.append(f"{name} has rows twice")
        if outcome.lost_rows and not DESTROY_A_COPY.intersection(self.names):
            outcome.problems.append("rows are lost, although no copy was destroyed")
        if outcome.lost_rows and service(self.stack, PRIMARY)["spec"]["replicas"] > INSERT_QUORUM:
            outcome.problems.append("rows are lost, although inserts waited for a second replica")
        if outcome.lost_rows or given_up:
            self.acknowledge_loss(client)

    def acknowledge_loss(self, client: Client) -> None:
        def is_reported() -> bool:
            self.watch_alerts(client)
            return client.table in self.conditions() and "PartsLost" in client.outcome.alerts

        if not comes_true(is_reported, within_s=180):
            client.outcome.problems.append("rows are lost, without a condition or an alert")
            return
        self.stack.byoc("warehouse", "acknowledge-loss", WAREHOUSE, "--yes").ok()
        comes_true(lambda: "PartsLost" not in self.critical_alerts(), within_s=120)

    def check_alerts(self, outcome: Outcome) -> None:
        if outcome.longest_outage_s > ALERT_BEGINS_WITHIN_S and not outcome.alerts:
            outcome.problems.append(f"no alert for {outcome.longest_outage_s:.0f} s of outage")
        if outcome.fired and not FAULTS.keys() & set(self.names):
            outcome.problems.append(f"a healthy change raised {sorted(outcome.fired)}")

    def watch_alerts(self, client: Client) -> None:
        outcome = client.outcome
        for name, state in self.critical_alerts().items():
            if name not in outcome.earlier_alerts:
                outcome.alert_s = outcome.alert_s or time.monotonic() - client.began_s
                outcome.alerts.add(name)
                outcome.fired.update([name] if state == "firing" else [])
        time.sleep(2)

    def critical_alerts(self) -> dict[str, str]:
        pod = self.stack.kube().get(Pod, "prometheus-0", namespace=MONITORING_NAMESPACE)
        with suppress(httpx2.HTTPError):
            found = httpx2.get(f"http://{pod.status.podIP}:9090/api/v1/alerts", trust_env=False)
            return {
                each["labels"]["alertname"]: each["state"]
                for each in found.json()["data"]["alerts"]
                if each["labels"]["severity"] == "critical"
            }
        return {}

    def conditions(self) -> str:
        warehouse = self.stack.kube().get(WAREHOUSES, WAREHOUSE, namespace=NAMESPACE)
        both = (service(self.stack, PRIMARY)["status"], warehouse["status"])
        return " | ".join(each["message"] for status in both for each in status["conditions"])
