"""Passes over a pipe whose bucket does not answer."""

import threading
from contextlib import nullcontext
from dataclasses import dataclass, field, replace

from clickhouse_byoc.contract.pipes.sources import SourceKind
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.keeper_recovery.keeper_client import Znode
from clickhouse_byoc.controller.pipes import bucket
from clickhouse_byoc.controller.pipes.objects import KubePipes
from clickhouse_byoc.controller.pipes.session import Session
from clickhouse_byoc.controller.pipes.tools import PipeTools
from clickhouse_byoc.controller.reconcile.pipe import reconcile_pipe
from tests.controller.stage import PRIMARY, Stage
from tests.waiting import wait_for


@dataclass
class FakeReplicas:
    """They have the pipe's table and credentials. A listing ends only when it is killed."""

    listing: threading.Event = field(default_factory=threading.Event)
    killed: threading.Event = field(default_factory=threading.Event)

    def rows(self, login, address, statement):
        if "system.processes" in statement:
            return [{"query_id": "a"}] * (self.listing.is_set() and not self.killed.is_set())
        return [{"name": "id"}] if "system.columns" in statement else []

    def run(self, login, address, statement, settings=None):
        if statement.startswith("KILL") and self.listing.is_set():
            self.killed.set()

    def stream(self, query):
        self.listing.set()
        self.killed.wait(60)
        raise RejectedError("cancelled")


class EmptyKeeper:
    def get(self, path):
        return Znode(data=b"", version=0, children=0)

    def get_all(self, paths):
        return []

    def children(self, path):
        return []

    def create(self, path, data):
        return False


def test_a_silent_bucket_delays_neither_a_pass_nor_a_stop(monkeypatch):
    stage, sql = Stage().warehouse_with(main=PRIMARY), FakeReplicas()
    monkeypatch.setattr(bucket.QueueTables, "create", lambda *_: None)
    monkeypatch.setattr(bucket, "check_definition", lambda *_: None)
    monkeypatch.setattr(Session, "stream", sql.stream)
    driver = bucket.BucketDriver(sql=sql, keeper=lambda _: nullcontext(EmptyKeeper()))
    tools = PipeTools(objects=KubePipes(stage.kube), drivers={SourceKind.BUCKET: driver})
    stage.world = replace(stage.world, pipes=tools)
    stage.run_until_running("main")
    spec = {
        "service": "main",
        "source": {"bucket": {"url": "s3://logs/*", "format": "CSV", "isContinuous": True}},
        "destination": {"table": "logs", "columns": [{"name": "id", "type": "UInt8"}]},
    }

    def reason():
        for _ in range(2):
            reconcile_pipe(Key("clickhouse", "logs"), stage.world)
        return stage.status("logs", "Pipe")["reason"]

    stage.kube.person_makes("Pipe", "logs", spec)
    assert reason() == "Listing"
    wait_for(sql.listing.is_set, within_s=5, what="the listing begins")
    stage.kube.person_edits("Pipe", "logs", {"desired": "Stopped"})
    assert reason() == "Stopped"
