"""Three genuine servers on a bucket, under the controller's watch and survey of parts."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from pathlib import Path

from clickhouse_byoc.contract.loss import ACKNOWLEDGE_LOSS, Loss, loss_from
from clickhouse_byoc.contract.warehouse_spec import Disk
from clickhouse_byoc.controller.health.loss_survey import LossSurvey
from clickhouse_byoc.controller.health.part_watch import PartWatch
from clickhouse_byoc.controller.keeper_recovery.keeper_client import keeper_session
from clickhouse_byoc.controller.kubernetes.client import WAREHOUSE
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.seeding.pointers import parse_pointer
from clickhouse_byoc.warehouses.loss.statements import REFUSAL
from tests.clickhouse.bucket_warehouse import BucketWarehouse, bucket_warehouse
from tests.clickhouse.controlled_warehouse import Controlled
from tests.clickhouse.object_stores import NewStore
from tests.clickhouse.processes import QueryError, Server
from tests.controller.stage import PRIMARY, Stage
from tests.waiting import wait_for
from tests.warehouses.samples import LAKE

PATIENCE_S = 120


@dataclass(kw_only=True)
class WatchedLake:
    house: BucketWarehouse
    controlled: Controlled
    survey: LossSurvey = field(init=False)
    watch: PartWatch = field(init=False)

    def __post_init__(self) -> None:
        self.restart_controller()

    def __getitem__(self, rid: str) -> Server:
        return self.house.servers[rid]

    @property
    def stage(self) -> Stage:
        return self.controlled.stage

    @property
    def loss(self) -> Loss:
        return loss_from(self.stage.status("lake", "Warehouse"))

    def restart_controller(self) -> None:
        def clock() -> datetime:
            return datetime.now(UTC)

        self.survey = LossSurvey(
            kube=self.stage.kube,
            cluster=self.stage.world.cluster,
            sql=self.controlled,
            namespace="clickhouse",
            clock=clock,
            open_keeper=lambda _: keeper_session(self.house.keeper.address),
        )
        self.watch = PartWatch(survey=self.survey, sql=self.controlled, clock=clock)

    def watch_once(self) -> None:
        for check in self.watch.due().values():
            check()

    def until(self, reached: Callable[[], object], what: str, *, surveys: bool = True) -> None:
        def look() -> object:
            self.watch_once()
            if surveys:
                self.survey.survey(LAKE.name)
            return reached()

        wait_for(look, within_s=PATIENCE_S, what=what)

    def create(self, table: str, definition: str, *inserts: str) -> None:
        """The controller has seen the table, and all replicas have its rows."""
        self["a"].query(f"CREATE TABLE {table} {definition}")
        self.on_each("SYSTEM SYNC DATABASE REPLICA default")
        self.watch_once()
        for rows in inserts:
            self["a"].query(f"INSERT INTO {table} {rows}")
        self.on_each(f"SYSTEM SYNC REPLICA {table}")

    def on_each(self, statement: str) -> list[str]:
        return [ask(server, statement) for server in self.house.servers.values()]

    def is_blocked(self, table: str) -> bool:
        return all(REFUSAL in each for each in self.on_each(f"SELECT count() FROM {table}"))

    def expect(self, query: str, answer: str) -> None:
        """Every answer until then must be the refusal."""

        def is_right() -> bool:
            answers = self.on_each(query)
            assert all(each == answer or REFUSAL in each for each in answers), answers
            return set(answers) == {answer}

        self.until(is_right, f"{query} answers {answer}")

    def keys_of(self, table: str, files: str = "*/*", rids: str = "abc") -> list[str]:
        """`files` is a pattern below the folder of the table."""
        uuid = self["a"].query(f"SELECT uuid FROM system.tables WHERE name = '{table}'")
        folders = (self.house.volume(rid) / "disks/objects/store" / uuid[:3] / uuid for rid in rids)
        return [
            self.house.key_root + each.key
            for folder in folders
            for file in folder.glob(files)
            if file.is_file()
            for each in parse_pointer(file.read_bytes()).objects
        ]

    def delete_objects(self, keys: list[str]) -> Callable[[], object]:
        """Returns the function that restores them."""
        bucket = self.house.bucket
        contents = {key: bucket.read(key) for key in keys}
        assert contents and None not in contents.values()
        bucket.delete(list(contents))
        self.on_each("SYSTEM DROP FILESYSTEM CACHE")
        return lambda: [bucket.write(*each) for each in contents.items()]

    def wait_until_set_aside(self, table: str, query: str, rids: str = "abc") -> None:
        copies = f"SELECT count() > 0 FROM system.detached_parts WHERE table = '{table}'"

        def has_copies() -> bool:
            self.on_each(query)
            return all(self[rid].query(copies) == "1" for rid in rids)

        wait_for(has_copies, within_s=PATIENCE_S, what="the parts are set aside")

    def acknowledge(self) -> None:
        change = {"metadata": {"annotations": {ACKNOWLEDGE_LOSS: self.loss.id}}}
        self.stage.kube.patch(WAREHOUSE, "clickhouse", LAKE.name, change)


def ask(server: Server, statement: str) -> str:
    try:
        return server.query(statement)
    except QueryError as error:
        return f"error {error}"


@contextlib.contextmanager
def watched_lake(
    engine: Engine, network: str, folder: Path, store: NewStore
) -> Iterator[WatchedLake]:
    stage, ids = Stage(), iter("abc")
    stage.world = replace(stage.world, new_id=lambda: next(ids))
    stage.warehouse_with(main=PRIMARY | {"replicas": 3}).run_until_running("main")
    warehouse = replace(LAKE, disk=Disk.OBJECT_STORAGE, writes_packed_parts=True)
    with bucket_warehouse(engine, network, folder, warehouse, store) as house:
        servers = [house.define(rid) for rid in "abc"]
        for server in servers:
            server.spawn()
        for number, server in enumerate(servers):
            server.wait_until_ready()
            house.join(server, *servers[:number])
        yield WatchedLake(house=house, controlled=Controlled(stage=stage, servers=house.servers))
