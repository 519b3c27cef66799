"""Tables and databases go from a backup into their running warehouse, on genuine servers."""

from contextlib import suppress

import pytest

from clickhouse_byoc.contract.table_restore import Step
from clickhouse_byoc.operations.backups.table_restores import Selection
from clickhouse_byoc.warehouses.backups.limits import BackupLimits
from tests.clickhouse.restores.pairs import EACH_REPLICA, files_in, pair, run, warehouses
from tests.clickhouse.restores.table_requests import (
    KEY,
    WAREHOUSE,
    ask,
    controller,
    go_on,
    restore,
    state_of,
    tables,
)
from tests.clickhouse.two_warehouses import BUCKET, TwoWarehouses, s3_client
from tests.waiting import wait_for

__all__ = ["pair", "warehouses"]
SUM = "SELECT count(), sum(cityHash64(*)) FROM {}"


class Crash(BaseException):
    pass


@pytest.fixture
def shop(pair: TwoWarehouses, request: pytest.FixtureRequest) -> TwoWarehouses:
    """Its backup `base` has a table with a view, and `default.totals` that the view fills."""
    run(
        pair.source[0],
        "CREATE TABLE orders (n UInt64) PARTITION BY n % 3 ORDER BY n",
        "CREATE TABLE totals (n UInt64) ORDER BY n",
        "CREATE MATERIALIZED VIEW counting TO totals AS SELECT count() AS n FROM orders",
        "INSERT INTO orders SELECT number FROM numbers(3000)",
        *getattr(request, "param", ()),
    )
    assert pair.back_up("base")["phase"] == "Done"
    return pair


def test_a_dropped_table_comes_back_on_all_replicas_and_fires_no_view(shop):
    first, second = shop.source
    before = first.query(SUM.format("orders"))
    first.query("DROP TABLE orders SYNC SETTINGS check_referential_table_dependencies = 0")
    state = restore(shop, table="orders")
    assert (state.step, state.rows) == (Step.DONE, 3000), state
    assert [each.query(SUM.format("orders")) for each in shop.source] == [before] * 2
    assert first.query("SELECT sum(n) FROM totals") == "3000"
    assert tables(shop) == {"orders", "totals", "counting"}
    second.query("INSERT INTO orders VALUES (5000)")
    second.query("OPTIMIZE TABLE orders FINAL")
    assert second.query("SELECT sum(n) FROM totals") == "3001"


def test_a_table_comes_back_from_the_longest_chain_and_from_a_branch(shop):
    first, longest = shop.source[0], BackupLimits.longest_chain
    for number in range(1, longest + 1):
        first.query(f"INSERT INTO orders VALUES ({10_000 + number})")
        shop.stage.kube.tick(60)
        shop.back_up(f"b{number}", type="auto")
    assert [shop.backup(f"b{n}")["chain"] for n in (longest - 1, longest)] == [longest, 2]
    for number in (longest - 1, longest):
        ask(shop, Selection(table="orders", new_name=f"o{number}").request(f"b{number}").as_text())
        state = go_on(shop)
        assert (state.step, state.rows) == (Step.DONE, 3000 + number), state


def test_a_deleted_primary_leaves_a_backup_with_its_latest_rows(shop):
    shop.source[1].query("INSERT INTO orders VALUES (5000)")
    shop.stage.kube.person_edits("Warehouse", KEY.name, {"dataRetention": "retain"})
    shop.stage.kube.tick(60)
    [primary] = shop.stage.names("Service")
    shop.stage.delete("Service", primary)
    shop.until(lambda: not shop.stage.names("Service"), "the deletion")
    assert shop.restore(warehouse=KEY.name)["phase"] == "Done"
    assert shop.target[0].query("SELECT count() FROM orders") == "3001"


def test_no_table_is_changed_even_if_it_appears_meanwhile(shop):
    server = shop.source[0]
    assert "already has default.orders" in restore(shop, table="orders").message
    ask(shop, Selection(table="orders", new_name="late").request("base").as_text())
    go_on(shop, lambda state: state.step is Step.RENAMING)
    server.query("CREATE TABLE late (n UInt64) ORDER BY n")
    assert "already has default.late" in go_on(shop).message
    assert server.query("SELECT count() FROM late") == "0"
    assert "_byoc_" not in server.query("SHOW ROW POLICIES")
    assert tables(shop) == {"orders", "totals", "counting", "late"}


def test_nobody_reads_the_rows_of_a_draft(shop):
    ask(shop, Selection(table="orders", new_name="again").request("base").as_text())
    go_on(shop, lambda state: state.step is Step.RENAMING)
    [draft] = [name for name in tables(shop) if name.startswith("_byoc_")]
    assert [each.query(f"SELECT count() FROM {draft}") for each in shop.source] == ["0", "0"]
    assert go_on(shop).step is Step.DONE
    assert shop.source[0].query("SELECT count() FROM again") == "3000"
    assert "_byoc_" not in shop.source[0].query("SHOW ROW POLICIES")


def test_merges_run_on_the_replica_that_copied_also_if_another_one_renames(shop):
    ask(shop, Selection(table="orders", new_name="again").request("base").as_text())
    copier = go_on(shop, lambda state: state.step is Step.RENAMING).replica
    cluster = shop.stage.world.cluster
    other = next(p.rid for p in cluster.peers(cluster.services_of(KEY)) if p.rid != copier)
    status = shop.stage.kube.present(WAREHOUSE, KEY.namespace, KEY.name)["status"]
    status["tableRestore"]["replica"] = other
    assert go_on(shop).step is Step.DONE
    shop.source[0].query("INSERT INTO again VALUES (6000)")
    shop.source[0].query("OPTIMIZE TABLE again FINAL", alter_sync=0)
    merged = "SELECT count(), sum(rows) FROM system.parts WHERE table = 'again' AND active"
    wait_for(
        lambda: {each.query(merged) for each in shop.source} == {"3\t3001"},
        within_s=10,
        what="the merge on both replicas",
    )


def test_a_dropped_view_comes_back_but_never_beside_itself(shop):
    server = shop.source[0]
    assert "outside the restore" in restore(shop, table="counting", new_name="twice").message
    server.query("DROP TABLE counting SYNC")
    assert restore(shop, table="counting").step is Step.DONE
    server.query("INSERT INTO orders VALUES (5000)")
    assert server.query("SELECT sum(n) FROM totals") == "3001"


def test_a_missing_table_gets_a_suggestion(shop):
    assert "most similar name is default.orders" in restore(shop, table="default.ordrs").message


def test_a_cancelled_restore_leaves_nothing_and_frees_its_backup(shop):
    ask(shop, Selection(table="orders", new_name="again").request("base").as_text())
    go_on(shop, lambda state: state.step is Step.REPLICATING)
    objects = shop.stage.world.backups.objects
    assert set(objects.backups_in_use(KEY.namespace)) == {"base"}
    assert "again" not in tables(shop)
    ask(shop, None)
    assert (go_on(shop).step, state_of(shop).message) == (Step.FAILED, "it was cancelled")
    assert tables(shop) == {"orders", "totals", "counting"}
    assert not objects.backups_in_use(KEY.namespace)
    assert not controller(shop).due()


def test_a_crash_after_any_statement_changes_nothing_in_the_result(shop):
    class CrashingOnce:
        def __init__(self):
            self.rows, self.seen = shop.sql.rows, set()

        def run(self, login, address, statement, settings=None):
            shop.sql.run(login, address, statement, settings)
            if statement not in self.seen:
                self.seen.add(statement)
                raise Crash

    def step() -> bool:
        with suppress(Crash):
            controller(shop, sql).take_step(KEY)
        return state_of(shop).ended

    sql = CrashingOnce()
    ask(shop, Selection(database="default", new_name="copy").request("base").as_text())
    wait_for(step, within_s=120, what="the restore")
    assert (state_of(shop).step, state_of(shop).attempt) == (Step.DONE, 1), state_of(shop)
    assert tables(shop, "copy") == {"orders", "totals", "counting"}
    for name in ("orders", "totals"):
        assert (
            len({shop.source[1].query(SUM.format(f"{d}.{name}")) for d in ("copy", "default")}) == 1
        )


def test_a_missing_file_fails_the_restore(shop):
    lost = [key for key in files_in(shop, BUCKET) if "/data/default/orders/" in key]
    for key in lost:
        s3_client(shop.s3_url).delete_object(Bucket=BUCKET, Key=key)
    state = restore(shop, table="orders", new_name="again")
    assert (state.step, state.attempt) == (Step.FAILED, 3), state
    assert tables(shop) == {"orders", "totals", "counting"}


MORE = (
    "CREATE MATERIALIZED VIEW kept ENGINE = ReplicatedMergeTree ORDER BY n AS SELECT n FROM orders",
    "INSERT INTO orders VALUES (9000)",
    "CREATE VIEW plain AS SELECT count() FROM orders",
    "CREATE TABLE `a.b é` (n UInt8) ORDER BY n",
    "CREATE TABLE mapped (n UInt8) ENGINE = KeeperMap('/mapped') PRIMARY KEY n",
    f"CREATE MATERIALIZED VIEW hourly REFRESH EVERY 1 HOUR {EACH_REPLICA} APPEND TO totals EMPTY"
    " AS SELECT toUInt64(7) AS n",
)


@pytest.mark.parametrize("shop", [MORE], indirect=True)
def test_a_copy_of_a_database_is_independent_of_the_original(shop):
    server = shop.source[0]
    state = restore(shop, database="default", new_name="copy")
    assert state.step is Step.DONE, state
    assert [each.partition(":")[0] for each in state.skipped] == ["hourly", "mapped"]
    assert tables(shop, "copy") == {"orders", "totals", "counting", "kept", "plain", "a.b é"}
    server.query("INSERT INTO copy.orders VALUES (9001)")
    figures = (
        "SELECT (SELECT sum(n) FROM {0}.totals), (SELECT count() FROM {0}.kept), * FROM {0}.plain"
    )
    assert server.query(figures.format("copy")).split() == ["3002", "2", "3002"]
    assert server.query(figures.format("default")).split() == ["3001", "1", "3001"]


TWINS = (
    "CREATE TABLE twins (n UInt8) ORDER BY n SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0",
    *["INSERT INTO twins VALUES (1)"] * 3,
)


@pytest.mark.parametrize("shop", [TWINS], indirect=True)
def test_equal_parts_all_come_back(shop):
    assert restore(shop, table="twins", new_name="again").step is Step.DONE
    assert [each.query("SELECT count() FROM again") for each in shop.source] == ["3", "3"]
