"""What a PostgreSQL pipe does next, given its source and its tables."""

from dataclasses import replace

import pytest

from clickhouse_byoc.contract.pipes.status import PipeStatus
from clickhouse_byoc.warehouses.pipes.postgres import tables
from clickhouse_byoc.warehouses.pipes.postgres.catalog import (
    Slot,
    SourceColumn,
    SourceDatabase,
    SourceTable,
)
from clickhouse_byoc.warehouses.pipes.postgres.load import LSN_BITS, next_load, source_of
from clickhouse_byoc.warehouses.pipes.postgres.plan import due_deletion, make_plan
from clickhouse_byoc.warehouses.pipes.postgres.pod import last_error
from clickhouse_byoc.warehouses.pipes.postgres.survey import Mark, Survey, unresolved_errors
from tests.warehouses.samples import POSTGRES_PIPE as NEW

[MAPPING] = source_of(NEW).tables
LOAD = replace(next_load(NEW, 1_000_000), streaming=True)
PIPE = replace(NEW, status=PipeStatus(notes={k: v for k, v in LOAD.notes.items() if v}))
NAMES = tables.Objects(PIPE)
KEY = SourceColumn(name="id", type="int4", declared_type="integer", nullable=False)
TABLE = SourceTable(schema="public", name="t", columns=(KEY,), primary_key=("id",), published=True)
SLOT = Slot(name=LOAD.slot(PIPE), kept_bytes=7)
DATABASE = SourceDatabase(
    version=17,
    now_us=62_000_000,
    standby=False,
    wal_level="logical",
    max_slots=1,
    slot_limit_bytes=1 << 30,
    user="loader",
    may_replicate=True,
    may_publish=True,
    publishes_all_changes=True,
    publishes_generated=False,
    slots=(SLOT,),
    tables=(TABLE,),
)
TARGET = {
    **tables.new_target(MAPPING, TABLE),
    tables.VERSION: tables.TargetColumn(type="UInt128", comment=NAMES.owner),
}
VIEW = tables.digest(tables.view_query(NAMES, LOAD, MAPPING, TABLE, TARGET))
BEAT = Mark(2_000_000 << LSN_BITS, 50)
SURVEY = Survey(
    own=dict.fromkeys(tables.shared_tables(NAMES), "") | {NAMES.view(MAPPING): VIEW},
    targets={"t": TARGET},
    marks={(tables.HEARTBEAT, "", ""): BEAT},
)


def with_table(**change) -> SourceDatabase:
    return replace(DATABASE, tables=(replace(TABLE, **change),))


def test_a_pipe_in_step_writes_nothing_and_reports_its_lag():
    plan = make_plan(PIPE, DATABASE, SURVEY, halted=False)
    assert (plan.load, plan.statements, plan.failure) == (LOAD, (), None)
    assert (plan.figures.lag_seconds, plan.figures.slot_bytes) == (50, 7)


FAILURES = {
    "slot over its limit": (
        replace(DATABASE, slots=(replace(SLOT, lost=True),)),
        SURVEY,
        "SlotLost",
    ),
    "target dropped": (DATABASE, replace(SURVEY, targets={}), "NoTable"),
    "view dropped": (DATABASE, replace(SURVEY, own={}), "NoTable"),
    "source dropped": (replace(DATABASE, tables=()), SURVEY, "NoSourceTable"),
    "unpublished": (with_table(published=False), SURVEY, "NotPublished"),
    "new partition": (with_table(without_old_rows=("t1",)), SURVEY, "ReplicaIdentity"),
    "wider key": (with_table(columns=(replace(KEY, type="int8"),)), SURVEY, "TypeChanged"),
    "other key": (
        with_table(columns=(KEY, replace(KEY, name="b")), primary_key=("b",)),
        SURVEY,
        "KeyChanged",
    ),
}


@pytest.mark.parametrize(("database", "survey", "reason"), FAILURES.values(), ids=FAILURES)
def test_a_pipe_that_could_differ_from_its_source_fails(database, survey, reason):
    plan = make_plan(PIPE, database, survey, halted=False)
    assert plan.failure
    assert (plan.failure.reason, plan.statements) == (reason, ())
    assert "byoc pipe resync shop" in plan.failure.message


def test_a_resync_begins_only_after_the_pod_has_ended_and_deletes_only_after_its_snapshot():
    asked = replace(PIPE, source=replace(source_of(PIPE), resync_token="1"))
    assert make_plan(asked, DATABASE, SURVEY, halted=False).load is None
    plan = make_plan(asked, DATABASE, SURVEY, halted=True)
    assert plan.load
    assert (plan.load.began_us, plan.load.streaming, plan.load.replaces_rows) == (
        DATABASE.now_us,
        False,
        True,
    )
    assert plan.statements
    assert not any("DELETE WHERE" in each for each in plan.statements)


def test_without_a_snapshot_a_resync_keeps_earlier_rows():
    changes_only = replace(PIPE, source=replace(source_of(PIPE), snapshot=False))
    assert not next_load(changes_only, 5).replaces_rows


EARLIER = Mark(BEAT.version - 1, BEAT.arrived_us - 1)
TRUNCATIONS = {
    "none": (Mark(), Mark(), None),
    "before a later insert": (EARLIER, Mark(), EARLIER),
    "in the insert of the heartbeat": (replace(EARLIER, arrived_us=BEAT.arrived_us), Mark(), None),
    "after the heartbeat": (replace(EARLIER, version=BEAT.version + 1), Mark(), None),
    "done": (EARLIER, EARLIER, None),
    "sent again": (EARLIER, replace(EARLIER, arrived_us=1), EARLIER),
}


@pytest.mark.parametrize(("truncation", "done", "due"), TRUNCATIONS.values(), ids=TRUNCATIONS)
def test_a_truncation_is_applied_once_all_earlier_rows_have_arrived(truncation, done, due):
    marks = {(tables.TRUNCATION, "public", "t"): truncation, (tables.DELETION, "public", "t"): done}
    assert due_deletion(LOAD, MAPPING, replace(SURVEY, marks={**SURVEY.marks, **marks})) == due


def test_an_insert_on_any_replica_ends_the_errors_before_it():
    assert unresolved_errors([(3, "late"), (1, "early"), (2, "")]) == ["late"]


def test_the_status_gets_the_innermost_cause_without_a_password():
    message = (
        "Failed\n\tat a.B(B.java)\nCaused by: bad ?password=5e5a3e&x\n\tat c.D\n\t... 3 more\n"
    )
    assert last_error({"message": message}) == "bad ?password=&x"
    assert last_error({"reason": "OOMKilled", "exitCode": 137}) == "OOMKilled, exit code 137"
