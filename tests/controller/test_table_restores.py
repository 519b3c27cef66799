"""A restore into a running warehouse that is refused, is disturbed or gets no answer."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from clickhouse_byoc.contract.names import GROUP, RESTORE_TABLES, WAKE
from clickhouse_byoc.contract.table_restore import Step, TableRequest, TableRestore, recorded_tables
from clickhouse_byoc.controller.backups import table_steps
from clickhouse_byoc.controller.backups.table_restores import PARTLY, TableRestores
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError
from clickhouse_byoc.controller.cluster import Key
from tests.controller.backup_steps import ask, finish
from tests.controller.memory_backups import ORDERS
from tests.controller.memory_tables import ROWS, MemoryTables
from tests.controller.scripted_sql import REFUSAL, SILENCE
from tests.controller.stage import PRIMARY, Stage

LAKE = (f"{GROUP}/Warehouse", "clickhouse", "lake")
ENGINE = b"(`n` UInt8 DEFAULT f()) ENGINE = ReplicatedMergeTree('/p', '{replica}') ORDER BY n"
FILES = {
    "metadata/sales/orders.sql": b"CREATE TABLE sales.orders " + ENGINE,
    "metadata/sales/sums.sql": b"CREATE MATERIALIZED VIEW sales.sums "
    + ENGINE
    + b" AS SELECT n FROM sales.orders",
    "data/sales/sums/all_0_0_0/count.txt": b"1",
}
REQUEST = TableRequest(id="a1", backup="first", database="sales", new_database="sales")
BEFORE = {"live": 7}
WHOLE = BEFORE | {"orders": ROWS, "sums": ROWS}
VIEW_ROWS = "^RESTORE .*-views-"


class Scene:
    def __init__(self, stage: Stage) -> None:
        self.stage, self.kube, self.sql = stage, stage.kube, MemoryTables()
        self.restores = TableRestores(
            kube=stage.kube,
            cluster=stage.world.cluster,
            tools=stage.world.backups,
            sql=self.sql,
            namespace="clickhouse",
            clock=stage.world.clock,
        )
        self.request(REQUEST)

    def request(self, request: TableRequest | None) -> None:
        text = request.as_text() if request else None
        self.kube.patch(*LAKE, {"metadata": {"annotations": {RESTORE_TABLES: text}}})

    @property
    def state(self) -> TableRestore:
        return recorded_tables(self.kube.present(*LAKE)) or TableRestore(request=REQUEST)

    def until(self, reached: Callable[[TableRestore], object]) -> TableRestore:
        for _ in range(40):
            self.restores.take_step(Key("clickhouse", "lake"))
            if reached(self.state):
                return self.state
        raise AssertionError(f"not reached: {self.state}")

    def reach(self, step: Step) -> TableRestore:
        return self.until(lambda state: state.step is step)

    def go_on(self) -> TableRestore:
        """Returns when the restore has ended or has to wait."""
        self.restores.advance(Key("clickhouse", "lake"))
        return self.state

    def end(self, step: Step, tables: dict[str, int]) -> TableRestore:
        """No draft and no row policy may be left."""
        state = self.until(lambda state: state.ended)
        assert (state.step, self.sql.tables, self.sql.policies) == (step, tables, set()), state
        return state

    def lose_replica(self, rid: str = "") -> None:
        rid = rid or self.state.replica
        [pod] = [key for key in self.kube.documents if key[0] == "Pod" and rid in key[2]]
        self.kube.forget(pod)

    def restart_servers(self) -> None:
        self.sql.operations.clear()

    def drop_draft(self) -> None:
        del self.sql.tables[min(self.sql.policies)]

    def backup(self) -> dict:
        return self.kube.present(f"{GROUP}/Backup", "clickhouse", "first")


@pytest.fixture(scope="module")
def backed_up() -> Stage:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    stage.backup_sql.store.files = FILES
    stage.backup_sql.saved = [replace(ORDERS, database="sales", checksum=f"{0xA:032x}")]
    ask(stage, "first")
    return finish(stage, "first")


@pytest.fixture
def scene(backed_up: Stage) -> Scene:
    return Scene(backed_up.copy())


UNUSABLE = {
    "backup 'first' does not exist": lambda s: s.backup()["metadata"].update(name="other"),
    "restore it into a new warehouse": lambda s: s.backup()["status"]["place"].update(bucket="b"),
    "sales is not shared by the replicas": lambda s: setattr(s.sql, "engine", "Atomic"),
}


@pytest.mark.parametrize("why", UNUSABLE)
def test_a_restore_that_cannot_succeed_creates_nothing(scene: Scene, why: str) -> None:
    UNUSABLE[why](scene)
    assert why in scene.end(Step.FAILED, BEFORE).message


def test_more_objects_than_the_status_can_list_are_refused(scene: Scene, monkeypatch) -> None:
    monkeypatch.setattr(table_steps, "MAX_OBJECTS", 1)
    assert "more than 1 tables" in scene.end(Step.FAILED, BEFORE).message


def test_a_warehouse_that_is_being_deleted_gets_no_tables(scene: Scene) -> None:
    scene.stage.delete("Warehouse", "lake")
    assert (scene.go_on().started_at, scene.sql.tables) == (None, BEFORE)


def test_without_a_replica_it_wakes_the_primary_and_waits(scene: Scene) -> None:
    for rid in scene.stage.serving("main"):
        scene.lose_replica(rid)
    assert scene.go_on().waiting_for == "no replica of the primary serves"
    primary = scene.kube.present(f"{GROUP}/Service", "clickhouse", "main")
    assert WAKE in primary["metadata"]["annotations"]
    scene.stage.run(lambda: scene.stage.serving("main"))
    assert scene.end(Step.DONE, WHOLE).waiting_for == ""


@pytest.mark.parametrize(
    "statement", ["^CREATE TABLE", "^RESTORE .*ASYNC", "^RENAME", "^CREATE MATERIALIZED", VIEW_ROWS]
)
def test_a_statement_whose_answer_is_lost_takes_effect_once(scene: Scene, statement: str) -> None:
    scene.sql.lost_answers[statement] = SILENCE
    assert "does not respond" in scene.until(lambda state: state.waiting_for).waiting_for
    scene.sql.lost_answers.clear()
    assert scene.end(Step.DONE, WHOLE).rows == ROWS


def test_an_overloaded_server_says_nothing_about_a_definition(scene: Scene) -> None:
    scene.sql.errors["^CREATE TABLE"] = RejectedError("Code: 241. Memory limit exceeded")
    assert "Memory limit" in scene.go_on().waiting_for
    scene.sql.errors.clear()
    scene.end(Step.DONE, WHOLE)


@pytest.mark.parametrize(
    ("step", "fault", "why"),
    [
        (Step.COPYING, Scene.lose_replica, "no longer serves"),
        (Step.COPYING, Scene.restart_servers, "was restarted"),
        (Step.REPLICATING, Scene.lose_replica, "no longer serves"),
    ],
)
def test_after_a_fault_of_its_replica_it_starts_anew(scene: Scene, step, fault, why: str) -> None:
    scene.until(lambda state: state.step is step and scene.sql.operations)
    fault(scene)
    assert why in scene.go_on().message
    assert "lake" in scene.restores.paused_until
    assert scene.end(Step.DONE, WHOLE).rows == ROWS


def test_a_statement_that_is_always_rejected_ends_the_restore(scene: Scene) -> None:
    scene.sql.errors["^RESTORE"] = REFUSAL
    message = scene.end(Step.FAILED, BEFORE).message
    assert message == "3 attempts failed, the last because Code: 36. Refused"


@pytest.mark.parametrize("rows", [0, ROWS - 1])
def test_a_table_that_differs_from_the_backup_never_gets_its_name(scene: Scene, rows: int) -> None:
    scene.request(replace(REQUEST, table="orders", new_table="orders"))
    scene.sql.arriving = rows
    assert f"({rows} rows of {ROWS})" in scene.end(Step.FAILED, BEFORE).message


def test_a_table_gets_its_name_when_every_replica_has_the_rows(scene: Scene) -> None:
    scene.reach(Step.REPLICATING)
    cluster = scene.stage.world.cluster
    last = cluster.peers(cluster.services_of(Key("clickhouse", "lake")))[-1]
    scene.sql.fetching.add(last.address)
    assert scene.go_on().message == f"replica {last.rid} is fetching the rows"
    assert "orders" not in scene.sql.tables
    scene.sql.fetching.clear()
    scene.end(Step.DONE, WHOLE)


@pytest.mark.parametrize("step", [Step.REPLICATING, Step.RENAMING])
def test_a_draft_that_someone_drops_is_not_called_restored(scene: Scene, step: Step) -> None:
    scene.reach(step)
    scene.drop_draft()
    state = scene.end(Step.FAILED, BEFORE)
    assert (state.message.endswith("was dropped"), state.restored) == (True, [])


def test_a_table_that_takes_the_name_of_a_view_is_left_alone(scene: Scene) -> None:
    scene.reach(Step.RENAMING)
    scene.sql.tables["sums"] = 3
    state = scene.end(Step.FAILED, WHOLE | {"sums": 3})
    assert (state.restored, "name was taken" in state.missing[0].reason) == (["orders"], True)


def test_a_view_whose_rows_are_refused_fails_alone(scene: Scene) -> None:
    scene.sql.errors[VIEW_ROWS] = REFUSAL
    state = scene.end(Step.FAILED, WHOLE | {"sums": 0})
    assert state.restored == ["orders"]
    assert "(Code: 36. Refused). To get its rows, run" in state.missing[0].reason


@pytest.fixture
def filling(scene: Scene) -> Scene:
    """The server goes on with the rows of the view, after the controller has stopped waiting."""
    scene.reach(Step.VIEWS)
    scene.sql.outcome["status"], scene.sql.lost_answers = "RESTORING", {VIEW_ROWS: SILENCE}
    scene.go_on()
    scene.sql.lost_answers.clear()
    return scene


def test_the_rows_of_a_view_are_awaited_and_their_failure_is_named(filling: Scene) -> None:
    assert filling.go_on().step is Step.VIEWS
    [known] = filling.sql.operations.values()
    known[max(known)].update(status="RESTORE_FAILED", error="Code: 499. No such key")
    assert "No such key" in filling.end(Step.FAILED, WHOLE).missing[0].reason


def test_no_other_replica_fills_a_view_a_second_time(filling: Scene) -> None:
    filling.lose_replica()
    assert "no longer serves" in filling.end(Step.FAILED, WHOLE).missing[0].reason


def test_a_restore_that_is_stuck_can_be_cancelled_and_keeps_whole_tables(scene: Scene) -> None:
    scene.reach(Step.VIEWS)
    scene.stage.backup_sql.store.denied = True
    assert "access denied" in scene.go_on().waiting_for
    scene.request(None)
    assert scene.end(Step.FAILED, BEFORE | {"orders": ROWS}).message == f"it was cancelled{PARTLY}"


def test_drafts_stay_hidden_until_they_could_be_dropped(scene: Scene) -> None:
    scene.reach(Step.REPLICATING)
    scene.request(None)
    scene.sql.errors["system.tables"] = SILENCE
    assert scene.go_on().step is Step.CLEANING_UP
    assert scene.sql.policies == scene.sql.tables.keys() - BEFORE.keys() != set()
    scene.sql.errors.clear()
    assert scene.end(Step.FAILED, BEFORE).message == "it was cancelled"


def test_rows_that_only_come_without_the_defaults_come_with_a_warning(scene: Scene) -> None:
    scene.request(replace(REQUEST, table="orders", new_table="orders", rows_only=True))
    scene.sql.errors["DEFAULT"] = REFUSAL
    [warning] = scene.end(Step.DONE, BEFORE | {"orders": ROWS}).warnings
    assert warning.startswith("orders has no defaults")


def test_the_option_that_has_just_failed_is_not_recommended(scene: Scene) -> None:
    scene.request(replace(REQUEST, table="orders", new_table="orders", rows_only=True))
    scene.sql.errors["^CREATE TABLE"] = REFUSAL
    assert scene.end(Step.FAILED, BEFORE).message == "it cannot be created (Code: 36. Refused)"


UNBOUND = [
    {"database": "sales", "name": name, "definition": definition, "feeds": [], "comment": ""}
    for name, definition in {
        "orders": "",
        "v": "CREATE MATERIALIZED VIEW sales.v TO sales.t (n Int8) AS SELECT n FROM sales.orders",
    }.items()
]


def test_a_restore_waits_for_an_answer_to_the_binding_of_a_view(scene: Scene) -> None:
    scene.sql.catalog, scene.sql.errors = UNBOUND, {"MODIFY COMMENT": SILENCE}
    assert not scene.until(lambda state: state.waiting_for).ended
    scene.sql.errors = {}
    assert scene.end(Step.DONE, WHOLE).warnings == ()


def test_a_view_that_cannot_be_bound_is_named_in_the_result(scene: Scene) -> None:
    refusal = RejectedError("Code: 47. DB::Exception: private. (UNKNOWN_IDENTIFIER)")
    scene.sql.catalog, scene.sql.errors = UNBOUND, {"MODIFY COMMENT": refusal}
    [warning] = scene.end(Step.DONE, WHOLE).warnings
    assert warning.startswith("view sales.v gets no rows") and "UNKNOWN_IDENTIFIER" in warning


def test_a_copy_gets_its_name_only_when_every_replica_has_its_row_policy(scene: Scene) -> None:
    scene.sql.rules = ["CREATE ROW POLICY own ON sales.orders FOR SELECT USING n = 1 TO app"]
    scene.request(replace(REQUEST, table="orders", new_table="before"))
    copier = scene.reach(Step.RENAMING).replica
    cluster = scene.stage.world.cluster
    peers = cluster.peers(cluster.services_of(Key("clickhouse", "lake")))
    scene.sql.without_policies = {each.address for each in peers if each.rid != copier}
    assert "lacks the row policies" in scene.go_on().waiting_for
    assert "before" not in scene.sql.tables
    scene.sql.without_policies = set()
    scene.end(Step.DONE, BEFORE | {"before": ROWS})
    assert len(scene.sql.rules) == 2


def test_nothing_is_restored_while_a_row_policy_may_hide_grants(scene: Scene) -> None:
    scene.sql.rules = ["CREATE ROW POLICY blind ON system.grants FOR SELECT USING 0 TO ALL"]
    assert "may hide grants" in scene.go_on().waiting_for
    assert scene.sql.tables == BEFORE
