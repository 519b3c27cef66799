"""Tables whose objects cannot be read refuse queries, and get their rows back by themselves."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import timedelta
from functools import partial
from unittest.mock import patch

import pytest

from clickhouse_byoc.controller.clickhouse.sql_client import SqlError
from clickhouse_byoc.controller.health import part_return
from clickhouse_byoc.controller.health.part_return import PartReturn
from clickhouse_byoc.warehouses.loss.statements import REFUSAL
from tests.clickhouse.object_stores import Traffic, blob, gcs, s3
from tests.clickhouse.processes import Server
from tests.clickhouse.watched_lake import WatchedLake, ask, watched_lake

THOUSAND = "SELECT number FROM numbers(1000)"
DENIED = b"<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>"


class Denial(Traffic):
    methods: tuple[str, ...] = ()

    def around(self, app: Callable) -> Callable:
        def serve(request: dict, start: Callable) -> object:
            if request["REQUEST_METHOD"] not in self.methods:
                return app(request, start)
            request["wsgi.input"].read(int(request.get("CONTENT_LENGTH") or 0))
            start("403 Forbidden", [("Content-Length", str(len(DENIED)))])
            return [DENIED]

        return serve


@pytest.fixture(autouse=True)
def short_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(part_return, "TRY_AGAIN_AFTER", timedelta(seconds=1))
    monkeypatch.setattr(part_return, "RETURN_AGAIN_AFTER", timedelta(seconds=3))


@pytest.fixture(scope="module")
def denial() -> Denial:
    return Denial()


@pytest.fixture(scope="module")
def lake(request, engine, network, tmp_path_factory, denial) -> Iterator[WatchedLake]:
    stores = {
        "aws": partial(s3, traffic=denial),
        "gcp": partial(gcs, f"{network}.80"),
        "azure": blob,
    }
    with watched_lake(engine, network, tmp_path_factory.mktemp("w"), stores[request.param]) as made:
        yield made


on_aws = pytest.mark.parametrize("lake", ["aws"], indirect=True)


def lose_objects(lake: WatchedLake, table: str, files: str = "*/*") -> Callable[[], None]:
    """No controller has noticed yet. Returns the function that restores the objects."""
    restore = lake.delete_objects(lake.keys_of(table, files))
    lake.wait_until_set_aside(table, f"SELECT * FROM {table} FORMAT Null")
    return restore


@pytest.mark.parametrize("lake", ["aws", "gcp", "azure"], indirect=True)
def test_a_table_refuses_while_its_objects_are_gone_and_heals_when_they_are_back(lake) -> None:
    lake.create("sales", "(n UInt64) PARTITION BY n % 3 ORDER BY n", THOUSAND)
    lake.create("other", "(n UInt64) ORDER BY n", THOUSAND)
    lake["a"].query("CREATE MATERIALIZED VIEW feed TO sales AS SELECT n FROM other")
    restore = lose_objects(lake, "sales")
    lake.until(lambda: lake.is_blocked("sales"), "the watch blocks the table", surveys=False)
    lake.until(lambda: lake.loss.open_tables, "the record")
    assert lake.is_blocked("feed")
    for mutation in ("DELETE FROM sales WHERE n < 9", "ALTER TABLE sales DELETE WHERE n < 9"):
        assert all("KEEPER_EXCEPTION" in each for each in lake.on_each(mutation))
    assert set(lake.on_each("SELECT sum(n) FROM other")) == {"499500"}
    for _ in range(3):
        lake.survey.survey("lake")
    assert lake.is_blocked("sales")
    restore()
    lake.expect("SELECT count(), sum(n) FROM sales", "1000\t499500")
    lake.expect("SELECT count() FROM feed", "1000")
    assert not lake.loss.tables and "merges" not in lake["a"].query("SHOW CREATE TABLE sales")
    lake["b"].query("DELETE FROM sales WHERE n < 9")
    spare = "SELECT count() FROM system.detached_parts WHERE table = 'sales' AND reason = ''"
    assert set(lake.on_each(spare)) == {"0"}


@on_aws
@pytest.mark.parametrize("methods", [("GET", "HEAD"), ("GET", "HEAD", "PUT", "POST")])
def test_a_table_heals_after_the_bucket_has_denied_access(lake, denial, methods) -> None:
    table = f"denied_{len(methods)}"
    lake.create(table, "(n UInt64) PARTITION BY n % 4 ORDER BY n", THOUSAND)
    lake.on_each("SYSTEM DROP FILESYSTEM CACHE")
    denial.methods = methods
    try:
        lake.wait_until_set_aside(table, f"SELECT sum(n) FROM {table}")
        lake.until(lambda: lake.is_blocked(table) and lake.loss.open_tables, "it is blocked")
        lake.restart_controller()
        for _ in range(3):
            lake.survey.survey("lake")
        assert lake.is_blocked(table)
    finally:
        denial.methods = ()
    lake.expect(f"SELECT count(), sum(n) FROM {table}", "1000\t499500")


@on_aws
def test_what_happened_meanwhile_applies_to_the_parts_that_return(lake) -> None:
    definition = "(n UInt64, v String) ENGINE = ReplicatedReplacingMergeTree"
    old = "SELECT number, 'old' FROM numbers(1000)"
    lake.create("kept", f"{definition} PARTITION BY n % 2 ORDER BY n", old)
    restore = lose_objects(lake, "kept")
    lake["a"].query("DELETE FROM kept WHERE n < 100", lightweight_deletes_sync=0)
    lake.until(lambda: lake.is_blocked("kept"), "the table is blocked")
    lake["a"].query("INSERT INTO kept VALUES (0, 'new'), (500, 'new')")
    lake["a"].query("ALTER TABLE kept DROP PARTITION 1")
    restore()
    lake.until(lambda: not lake.loss.tables and not lake.is_blocked("kept"), "it is open")
    lake.on_each("SYSTEM SYNC REPLICA kept")
    rows = "SELECT count(), countIf(v = 'new'), countIf(n % 2) FROM kept FINAL"
    lake.until(lambda: set(lake.on_each(rows)) == {"451\t2\t0"}, "the delete is done")


@on_aws
def test_a_part_whose_data_is_still_missing_does_not_open_its_table(lake) -> None:
    wide = "SETTINGS min_bytes_for_full_part_storage = 0, min_bytes_for_wide_part = 0"
    lake.create("wide", f"(n UInt64) ORDER BY tuple() {wide}", THOUSAND)
    restore = lose_objects(lake, "wide", "*/n.bin")
    lake.until(lambda: lake.is_blocked("wide"), "the table is blocked")
    healing, tried = lake.survey.memories["lake"].healing, set()

    def has_tried_again() -> bool:
        assert lake.is_blocked("wide")
        tried.update(healing.attempts.attached_at.values())
        return len(tried) > 2

    lake.until(has_tried_again, "further returns")
    restore()
    lake.expect("SELECT count(), sum(n) FROM wide", "1000\t499500")


@on_aws
def test_only_the_parts_that_are_gone_for_good_are_given_up_on_request(lake) -> None:
    lake.create("half", "(n UInt64) PARTITION BY n % 2 ORDER BY n", THOUSAND)
    lake.delete_objects(lake.keys_of("half", "0_*/*"))
    restore = lose_objects(lake, "half", "1_*/*")
    lake.until(lambda: lake.loss.open_tables, "the record")
    restore()
    lake.until(lambda: lake.loss.tables[0].awaited == ("0_0_0_0",), "the other part is back")
    assert lake.is_blocked("half") and lake.loss.tables[0].counted == 0
    lake.acknowledge()
    lake.expect("SELECT count(), min(n) FROM half", "500\t1")
    lake.until(lambda: not lake.loss.open_tables, "the loss is closed")


@on_aws
@pytest.mark.parametrize("step", ["detach", "announce", "check"])
def test_a_new_controller_finishes_a_return(lake, monkeypatch, step) -> None:
    table = f"before_{step}"
    lake.create(table, "(n UInt64) ORDER BY n", THOUSAND)
    restore = lose_objects(lake, table)
    lake.until(lambda: lake.is_blocked(table), "the table is blocked")
    restore()
    crashes = []

    def crash(*_: object) -> None:
        crashes.append(step)
        raise SqlError("the controller stops")

    with monkeypatch.context() as patched:
        patched.setattr(PartReturn, step, crash)
        lake.until(lambda: crashes, "the step")
    assert REFUSAL in ask(lake["a"], f"SELECT count() FROM {table}")
    lake.restart_controller()
    lake.expect(f"SELECT count(), uniqExact(n) FROM {table}", "1000\t1000")
    lake["a"].query(f"OPTIMIZE TABLE {table} FINAL", alter_sync=2)


@on_aws
def test_a_part_that_one_replica_cannot_read_comes_from_another(lake) -> None:
    lake.create("single", "(n UInt64) ORDER BY n", THOUSAND)
    lake["a"].query("SYSTEM STOP FETCHES single")
    lake.delete_objects(lake.keys_of("single", rids="a"))
    lake.wait_until_set_aside("single", "SELECT sum(n) FROM single", rids="a")
    lake.until(lambda: lake.is_blocked("single"), "the table is blocked")
    lake["a"].query("SYSTEM START FETCHES single")
    lake.expect("SELECT count(), sum(n) FROM single", "1000\t499500")


@on_aws
def test_parts_that_are_set_aside_at_the_start_return_with_their_deletes(lake) -> None:
    lake.create("started", "(n UInt64) ORDER BY n", THOUSAND, "VALUES (1000)", "VALUES (1001)")
    lake["a"].query("OPTIMIZE TABLE started FINAL", alter_sync=2)
    lake["a"].query("DELETE FROM started WHERE n < 2", lightweight_deletes_sync=2)
    restore = lake.delete_objects(lake.keys_of("started"))
    for step in (Server.stop, Server.spawn, Server.wait_until_ready):
        for rid in "abc":
            step(lake[rid])
    lake.until(lambda: lake.is_blocked("started") and lake.loss.open_tables, "it is blocked")
    restore()
    lake.expect("SELECT count(), uniqExact(n), min(n) FROM started", "1000\t1000\t2")


@on_aws
def test_a_part_does_not_return_without_the_values_of_a_renamed_column(lake) -> None:
    lake.create("renamed", "(n UInt64, v UInt8) ORDER BY n", "VALUES (1, 7)")
    restore = lose_objects(lake, "renamed")
    lake["a"].query("ALTER TABLE renamed RENAME COLUMN v TO w", alter_sync=0)
    lake.until(lambda: lake.loss.open_tables, "the record")
    restore()
    for _ in range(4):
        lake.survey.survey("lake")
    assert (
        lake.is_blocked("renamed") and not lake.survey.memories["lake"].healing.attempts.attached_at
    )
    lake["a"].query("DROP TABLE renamed SYNC")
    policies = "SELECT count() FROM system.row_policies"
    lake.until(lambda: lake["a"].query(policies) == "0", "the policy is dropped")


@on_aws
def test_parts_return_while_inserts_give_the_table_much_to_merge(lake) -> None:
    limit = "max_replicated_merges_in_queue = 77"
    batches = [f"SELECT number + {n}000 FROM numbers(1000)" for n in range(4)]
    lake.create("busy", f"(n UInt64) ORDER BY n SETTINGS {limit}", *batches)
    restore = lose_objects(lake, "busy")
    lake.until(lambda: lake.is_blocked("busy"), "the table is blocked")
    detach = PartReturn.detach

    def detach_late(self: PartReturn, step) -> bool:
        for _ in range(12):
            lake[self.rid].query("INSERT INTO busy VALUES (9999)", async_insert=0)
        return detach(self, step)

    restore()
    with patch.object(PartReturn, "detach", detach_late):
        lake.expect("SELECT count(), uniqExact(n) FROM busy WHERE n < 9999", "4000\t4000")
    assert limit in lake["a"].query("SHOW CREATE TABLE busy")


@on_aws
def test_equal_parts_all_return(lake) -> None:
    definition = "(n UInt64) ORDER BY n SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0"
    lake.create("equal", definition, *["VALUES (7)"] * 3)
    restore = lose_objects(lake, "equal")
    lake.until(lambda: lake.is_blocked("equal"), "the table is blocked")
    restore()
    lake.expect("SELECT count(), sum(n) FROM equal", "3\t21")


@on_aws
def test_the_queue_empties_although_a_server_does_not_forget_a_broken_part(lake) -> None:
    lake.create("held", "(n UInt64) ORDER BY n", THOUSAND)
    lake["a"].query("SYSTEM STOP CLEANUP held")
    lake.delete_objects(lake.keys_of("held", rids="a"))
    lake.wait_until_set_aside("held", "SELECT sum(n) FROM held", rids="a")
    lake.until(lambda: lake.is_blocked("held"), "the table is blocked")
    lake["b"].query("INSERT INTO held VALUES (1000)")
    lake["b"].query("OPTIMIZE TABLE held FINAL", alter_sync=1)
    lake.expect("SELECT count() FROM held", "1001")
    queued = "SELECT count() FROM system.replication_queue WHERE table = 'held'"
    lake.until(lambda: lake["a"].query(queued) == "0", "the queue is empty")
    assert set(lake.on_each("SELECT count(), uniqExact(n) FROM held")) == {"1001\t1001"}
