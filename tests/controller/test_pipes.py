"""Passes over pipes, with a fake source."""

import base64
from dataclasses import dataclass, field, replace

import pytest

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.contract.pipes.sources import SourceKind
from clickhouse_byoc.contract.pipes.status import STRICT_NOTE
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.change_mapper import ChangeMapper, WorkKind
from clickhouse_byoc.controller.kubernetes.client import PIPE
from clickhouse_byoc.controller.pipes.metrics import PipeMetrics
from clickhouse_byoc.controller.pipes.objects import KubePipes
from clickhouse_byoc.controller.pipes.source import Site
from clickhouse_byoc.controller.pipes.tools import PipeTools
from clickhouse_byoc.controller.reconcile.pipe import reconcile_pipe
from clickhouse_byoc.object_cache.object_store import Change
from clickhouse_byoc.warehouses.pipes.reading import Problem, Reading
from tests.controller.stage import PRIMARY, READER, Stage

KAFKA = {"brokers": ["broker:443"], "topics": ["events"], "authentication": "PLAIN"}
SPEC = {"service": "main", "source": {"kafka": KAFKA}, "credentialsSecret": "pipe-events"}


@dataclass
class FakeSource:
    readers: set[str] = field(default_factory=set)
    failure: Problem | None = None
    error: ClusterError | None = None
    cleaned_by: list[str] = field(default_factory=list)

    def observe(self, site: Site) -> Reading:
        in_place = self.readers == {peer.rid for peer in site.serving}
        failure = self.failure if self.readers else None
        return Reading(in_place=in_place, halted=not self.readers, failure=failure)

    def start(self, site: Site) -> None:
        if self.error:
            raise self.error
        self.readers = {peer.rid for peer in site.serving}

    def halt(self, site: Site) -> None:
        self.readers = set()

    def remove(self, site: Site) -> bool:
        self.cleaned_by = [peer.service for peer in site.writers]
        return bool(site.writers)


@pytest.fixture
def source() -> FakeSource:
    return FakeSource()


@pytest.fixture
def stage(source: FakeSource) -> Stage:
    stage = Stage().warehouse_with(main=PRIMARY | {"idle": {"enabled": True, "timeoutMinutes": 5}})
    drivers = {SourceKind.KAFKA: source}
    tools = PipeTools(objects=KubePipes(stage.kube), drivers=drivers, resolve=lambda host: None)
    stage.world = replace(stage.world, pipes=tools)
    stage.run_until_running("main")
    data = {key: base64.b64encode(b"open sesame").decode() for key in ("username", "password")}
    meta = {"name": "pipe-events", "namespace": "clickhouse"}
    stage.kube.put({"apiVersion": "v1", "kind": "Secret", "metadata": meta, "data": data})
    return stage


def run(stage: Stage, rounds: int = 4, seconds: int = 1) -> dict:
    for _ in range(rounds):
        reconcile_pipe(Key("clickhouse", "events"), stage.world)
        stage.one_round()
        stage.kube.tick(seconds)
    return stage.status("events", "Pipe")


def test_a_running_pipe_keeps_its_service_awake_and_wakes_it(stage: Stage, source: FakeSource):
    stage.kube.person_makes("Pipe", "events", SPEC)
    assert run(stage, 12, seconds=60)["phase"] == "Running"
    assert stage.condition("main", "Asleep")["reason"] == "PipeRunning"

    stage.kube.person_edits("Pipe", "events", {"desired": "Stopped"})
    assert run(stage, 15, seconds=60)["phase"] == "Stopped"
    assert stage.status("main")["phase"] == "Idle"

    stage.kube.person_edits("Pipe", "events", {"desired": "Running"})
    assert run(stage, 15)["phase"] == "Running"
    assert source.readers == stage.serving("main")


def test_nothing_is_written_while_nothing_changes(stage: Stage):
    stage.kube.person_makes("Pipe", "events", SPEC)
    run(stage)
    before = (stage.kube.writes, len(stage.kube.events))
    run(stage, seconds=60)
    assert (stage.kube.writes, len(stage.kube.events)) == before


def test_a_failure_outlives_its_evidence_until_the_pipe_is_started(stage, source):
    stage.kube.person_makes("Pipe", "events", SPEC)
    source.failure = Problem(reason="ViewFailed", message="it said open sesame")
    status = run(stage)
    assert (status["phase"], status["message"]) == ("Failed", "it said [hidden]")
    assert (source.readers, "sesame" in str(stage.kube.events)) == (set(), False)
    [phase] = next(PipeMetrics(stage.kube, "clickhouse").collect()).samples
    assert phase.labels == {"pipe": "events", "service": "main", "phase": "Failed"}

    source.failure = None
    stage.kube.person_edits("Pipe", "events", {"restartToken": "1"})
    assert run(stage)["phase"] == "Running"


def test_a_lasting_error_is_reported_once(stage: Stage, source: FakeSource):
    source.error = ClusterError("no answer for open sesame")
    stage.kube.person_makes("Pipe", "events", SPEC)
    assert run(stage)["message"] == "no answer for [hidden]"
    writes = stage.kube.writes
    assert (run(stage)["phase"], stage.kube.writes) == ("Provisioning", writes)


def test_the_primary_cleans_up_after_the_pipe_of_a_deleted_service(stage, source):
    stage.kube.person_makes("Service", "writer", READER | {"access": "readWrite"})
    stage.run_until_running("writer")
    stage.kube.person_makes("Pipe", "events", SPEC | {"service": "writer"})
    run(stage)
    assert source.readers == stage.serving("writer")
    stage.delete("Service", "writer")
    assert run(stage, 30, seconds=30)["reason"] == "NoService"
    assert stage.names("Service") == ["main"]
    assert stage.status("main")["phase"] == "Idle"
    stage.delete("Pipe", "events")
    run(stage, 15)
    assert (stage.names("Pipe"), set(source.cleaned_by)) == ([], {"main"})


def test_a_new_phase_starts_a_pass_over_the_service_and_new_figures_do_not():
    def kinds(status: dict) -> set[WorkKind]:
        meta = {"name": "events", "namespace": "clickhouse"}
        document = {"metadata": meta, "spec": SPEC, "status": status}
        change = Change(kind=PIPE, event="MODIFIED", document=document)
        return {item.kind for item in mapper.items_for(change)}

    mapper = ChangeMapper()
    assert kinds({"phase": "Running"}) == {WorkKind.PIPE, WorkKind.SERVICE}
    assert kinds({"phase": "Running", "lagMessages": 5}) == set()
    assert WorkKind.SERVICE in kinds({"phase": "Failed"})


def test_a_manifest_is_strict_unless_an_earlier_release_has_run_it(stage: Stage):
    def is_strict() -> bool:
        assert run(stage)["phase"] == "Running"
        return pipe_from(stage.kube.present(PIPE, "clickhouse", "events")).strict

    stage.kube.person_makes("Pipe", "events", SPEC)
    assert is_strict()
    stage.kube.person_edits("Pipe", "events", {"strict": False})
    assert not is_strict()
    stage.kube.person_edits("Pipe", "events", {"strict": None})
    assert is_strict()

    stage.kube.patch_status(PIPE, "clickhouse", "events", {"notes": {STRICT_NOTE: None}})
    assert not is_strict()
    stage.kube.person_edits("Pipe", "events", {"restartToken": "again"})
    assert not is_strict()
