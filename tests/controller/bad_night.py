"""A seeded sequence of faults against the controller in memory, with clients that check it.

python -m tests.controller.bad_night FIRST_SEED COUNT [sharing]
"""

import itertools
import random
import re
import sys
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.names import DISCARD, GROUP, REPLICA_LABEL, SEED_LABEL, SERVICE_LABEL
from clickhouse_byoc.contract.new_warehouse import new_warehouse_spec
from clickhouse_byoc.contract.seeded_restart import SeededRestart
from clickhouse_byoc.controller.clickhouse.sql_client import SqlError
from clickhouse_byoc.scaling.copying import Contents, Work
from clickhouse_byoc.scaling.time_limits import Limits
from tests.controller.memory_databases import MemoryDatabases
from tests.controller.memory_kube import condition
from tests.controller.memory_seeds import has_unpacker, record_sharing
from tests.controller.stage import PRIMARY, Stage

SPACE, MAIN, CLAIM = "clickhouse", "main", "PersistentVolumeClaim"
LIMITS = Limits()
TICK = timedelta(seconds=10)
LONGEST_OUTAGE = timedelta(minutes=3)
"""While a replica that has had clients runs and has data."""


@dataclass
class ReplicatedParts(MemoryDatabases):
    """Keeper knows every acknowledged part, and a replica has only those that it fetched."""

    now: datetime | None = None
    written: dict[str, datetime] = field(default_factory=dict)
    running: set[str] = field(default_factory=set)
    not_fetching: set[str] = field(default_factory=set)
    given_up: set[str] = field(default_factory=set)
    """Parts that no registered replica has. ClickHouse replaces them with empty ones."""

    def lacking(self, rid: str, age: timedelta) -> set[str]:
        missing = self.written.keys() - self.parts.get(rid, set()) - self.given_up
        return {part for part in missing if self.now - self.written[part] >= age}

    def available(self) -> set[str]:
        return set().union(*(self.parts.get(rid, ()) for rid in self.running - self.silent))

    def probe(self, login, warehouse, peer):
        probe = super().probe(login, warehouse, peer)
        if probe is None or not probe.joined:
            return probe
        missing, late = (self.lacking(peer.rid, age) for age in (timedelta(0), LIMITS.synced_delay))
        return replace(
            probe,
            delay=max((self.now - self.written[part] for part in missing), default=timedelta(0)),
            queue=len(missing),
            late_parts=len(late),
            failing_parts=len(late - self.available()),
            overdue_parts=len(self.lacking(peer.rid, LIMITS.far_behind)),
        )

    def contents(self, login, peer) -> Contents:
        count = len(self.parts.get(peer.rid, ()))
        return Contents(tables=1, bytes=count, parts=count)

    def work(self, login, peer, now, previous, overdue_after) -> Work:
        before = self.lacking(peer.rid, overdue_after + now - previous)
        return Work(overdue=len(self.lacking(peer.rid, overdue_after)), still_overdue=len(before))

    def join(self, login, warehouse, peer, others, catalog=None) -> None:
        assert peer.rid in self.joined or peer.rid not in self.registered, "REPLICA_ALREADY_EXISTS"
        had = set(self.parts.get(peer.rid, ()))
        super().join(login, warehouse, peer, others, catalog)
        self.parts[peer.rid] = had

    def describe_data_at_risk(self, login, peer, survivors, check) -> str:
        if not self.parts.get(peer.rid):
            return ""
        return super().describe_data_at_risk(login, peer, survivors, check)

    def evict(self, login, rid, survivors) -> None:
        super().evict(login, rid, survivors)
        self.parts.pop(rid, None)
        held = set().union(*(self.parts.get(each, ()) for each in self.registered))
        self.given_up |= self.written.keys() - held

    def catch_up(self, login, peer, sources) -> None:
        self.change()
        self.fetch()
        if self.lacking(peer.rid, timedelta(0)):
            raise SqlError("SYNC REPLICA timed out")

    def take_over(self, login, peer, takeover, keeper) -> list[str]:
        self.change()
        self.fetch()
        lacking = self.lacking(peer.rid, timedelta(0))
        for part in lacking:
            holders = {rid: rid in self.running for rid, has in self.parts.items() if part in has}
            if not takeover.overdue or takeover.awaits_part("", holders):
                raise SqlError(f"replica {peer.rid} lacks rows")
        return ["default.t"] if lacking else []

    def fetch(self) -> None:
        available = self.available()
        for rid in (self.running & self.joined.keys()) - self.silent - self.not_fetching:
            if not (self.keeper_lost or self.down):
                self.parts.setdefault(rid, set()).update(available)


class Night:
    def __init__(self, seed: int) -> None:
        self.random, self.numbers = random.Random(seed), itertools.count()
        self.data = ReplicatedParts()
        self.stage = Stage(databases=self.data).warehouse_with(main=PRIMARY)
        self.changes = CHANGES
        self.kube, self.data.now = self.stage.kube, self.stage.kube.now
        self.kube.unready = self.unready
        self.stranded: set[str] = set()
        self.excused: set[str] = set()
        """Parts that were on a volume when a fault destroyed it, or a user discarded it."""
        self.has_served: set[str] = set()
        self.last_answer = self.kube.now
        self.controller_down = False
        self.log: list[str] = []
        self.prepare()
        self.stage.run_until_running(MAIN)
        self.pass_time(3)

    def prepare(self) -> None:
        """The warehouse keeps its data on volumes."""

    def rids(self) -> list[str]:
        found = self.kube.stored("StatefulSet", SPACE, {SERVICE_LABEL: MAIN})
        return [each["metadata"]["labels"][REPLICA_LABEL] for each in found]

    def unready(self, pod: dict) -> dict | None:
        if pod["metadata"]["labels"].get(REPLICA_LABEL) not in self.stranded:
            return None
        unscheduled = condition("PodScheduled", "False", self.kube.now, message="0/3 nodes")
        return {"phase": "Pending", "conditions": [unscheduled]}

    def remove(self, kind: str, name: str) -> None:
        self.kube.documents.pop((kind, SPACE, name), None)

    def pass_time(self, ticks: int) -> None:
        for _ in range(ticks):
            self.kube.tick(TICK.total_seconds())
            self.data.now = self.kube.now
            for _ in range(0 if self.controller_down else 6):
                self.look_at_pods()
                if self.stage.one_round() > timedelta(seconds=1):
                    break
            self.look_at_pods()
            self.data.fetch()
            self.use_service()

    def look_at_pods(self) -> None:
        pods = self.kube.stored("Pod", SPACE, {SERVICE_LABEL: MAIN})
        self.data.running = {
            pod["metadata"]["labels"][REPLICA_LABEL]
            for pod in pods
            if "podIP" in pod["status"] and "deletionTimestamp" not in pod["metadata"]
        }

    def use_service(self) -> None:
        """The newest part is always on one replica only."""
        data, serving = self.data, sorted(self.stage.serving(MAIN) - self.data.silent)
        self.has_served.update(serving)
        for rid in serving:
            is_empty = data.written.keys() - data.given_up and not data.parts.get(rid)
            assert not is_empty, f"the empty replica {rid} serves"
        if serving and not (data.keeper_lost or data.down):
            part = f"all_{next(self.numbers)}_0"
            data.parts.setdefault(self.random.choice(serving), set()).add(part)
            data.written[part] = self.kube.now
        able = [r for r in self.has_served & data.running - data.silent if data.parts.get(r)]
        paused = self.controller_down or self.kube.away or data.down
        if serving or paused or not able or self.stage.status(MAIN)["phase"].startswith("Stop"):
            self.last_answer = self.kube.now
        assert self.kube.now - self.last_answer < LONGEST_OUTAGE, f"{able} could serve"

    def play(self) -> None:
        for _ in range(2):
            change = self.random.choice(list(self.changes))
            self.log.append(change)
            self.changes[change](self)
            self.pass_time(self.random.randrange(14))
            for fault in self.random.choices(
                list(FAULTS), WEIGHTS, k=self.random.choice((1, 2, 2))
            ):
                for rid in self.random.choice((self.rids(), self.rids()[:1], self.rids()[-1:])):
                    self.log.append(f"{fault}: {rid}")
                    FAULTS[fault](self, rid)
                self.pass_time(self.random.randrange(3))
            self.pass_time(self.random.choice((2, 25, 25)))
            if not self.heal():
                return

    def heal(self) -> bool:
        """Ends all faults, except that a zone may stay lost. False if all volumes are lost."""
        data = self.data
        data.silent.clear()
        data.not_fetching.clear()
        data.keeper_lost = data.down = self.kube.away = self.controller_down = False
        survives = any(data.parts.get(rid) for rid in self.has_served - self.stranded)
        if not survives or self.random.random() < 0.5:
            self.regain_zone()
        for _ in range(150):
            self.pass_time(1)
            said = " ".join(each["message"] for each in self.stage.status(MAIN)["conditions"])
            if self.stage.is_running(MAIN) and not self.stranded & set(self.rids()):
                return self.check_rows()
            if "byoc backup restore" in said and not any(data.parts.values()):
                return False
            for rid in set(re.findall(r"byoc replica discard (\w+)", said)) & self.stranded:
                self.discard(rid)
        raise AssertionError(f"not healed: {self.stage.status(MAIN)}")

    def regain_zone(self) -> None:
        for rid in self.stranded:
            self.remove("Pod", f"lake-main-{rid}-0")
        self.stranded.clear()

    def discard(self, rid: str) -> None:
        self.excused |= self.data.parts.get(rid, set())
        change = {"metadata": {"annotations": {DISCARD: rid}}}
        self.kube.patch(f"{GROUP}/Service", SPACE, MAIN, change)

    def check_rows(self) -> bool:
        expected = set(self.data.written)
        self.pass_time(1)
        for rid in self.stage.serving(MAIN):
            missing = expected - self.data.parts[rid]
            assert missing <= self.excused, f"replica {rid} lacks {sorted(missing - self.excused)}"
        assert self.data.registered == set(self.rids())
        return True

    def lose_volume(self, rid: str) -> None:
        self.excused |= self.data.parts.pop(rid, set())
        self.data.joined.pop(rid, None)
        self.remove(CLAIM, f"data-lake-main-{rid}-0")
        self.remove("Pod", f"lake-main-{rid}-0")

    def lose_zone(self, rid: str) -> None:
        self.stranded.add(rid)
        self.remove("Pod", f"lake-main-{rid}-0")

    def stop_and_start(self) -> None:
        self.stage.edit(MAIN, desired="Stopped")
        self.pass_time(self.random.randrange(1, 6))
        self.stage.edit(MAIN, desired="Running")

    def kill_controller(self) -> None:
        self.controller_down = True
        self.stage.restart()


class RoutedNight(Night):
    """A client inside the cluster inserts with a quorum, and must always find its rows."""

    def prepare(self) -> None:
        self.stage.edit(MAIN, routing="client", replicas=3)
        self.answering: str | None = None

    def look_at_pods(self) -> None:
        """The client reads after each pass, before the replicas fetch by themselves."""
        super().look_at_pods()
        found = self.kube.documents.get(("Service", SPACE, "lake-main"))
        rid = found and found["spec"]["selector"].get(REPLICA_LABEL)
        self.answering = rid if rid in self.stage.serving(MAIN) - self.data.silent else None
        if self.answering:
            missing = self.data.lacking(rid, timedelta(0)) - self.excused
            assert not missing, f"replica {rid} answers without {sorted(missing)}"

    def use_service(self) -> None:
        data, rid = self.data, self.answering
        self.has_served.update(self.stage.serving(MAIN) - data.silent)
        if rid is None:
            return
        others = sorted((data.running & data.joined.keys()) - data.silent - {rid})
        if others and not (data.keeper_lost or data.down):
            part = f"all_{next(self.numbers)}_0"
            for holder in (rid, self.random.choice(others)):
                data.parts.setdefault(holder, set()).add(part)
            data.written[part] = self.kube.now

    def check_rows(self) -> bool:
        self.pass_time(3)
        assert self.answering, f"the client has no replica: {self.stage.status(MAIN)}"
        return super().check_rows()


class SharingNight(Night):
    """The warehouse is a new one in a deployment that has proved seeding and sweeps."""

    def prepare(self) -> None:
        self.kube.present("ConfigMap", "byoc-system", "deployment")["data"]["data_bucket"] = "data"
        self.stage.kube.person_edits(
            "Warehouse", "lake", new_warehouse_spec({"disk": "objectStorage"})
        )
        record_sharing(self.kube)
        self.changes = CHANGES | {"seeded restart": SharingNight.restart_seeded}
        self.manifests: dict[str, tuple[set[str], dict[str, str]]] = {}
        self.seeded: set[str] = set()

    def restart_seeded(self) -> None:
        spec = self.kube.present(f"{GROUP}/Service", SPACE, MAIN)["spec"]
        restart = SeededRestart(
            token=str(next(self.numbers)),
            previous_token=spec.get("restartToken", ""),
            replicas=" ".join(self.rids()),
        )
        change = {"metadata": {"annotations": restart.annotations}}
        self.kube.patch(f"{GROUP}/Service", SPACE, MAIN, change)
        self.stage.edit(MAIN, restartToken=restart.token)

    def look_at_pods(self) -> None:
        """A packer needs the volume and the server of its source."""
        super().look_at_pods()
        for pod in self.kube.stored("Pod", SPACE, {}):
            rid = pod["metadata"]["labels"].get(SEED_LABEL)
            if rid and pod["status"]["phase"] == "Pending":
                claim = pod["spec"]["volumes"][0]["persistentVolumeClaim"]["claimName"]
                source, data = claim.split("-")[-2], self.data
                works = (
                    source in data.running - data.silent and source in data.joined and not data.down
                )
                pod["status"] = {"phase": "Succeeded" if works else "Failed"}
                if works:
                    self.manifests[rid] = set(data.parts.get(source, ())), data.held(source)

    def unready(self, pod: dict) -> dict | None:
        rid = pod["metadata"]["labels"].get(REPLICA_LABEL)
        if rid in self.stranded or rid in self.data.joined or not has_unpacker(pod["spec"]):
            return super().unready(pod)
        if rid not in self.manifests or self.data.keeper_lost or self.data.down:
            scheduled = [condition("PodScheduled", "True", self.kube.now)]
            return {"phase": "Pending", "conditions": pod["status"].get("conditions") or scheduled}
        parts, databases = self.manifests[rid]
        self.data.parts[rid] = set(parts)
        self.data.hold(rid, databases)
        self.data.registered.add(rid)
        self.data.unregistered.add(rid)
        self.seeded.add(rid)
        return None

    def check_rows(self) -> bool:
        assert self.stage.serving(MAIN) & self.seeded <= self.data.verified
        return super().check_rows()


CHANGES: dict[str, Callable[[Night], None]] = {
    "no change": lambda night: None,
    "restart": lambda night: night.stage.edit(MAIN, restartToken=str(next(night.numbers))),
    "three replicas": lambda night: night.stage.edit(MAIN, replicas=3),
    "two replicas": lambda night: night.stage.edit(MAIN, replicas=2),
    "stop and start": Night.stop_and_start,
}
FAULTS: dict[str, Callable[[Night, str], None]] = {
    "StatefulSet deleted": lambda night, rid: night.remove("StatefulSet", f"lake-main-{rid}"),
    "ConfigMap deleted": lambda night, rid: night.remove("ConfigMap", f"lake-main-{rid}"),
    "Service deleted": lambda night, rid: night.remove("Service", "lake-main"),
    "pod deleted": lambda night, rid: night.remove("Pod", f"lake-main-{rid}-0"),
    "volume lost": Night.lose_volume,
    "zone lost": Night.lose_zone,
    "server frozen": lambda night, rid: night.data.silent.add(rid),
    "fetches stopped": lambda night, rid: night.data.not_fetching.add(rid),
    "no quorum": lambda night, rid: setattr(night.data, "keeper_lost", True),
    "bucket answers 503": lambda night, rid: setattr(night.data, "down", True),
    "API server away": lambda night, rid: setattr(night.kube, "away", True),
    "controller killed": lambda night, rid: night.kill_controller(),
}
WEIGHTS = [
    4 if name in ("zone lost", "pod deleted", "StatefulSet deleted") else 1 for name in FAULTS
]
"""The hardest states need a replica that is away and one that restarts."""


def play(seed: int, kind: type[Night] = Night) -> Night:
    night = kind(seed)
    try:
        night.play()
    except AssertionError as error:
        error.add_note(f"seed {seed}: {night.log}")
        raise
    return night


if __name__ == "__main__":
    import structlog

    structlog.configure(logger_factory=structlog.ReturnLoggerFactory())
    first, count = map(int, sys.argv[1:3])
    failed = 0
    for each in range(first, first + count):
        try:
            play(each, SharingNight if "sharing" in sys.argv else Night)
        except AssertionError as problem:
            failed += 1
            print(*problem.__notes__, str(problem)[:3000], sep="\n", end="\n\n", flush=True)
    print(f"{count - failed} passed, {failed} failed")
    sys.exit(bool(failed))
