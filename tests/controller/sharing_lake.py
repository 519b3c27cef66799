"""A new warehouse of three services in memory, on which tests run commands."""

import copy
import json

import httpx2
import pytest
from typer.testing import CliRunner

from clickhouse_byoc.cli.root import app
from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.contract.new_warehouse import new_warehouse_spec
from tests.controller.memory_seeds import MemoryBucket, answer_pass
from tests.controller.stage import PRIMARY, READER, WAREHOUSE, Stage
from tests.failed_reads.world import World

WRITER = READER | {"access": "readWrite"}


class Lake:
    """The command runs against the controller, which makes a round while the command waits."""

    def __init__(self, stage: Stage) -> None:
        self.stage, self.bucket = stage, MemoryBucket(stage)
        self.specs = {}
        self.answers: dict[str, list[dict]] | None = {}
        """The rows of each statement that a command sends, or None if replicas refuse it."""
        self.notice()

    @property
    def document(self) -> dict:
        return self.stage.kube.present(f"{GROUP}/Warehouse", "clickhouse", "lake")

    @property
    def choices(self) -> tuple:
        return tuple(map(self.document["spec"].get, ("seeding", "garbage", "shareOnceVerified")))

    @property
    def copies(self) -> int:
        def origin(rid: str) -> str:
            return origin(self.bucket.sources[rid]) if rid in self.bucket.seeded else rid

        return len(set(map(origin, self.bucket.volumes)))

    def notice(self, *_: object) -> None:
        for key, document in self.stage.kube.documents.items():
            if key[0].startswith(GROUP):
                changed = self.specs.get(key, document["spec"]) != document["spec"]
                document["metadata"]["generation"] += changed
                self.specs[key] = copy.deepcopy(document["spec"])

    def rounds(self, number: int = 1) -> None:
        for _ in range(number):
            self.stage.kube.tick(min(self.stage.one_round().total_seconds(), 5))
        self.specs.clear()
        self.notice()
        answer_pass(self.document, self.copies)

    def sql_client(self, *_: object) -> httpx2.Client:
        def answer(request: httpx2.Request) -> httpx2.Response:
            if self.answers is None:
                return httpx2.Response(503, text="Too many queries")
            rows = self.answers.get(request.content.decode(), [])
            return httpx2.Response(200, text="".join(f"{json.dumps(row)}\n" for row in rows))

        return httpx2.Client(transport=httpx2.MockTransport(answer))

    def type(self, command: str):
        return CliRunner().invoke(app, command.split(), catch_exceptions=False)


@pytest.fixture(scope="module")
def running_lake() -> Stage:
    stage = Stage()
    stage.kube.present("ConfigMap", "byoc-system", "deployment")["data"]["data_bucket"] = "data"
    spec = new_warehouse_spec(WAREHOUSE | {"disk": "objectStorage", "packedParts": False})
    stage.kube.person_makes("Warehouse", "lake", spec)
    for name, service in {"main": PRIMARY, "etl": WRITER, "reader": READER}.items():
        stage.kube.person_makes("Service", name, service)
        stage.kube.tick()
    return stage.run_until_running("main", "etl", "reader")


@pytest.fixture
def lake(running_lake: Stage, monkeypatch) -> Lake:
    made = Lake(running_lake.copy())
    world = World(kube=made.stage.kube, controller=made.notice)
    monkeypatch.setattr("time.sleep", lambda _: made.rounds())
    monkeypatch.setattr("clickhouse_byoc.cli.connection.connect", lambda _: world.cluster())
    monkeypatch.setattr("clickhouse_byoc.operations.sql.operator.client_for", made.sql_client)
    return made
