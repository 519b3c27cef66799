"""What backups and restores conclude when a server refuses a statement, or does not answer."""

import re
from dataclasses import replace

import pytest

from clickhouse_byoc.clouds.object_store import StoreError
from clickhouse_byoc.contract.restore import Restore
from clickhouse_byoc.controller.backups.files import BackupFiles
from clickhouse_byoc.controller.backups.interfaces import RefusedError
from clickhouse_byoc.controller.clickhouse.backups import MAX_PARTS, SqlBackups
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, SqlError
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.warehouses.backups import completeness, proof
from clickhouse_byoc.warehouses.backups.isolation import isolate
from clickhouse_byoc.warehouses.backups.restore import OperationState
from clickhouse_byoc.warehouses.backups.statements import Stored
from clickhouse_byoc.warehouses.backups.steps import OnReplica
from clickhouse_byoc.warehouses.server.stopped_databases import ListedTable
from tests.controller.memory_backups import MemoryStore
from tests.controller.scripted_sql import LOGIN, PEER, REFUSAL, SILENCE, ScriptedSql
from tests.warehouses.backup_samples import PLACE, RUNNING


def table(name: str, engine: str = "MergeTree ORDER BY n") -> Definition:
    text = f"CREATE TABLE d.{name} (`n` UInt8) ENGINE = {engine}"
    return Definition(database="d", table=name, text=text)


def test_a_silent_replica_is_not_taken_for_one_that_has_forgotten_its_work() -> None:
    sql = SqlBackups(ScriptedSql({"system.backups": SILENCE}))
    assert sql.progress(LOGIN, PEER, "id").state is OnReplica.SILENT
    assert sql.restore_state(LOGIN, PEER, "id")[0] is OperationState.SILENT


@pytest.mark.parametrize(
    ("operation", "raised"),
    [
        ([], RefusedError),
        ([{"status": "RESTORING", "error": ""}], RejectedError),
        (SILENCE, RejectedError),
    ],
)
def test_a_rejected_restore_only_counts_as_failed_if_it_cannot_be_running(
    operation, raised
) -> None:
    """After RefusedError the statement is sent again with a new ID, which could double rows."""
    sql = SqlBackups(ScriptedSql({"^RESTORE": REFUSAL, "system.backups": operation}))
    with pytest.raises(raised):
        sql.send_restore(LOGIN, PEER, Restore(place=PLACE, path="p", id="id"), [])


@pytest.mark.parametrize(("error", "raised"), [(REFUSAL, RefusedError), (SILENCE, SqlError)])
def test_only_a_refused_preparation_uses_up_an_attempt(error: SqlError, raised: type) -> None:
    with pytest.raises(raised):
        SqlBackups(ScriptedSql({"^CREATE": error})).prepare(LOGIN, [PEER], {"d": "uuid"})


def test_a_backup_names_what_could_not_be_flushed_or_listed() -> None:
    answers = {
        "^OPTIMIZE": SILENCE,
        re.escape(completeness.buffer_tables(["d"])): [{"database": "d", "table": "b"}],
        re.escape(completeness.unsaved_objects(["d"])): REFUSAL,
    }
    left_out = SqlBackups(ScriptedSql(answers)).gather(LOGIN, [PEER], ["d"])
    assert left_out.missing == ("the rows in the buffer d.b",)
    assert left_out.notes == ("anything detached on replica a, which could not be listed",)


def test_too_many_parts_give_no_figures_rather_than_empty_ones() -> None:
    sql = SqlBackups(ScriptedSql({r"count\(\)": [{"parts": MAX_PARTS + 1}]}))
    assert sql.figures(LOGIN, PEER, ["d"], None) is None


def test_a_table_that_arrives_while_keeper_is_read_is_not_absent() -> None:
    backup = replace(RUNNING, databases=("d",))
    present = re.escape(completeness.present_tables(["d"], backup.id))
    paths = re.escape(completeness.keeper_paths(["d"]))
    server = ScriptedSql({paths: [{"database": "d", "path": "/d"}]})

    def read_keeper(*_: object) -> list[list[ListedTable]]:
        server.answers[present] = [{"id": "new", "is_older": 0}]
        return [[ListedTable(name=n, uuid=n, stores_rows=True) for n in ("new", "absent")]]

    found = SqlBackups(server, read_keeper).listed_tables(LOGIN, PEER, "keeper", backup)
    assert [each.is_present for each in found] == [True, False]


def test_a_refused_object_is_tried_again_after_the_others_and_fails_alone() -> None:
    server = ScriptedSql({"bad": REFUSAL})
    server.answers["early"] = lambda: [] if any("late" in s for s in server.done) else REFUSAL
    wanted = [table("bad"), table("early"), table("late")]
    refused = SqlBackups(server).create_rewritten(LOGIN, PEER, wanted)
    assert refused == [(table("bad"), "Code: 36. Refused")]
    assert len(server.done) == 2


def test_silence_fails_the_attempt_and_blames_no_definition() -> None:
    sql = SqlBackups(ScriptedSql({"^CREATE": SqlError("no answer to 'hunter2@broker'")}))
    queue = table("q", "Kafka('hunter2@broker', 't', 'g', 'CSV')")
    with pytest.raises(RefusedError, match=r"could not create d.q: no answer to '\[hidden\]'"):
        sql.create_rewritten(LOGIN, PEER, [queue])
    with pytest.raises(RefusedError, match=r"could not create d.q: no answer to '\[hidden\]'"):
        sql.activate(LOGIN, [PEER], isolate([queue]))


@pytest.mark.parametrize(
    ("base", "why"), [("Disk('d', 'full')", "lacks metadata/d/t.sql"), ("S3('url')", "same folder")]
)
def test_a_definition_that_the_base_does_not_yield_is_an_error(base: str, why: str) -> None:
    entry = "<name>metadata/d/t.sql</name><size>1</size><checksum>1</checksum>"
    entry += "<use_base>true</use_base>"
    store = MemoryStore()
    store.put(PLACE, {}, "full/.backup", b"")
    store.put(
        PLACE, {}, "next/.backup", f"<base_backup>{base}</base_backup><file>{entry}</file>".encode()
    )
    with pytest.raises(StoreError, match=why):
        BackupFiles(store=store, place=PLACE, keys={}, path="next").definitions()


def test_a_proof_drops_the_table_that_an_interrupted_one_has_left() -> None:
    server = ScriptedSql({re.escape(proof.SCRATCH_TABLES): [{"name": "left"}]})
    SqlBackups(server).refused_definitions(LOGIN, PEER, [], Stored("disk", "path"))
    [statement] = server.done
    assert re.fullmatch(r"a: DROP TABLE IF EXISTS `\w+`.`left` SYNC", statement)
