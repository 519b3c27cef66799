"""Lost parts, from the replicas' reports to the condition, backups, resizes and the way back."""

import re
from collections.abc import Mapping
from contextlib import nullcontext
from dataclasses import dataclass, field
from datetime import timedelta

import pytest
from kazoo.security import Permissions

from clickhouse_byoc.contract.loss import ACKNOWLEDGE_LOSS, RESTORE_PARTS, Loss, loss_from
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Row, SqlError
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.controller.health.loss_survey import INTERVAL, LossSurvey
from clickhouse_byoc.controller.health.part_watch import PartWatch
from clickhouse_byoc.controller.kubernetes.client import WAREHOUSE
from clickhouse_byoc.warehouses.loss import statements
from clickhouse_byoc.warehouses.loss.record import acknowledged, with_dropped
from clickhouse_byoc.warehouses.loss.returning import read_detached, read_queue
from clickhouse_byoc.warehouses.server.drafts import DRAFTS
from clickhouse_byoc.warehouses.server.stopped_databases import (
    STOPPED,
    ListedTable,
    StoppedDatabase,
)
from tests.controller.backup_steps import ask, finish, gone, status
from tests.controller.stage import PRIMARY, Stage
from tests.telemetry.gauges import gauges

A, B = "r00000", "r00001"
PART = "202601_0_0_0"


@dataclass
class FakeKeeper:
    nodes: set[str] = field(default_factory=set)
    permissions: dict[str, int] = field(default_factory=dict)

    def permit(self, permissions: Mapping[str, int]) -> None:
        self.permissions |= permissions

    def children(self, path: str) -> list[str]:
        below = (
            each.removeprefix(f"{path}/") for each in self.nodes if each.startswith(f"{path}/")
        )
        return sorted({each.partition("/")[0] for each in below})

    def get_all(self, paths: list[str]) -> list[bool]:
        return [path in self.nodes for path in paths]


@dataclass(kw_only=True)
class Lake:
    """A warehouse whose replicas have one table, and answer like ClickHouse."""

    stage: Stage
    counter: int | None = 0
    """None while Keeper does not answer."""
    broken: dict[str, list[str]] = field(default_factory=dict)
    logged: list[str] = field(default_factory=list)
    awaited: list[str] = field(default_factory=list)
    errors: dict[str, SqlError] = field(default_factory=dict)
    silent: set[str] = field(default_factory=set)
    attached: list[tuple[str, str]] = field(default_factory=list)
    asked: list[str] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)
    checking: int = 0
    is_blocked: bool = False
    keeper: FakeKeeper = field(default_factory=FakeKeeper)

    @property
    def may_give_up(self) -> bool:
        return bool(self.keeper.permissions["/t/lost_part_count"] & Permissions.WRITE)

    def rid(self, address: str) -> str:
        replicas = self.stage.status("main")["replicas"]
        [rid] = [each["rid"] for each in replicas if each["address"] == address]
        if rid in self.silent:
            raise SqlError("no response")
        return str(rid)

    def rows(self, login: Login, address: str, statement: str) -> list[Row]:
        self.asked.append(statement)
        broken = self.broken.get(self.rid(address), [])
        table = {"database": "shop", "table": "sales", "id": "u", "path": "/t"}
        counts = {"lost": self.counter or 0, "known": self.counter is not None}
        signs = {"checking": self.checking, "blocked": self.is_blocked}
        answers: dict[str, list[Row]] = {
            statements.SIGNS: [{"given_up": len(self.logged), "broken": len(broken)} | signs],
            statements.COUNTS: [table | counts | signs],
            statements.PULSE: [
                {"uptime_s": 99, "failures": len(broken), "keeper_errors": 0, "tables": 1}
            ],
            statements.UNCONFIRMED_PARTS: [],
            statements.HELD_PARTS: [],
            statements.PATHS: [table],
            statements.BLOCKED: [table] * self.is_blocked,
            statements.VIEWS: [],
            read_detached("shop", "sales"): [{"name": each} for each in self.skipped],
            read_queue("shop", "sales"): [{"type": "GET_PART", "name": p} for p in self.awaited],
            statements.PARTS_BESIDE_WANTED: [],
            statements.BROKEN_PARTS: [{"id": "u", "name": f"broken_{each}"} for each in broken],
            statements.WANTED_PARTS: [{"id": "u", "name": each} for each in self.awaited],
            statements.EMPTY_PARTS: [],
            STOPPED: [],
            DRAFTS: [],
        }
        if "system.text_log" in statement:
            return [{"table": "shop.sales", "name": each} for each in self.logged]
        return answers[statement]

    def run(
        self,
        login: Login,
        address: str,
        statement: str,
        settings: Mapping[str, str | int] | None = None,
    ) -> None:
        if "ROW POLICY" in statement:
            self.is_blocked = statement.startswith("CREATE")
            return
        rid, [part] = self.rid(address), re.findall("ATTACH PART '(.*?)'", statement)
        if isinstance(error := self.errors.get(rid), RejectedError):
            raise error
        self.broken[rid].remove(part)
        self.attached.append((rid, part))
        if error:
            raise error

    def lose(self, *parts: str, on: tuple[str, ...] = (A, B)) -> None:
        self.counter = (self.counter or 0) + len(parts)
        self.logged += parts
        for rid in on:
            self.broken.setdefault(rid, []).extend(parts)

    def new_survey(self) -> LossSurvey:
        return LossSurvey(
            kube=self.stage.kube,
            cluster=self.stage.world.cluster,
            sql=self,
            namespace="clickhouse",
            clock=self.stage.world.clock,
            open_keeper=lambda _: nullcontext(self.keeper),
        )

    def survey(self, rounds: int = 1) -> Loss:
        """By a new controller."""
        kube, survey = self.stage.kube, self.new_survey()
        for _ in range(rounds):
            kube.now += INTERVAL
            survey.due()["lake"]()
        self.stage.one_round()
        return loss_from(self.stage.status("lake", "Warehouse"))

    def request(self, name: str, value: str) -> Loss:
        change = {"metadata": {"annotations": {name: value}}}
        self.stage.kube.patch(WAREHOUSE, "clickhouse", "lake", change)
        return self.survey()

    def condition(self) -> str:
        conditions = self.stage.status("lake", "Warehouse")["conditions"]
        found = (each for each in conditions if each["type"] == "DataIntact")
        return "".join(f"{each['reason']}: {each['message']}" for each in found)


@pytest.fixture(scope="module")
def running_lake() -> Stage:
    return Stage().warehouse_with(main=PRIMARY).run_until_running("main")


@pytest.fixture
def lake(running_lake: Stage) -> Lake:
    return Lake(stage=running_lake.copy())


def test_a_healthy_warehouse_has_its_counters_read_only_once(lake: Lake) -> None:
    assert lake.survey(rounds=5) == Loss()
    assert (lake.asked.count(statements.SIGNS), lake.asked.count(statements.COUNTS)) == (10, 2)
    assert "loss" not in lake.stage.status("lake", "Warehouse")


def test_a_loss_outlasts_the_replicas_until_it_is_acknowledged(lake: Lake) -> None:
    lake.lose(PART, on=())
    seen = lake.survey()
    lake.counter, lake.logged = None, []
    lake.stage.edit("main", restartToken="again")
    lake.stage.run_until_running("main")
    assert lake.survey() == seen
    assert lake.condition().startswith(
        "PartsLost: Table shop.sales lost 1 part in partition ID 2026"
    )
    assert "tables_with_loss" in gauges(lake.stage, "lake") and lake.is_blocked
    lake.counter = 1
    lake.request(ACKNOWLEDGE_LOSS, seen.id)
    assert not lake.survey().open_tables and not lake.condition()
    assert "tables_with_loss" not in gauges(lake.stage, "lake") and not lake.is_blocked


def test_an_acknowledgement_covers_only_what_the_user_has_seen(lake: Lake) -> None:
    lake.lose(PART)
    seen = lake.survey()
    lake.lose("202602_0_0_0")
    both = lake.request(ACKNOWLEDGE_LOSS, seen.id)
    assert both.tables[0].lost == 2
    lake.request(ACKNOWLEDGE_LOSS, both.id)
    lake.lose("202603_0_0_0")
    assert [part.name for part in lake.survey().tables[0].parts] == ["202603_0_0_0"]


def test_a_loss_after_a_recovery_of_keeper_counts(lake: Lake) -> None:
    lake.lose(PART, "202602_0_0_0")
    lake.request(ACKNOWLEDGE_LOSS, lake.survey().id)
    lake.counter = 1
    assert lake.survey().tables[0].lost == 1
    assert "an unknown partition" in lake.condition()


def test_a_part_that_only_a_resting_replica_has_is_reported_until_it_is_fetched(lake: Lake) -> None:
    lake.broken, lake.awaited = {A: [PART]}, [PART, "202602_0_0_0"]
    assert lake.request(RESTORE_PARTS, "1").holders == (A,)
    assert lake.condition().startswith("PartsUnavailable") and not lake.attached
    assert lake.is_blocked and not lake.may_give_up
    lake.awaited = []
    assert not lake.survey().open_tables and not lake.is_blocked


def test_a_table_stays_blocked_while_a_replica_with_clients_does_not_answer(lake: Lake) -> None:
    lake.broken, lake.awaited = {A: [PART]}, [PART]
    lake.survey()
    lake.awaited, lake.silent = [], {A}
    lake.survey()
    assert lake.is_blocked


def test_a_part_is_given_up_only_after_an_acknowledgement_or_without_any_copy(lake: Lake) -> None:
    lake.broken, lake.awaited, lake.checking = {A: [PART]}, [PART], 1
    lake.request(ACKNOWLEDGE_LOSS, lake.survey().id)
    assert lake.may_give_up and lake.is_blocked
    assert "MODIFY SETTING always_fetch_merged_part = 0" in lake.condition()
    lake.broken, lake.awaited = {}, []
    lake.survey()
    assert not lake.may_give_up
    lake.survey(rounds=2)
    assert lake.may_give_up


@pytest.mark.parametrize(
    ("nodes", "is_loss"),
    [
        (["quorum/failed_parts"], False),
        (["quorum/parallel"], False),
        (["quorum/parallel", "replicas/other/parts"], True),
        ([], True),
    ],
)
def test_a_part_that_never_had_its_quorum_is_no_loss(lake: Lake, nodes, is_loss: bool) -> None:
    lake.keeper.nodes = {f"/t/{each}/{PART}" for each in nodes}
    lake.awaited, lake.checking = [PART], 1
    lake.survey(rounds=4)
    assert lake.may_give_up and not lake.is_blocked
    lake.awaited, lake.checking = [], 0
    lake.lose(PART, on=())
    assert bool(lake.survey().open_tables) == lake.is_blocked == is_loss


def test_the_watch_protects_a_new_table_and_blocks_it_without_the_survey(lake: Lake) -> None:
    def watch_once() -> None:
        lake.stage.kube.now += timedelta(seconds=11)
        for check in watch.due().values():
            check()

    watch = PartWatch(survey=lake.new_survey(), sql=lake, clock=lake.stage.world.clock)
    watch_once()
    assert not lake.may_give_up and not lake.is_blocked
    lake.asked.clear()
    watch_once()
    assert lake.asked == [statements.PULSE] * 2
    lake.broken, lake.awaited = {B: [PART]}, [PART]
    watch_once()
    assert lake.is_blocked and not lake.keeper.permissions["/t/mutations"] & Permissions.CREATE


def test_backups_say_so_and_the_last_complete_one_stays(lake: Lake) -> None:
    stage = lake.stage
    for name in ("whole", "doubtful"):
        stage.kube.now += timedelta(minutes=20)
        ask(stage, name, type="full", retentionHours=24)
        finish(stage, name)
    lake.lose(PART)
    seen = lake.survey()
    ask(stage, "later", type="full")
    stage.run(lambda: status(stage, "later").get("phase") == "Incomplete")
    assert "the lost parts of shop.sales" in status(stage, "later")["message"]
    stage.kube.now += timedelta(days=3)
    for _ in range(30):
        stage.one_round()
    assert not gone(stage, "whole") and not gone(stage, "doubtful")
    lake.request(ACKNOWLEDGE_LOSS, seen.id)
    stage.run(lambda: gone(stage, "whole"))


def test_a_resize_keeps_the_replicas_with_broken_parts(lake: Lake) -> None:
    stage = lake.stage
    lake.lose(PART, on=(A,))
    lake.survey()
    stage.edit("main", restartToken="again")
    stage.run(lambda: B not in str(stage.status("main")["replicas"]))
    for _ in range(30):
        stage.one_round()
    assert {A, B} & {each["rid"] for each in stage.status("main")["replicas"]} == {A}
    assert "has broken parts of tables that lack rows" in str(stage.status("main")["conditions"])
    lake.request(RESTORE_PARTS, "1")
    assert lake.attached == [(A, PART)] and not lake.survey().holders
    stage.run_until_running("main")


def test_only_lost_parts_are_attached_and_each_only_once(lake: Lake) -> None:
    lake.broken = {A: ["202605_0_0_0"]}  # it was fetched again
    lake.lose(PART)
    for request in "12":
        assert not lake.request(RESTORE_PARTS, request).restore_notes
    assert lake.attached == [(A, PART)]
    assert lake.condition().startswith("PartsRestored")


def test_a_merged_part_and_its_source_do_not_both_come_back(lake: Lake) -> None:
    lake.lose(PART, on=(A,))
    lake.lose("202601_0_1_1", on=(B,))
    for request in "12":
        [note] = lake.request(RESTORE_PARTS, request).restore_notes
    assert lake.attached == [(B, "202601_0_1_1")]
    assert "same rows as 202601_0_1_1" in note


def test_another_copy_is_tried_if_one_is_refused(lake: Lake) -> None:
    lake.lose(PART)
    lake.errors = dict.fromkeys((A, B), RejectedError("DB::Exception: no such key"))
    assert lake.request(RESTORE_PARTS, "1").restore_notes[0].endswith(": no such key")
    del lake.errors[B]
    assert not lake.request(RESTORE_PARTS, "2").restore_notes
    assert lake.attached == [(B, PART)]


def test_a_part_that_the_server_skips_as_a_repetition_does_not_count_as_restored(
    lake: Lake,
) -> None:
    lake.lose(PART)
    lake.skipped = [PART]
    for request in "12":
        assert "system.detached_parts" in lake.request(RESTORE_PARTS, request).restore_notes[0]
    assert lake.attached == [(A, PART)] and lake.is_blocked


def test_no_other_copy_is_attached_after_a_statement_without_an_answer(lake: Lake) -> None:
    lake.lose(PART)
    lake.errors = {A: SqlError("timed out")}
    lake.request(RESTORE_PARTS, "1")
    lake.silent = {A}
    assert "may have attached it" in lake.request(RESTORE_PARTS, "2").restore_notes[0]
    lake.silent = set()
    assert not lake.request(RESTORE_PARTS, "3").restore_notes
    assert lake.attached == [(A, PART)]


def test_a_dropped_table_is_one_loss_that_can_be_acknowledged(lake: Lake) -> None:
    now, tables = lake.stage.kube.now, (ListedTable(name="größe", uuid="u", stores_rows=True),)
    stopped = StoppedDatabase(rid=A, name="x", missing=tables, lost=tables, needs_repair=True)
    loss = with_dropped(Loss(), [stopped], now)
    assert [table.name for table in loss.open_tables] == ["x.`größe`"]
    assert with_dropped(loss, [stopped], now + INTERVAL) == loss
    assert not any(table.lacks_rows for table in acknowledged(loss, loss.id, now).tables)
