"""Runs a script on the warehouse and on the plain server, and collects the differences."""

from __future__ import annotations

import itertools
import time
import uuid
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from tests.differential.client import Client, Difference
from tests.differential.comparison import Ask, differences, read_snapshot
from tests.differential.connection import Connection
from tests.differential.leftovers import drop_objects
from tests.differential.object_statements import EVERYWHERE
from tests.differential.refusals import DETACHED, KEPT_REPLICA, ways_out
from tests.differential.script import Action, Event, Statement, Step
from tests.differential.table_statements import HOLD
from tests.differential.warehouse import StuckError, Warehouse, comes_true, outcome

CLIENTS_AT_ONCE = 6
PENDING_S = 15
"""How long a held mutation stays pending in an event that does not end before."""
BACKUP_ENDS = ("Done", "Incomplete", "Failed")


@dataclass(kw_only=True)
class Run:
    warehouse: Warehouse
    plain: Connection
    say: Callable[[str], None]
    clients: dict[str, Client] = field(default_factory=dict)
    own_counts: Counter[str] = field(default_factory=Counter)
    held: list[str] = field(default_factory=list)
    general: list[Difference] = field(default_factory=list)

    @property
    def found(self) -> list[Difference]:
        own = [each for client in self.clients.values() for each in client.found]
        return sorted(own + self.general, key=lambda each: each.place)

    @property
    def counts(self) -> Counter[str]:
        return sum((client.counts for client in self.clients.values()), self.own_counts)

    def play(self, steps: Sequence[Step]) -> None:
        groups = itertools.groupby(enumerate(steps), lambda each: getattr(each[1], "action", None))
        for action, group in groups:
            numbered, begun_s, known = list(group), time.monotonic(), self.found
            place, last = numbered[-1]
            try:
                if action is None:
                    self.send_all(numbered)
                else:
                    for place, event in numbered:
                        self.cause(place, event)
            except StuckError as error:
                self.report(place, "an event did not end well", str(error))
                return
            else:
                self.drop_objects_of([name for name, each in self.clients.items() if each.ended])
            finally:
                what = last if action else f"{len(numbered)} statements"
                self.say(f"{what} ({time.monotonic() - begun_s:.0f} s)")
                for each in (each for each in self.found if each not in known):
                    self.say(f"  {each.client} {each.kind}: {each.details[0]}")

    def send_all(self, numbered: Sequence[tuple[int, Statement]]) -> None:
        """Clients work side by side. They close their connections at the end, because a replica
        that stops waits for idle ones."""

        def send(name: str) -> None:
            own = [(place, each) for place, each in numbered if each.client == name]
            connection = self.warehouse.connect(own[0][1].address)
            client = self.clients.setdefault(name, self.new_client(name, connection))
            client.warehouse = connection.ask
            for place, statement in own:
                if client.ended:
                    break
                if statement.sql.startswith(HOLD):
                    self.hold(statement.sql)
                else:
                    client.send(place, statement)
            connection.close()

        for_each(list(dict.fromkeys(each.client for _, each in numbered)), send)

    def new_client(self, name: str, connection: Connection) -> Client:
        return Client(
            name=name,
            warehouse=connection.ask,
            plain=replace(self.plain).ask,
            serving=self.serving,
            patience_s=self.warehouse.patience_s / 2,
        )

    def serving(self, copy: str = "") -> dict[str, Ask]:
        return {name: each.ask for name, each in self.warehouse.replicas(copy=copy).items()}

    def hold(self, sql: str) -> None:
        self.held.append(sql.removeprefix(HOLD))
        for replica in self.warehouse.replicas(serving_only=False).values():
            replica.ask(sql)

    def release(self, unless_before: Callable[[], object]) -> None:
        """Held mutations go on when the event has ended, or has waited for them a while."""
        if self.held:
            comes_true(unless_before, within_s=PENDING_S)
        for table, replica in itertools.product(
            self.held, self.warehouse.replicas(serving_only=False).values()
        ):
            replica.ask(f"SYSTEM START MERGES {table}")
        self.held.clear()

    def cause(self, place: int, event: Event) -> None:
        match event.action:
            case Action.RESTART:
                self.warehouse.restart(event.argument)
            case Action.RESIZE:
                self.warehouse.resize(int(event.argument))
            case Action.SLEEP:
                self.warehouse.sleep()
            case Action.WAKE:
                self.warehouse.wake()
            case Action.KILL_CONTROLLER:
                self.warehouse.kill_controller(int(event.argument))
            case Action.BACKUP:
                self.back_up_and_restore(place)
            case Action.SWEEP:
                self.sweep(place)
            case Action.COMPARE:
                try:
                    self.settle()
                finally:
                    for client in self.compare(place, "the warehouse differs", self.serving):
                        client.ended = True

    def sweep(self, place: int) -> None:
        report = self.warehouse.sweep()
        for condition in self.warehouse.seeded():
            self.say(f"  {condition['message']}")
            self.own_counts["sweeps of seeded services"] += condition["status"] == "True"
        self.own_counts["objects swept"] += report.sweep.objects if report.sweep else 0
        if report.missing_objects:
            self.report(place, "objects are missing", ", ".join(report.missing_examples))

    def settle(self) -> None:
        self.release(unless_before=lambda: not self.warehouse.unsettled())
        detached = self.plain.ask(DETACHED).text.splitlines()
        followed: set[tuple[str, str]] = set()

        def is_settled() -> bool:
            statuses = self.warehouse.unsettled()
            for way_out in {each for status in statuses for each in ways_out(status, detached)}:
                if way_out not in followed:
                    followed.add(way_out)
                    self.attach(*way_out)
            return not statuses

        self.warehouse.await_state(is_settled)

    def attach(self, rid: str, sql: str) -> None:
        """The script's own ATTACH then has the same effect on both sides: none."""
        self.own_counts[f"refused: {KEPT_REPLICA}"] += 1
        self.plain.ask(sql)
        for name, replica in self.warehouse.replicas(serving_only=False).items():
            if rid in name.split():
                self.say(f"  {name}: {sql}: {replica.ask(sql)}")

    def back_up_and_restore(self, place: int) -> None:
        name = f"copy-{uuid.uuid4().hex[:6]}"

        def has_ended() -> bool:
            return self.warehouse.backup_status(name).get("phase") in BACKUP_ENDS

        self.warehouse.begin_backup(name)
        self.release(unless_before=has_ended)
        comes_true(has_ended, within_s=self.warehouse.patience_s)
        if (backup := self.warehouse.backup_status(name)).get("phase") != "Done":
            self.report(place, "the backup is not good", outcome(backup))
            return
        with self.warehouse.restored(name) as restore:
            if restore.get("phase") == "Done":
                self.compare(place, "the restored copy differs", lambda: self.serving(name))
            else:
                self.report(place, "the restore did not succeed", outcome(restore))

    def compare(
        self, place: int, kind: str, serving: Callable[[], Mapping[str, Ask]]
    ) -> list[Client]:
        """Returns the clients whose objects do not become equal on all replicas."""
        clients = [client for client in self.clients.values() if not client.ended]
        names = [client.name for client in clients]
        expected = for_each(names, lambda name: read_snapshot(self.clients[name].plain, name))
        left: dict[str, list[str]] = {name: [] for name in names}

        def first_differing(name: str) -> list[str]:
            replicas = serving()
            assert replicas, "no replica serves"
            for replica, ask in replicas.items():
                if lines := differences(expected[name], read_snapshot(ask, name)):
                    return [f"{replica}: {line}" for line in lines]
            return []

        def are_equal() -> bool:
            for name, lines in for_each(list(left), first_differing).items():
                left[name] = lines
                if not lines:
                    self.clients[name].counts["facts equal"] += len(expected[name])
                    del left[name]
            return not left

        # Replicas fetch parts later, and the controller looks for new databases every 30 seconds.
        comes_true(are_equal, within_s=self.warehouse.patience_s / 2)
        for name, lines in left.items():
            self.clients[name].report(place, kind, lines)
        return [self.clients[name] for name in left]

    def report(self, place: int, kind: str, detail: str) -> None:
        self.general.append(Difference(client="", place=place, kind=kind, details=(detail,)))

    def clear_away(self) -> None:
        """So that the next script finds the warehouse as this one did."""
        self.release(unless_before=lambda: True)
        self.warehouse.wake()
        self.warehouse.resize(2)
        self.drop_objects_of(list(self.clients))
        self.settle()

    def drop_objects_of(self, clients: Sequence[str]) -> None:
        """Those of a client that has ended could hold up the events of the others."""
        for name in clients:
            drop_objects(self.plain.ask, name)
            for replica in self.warehouse.replicas(serving_only=False).values():
                drop_objects(replica.ask, name, EVERYWHERE)


def for_each[T](clients: Sequence[str], work: Callable[[str], T]) -> dict[str, T]:
    with ThreadPoolExecutor(CLIENTS_AT_ONCE) as pool:
        return dict(zip(clients, pool.map(work, clients), strict=True))
