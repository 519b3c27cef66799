"""An INSERT is skipped only if it asks for that, at each kind of address."""

from __future__ import annotations

import gzip

import httpx
import pytest

from clickhouse_byoc.cli.sql.input import RowSource, wanted
from clickhouse_byoc.cli.sql.session import send_all
from clickhouse_byoc.operations.sql.target import Target
from tests.clickhouse.clients.served_warehouse import ingress, servers
from tests.clickhouse.processes import DEFAULT_PASSWORD, HTTP_PORT, OPERATOR_PASSWORD, QueryError

__all__ = ["ingress", "servers"]

TOKEN = "insert_deduplication_token"
ENGINES = ("", "ENGINE = MergeTree", "ENGINE = ReplicatedMergeTree")
INSERTS = (
    "INSERT INTO t {} VALUES (1)",
    "INSERT INTO t {} SELECT number + 1 FROM numbers(1)",
    "INSERT INTO t SELECT 1 ORDER BY ALL {}",
)
COUNTS = "SELECT (SELECT count() FROM t), (SELECT count() FROM copied)"


def create_tables(sql, engine=""):
    """A view copies the rows of `t` to `copied`."""
    sql("DROP VIEW IF EXISTS copying")
    for name in ("t", "copied"):
        sql(f"CREATE OR REPLACE TABLE {name} (n UInt8) {engine} ORDER BY n")
    sql("CREATE MATERIALIZED VIEW copying TO copied AS SELECT n FROM t")


def added_by_two(sql, send, *arguments, **settings) -> set[int]:
    """Returns how many rows each of the two tables gains if an INSERT is sent twice."""

    def counts():
        sql("SYSTEM SYNC REPLICA t")
        sql("SYSTEM SYNC REPLICA copied")
        return map(int, sql(COUNTS).split())

    before = counts()
    for _ in range(2):
        send(*arguments, **settings)
    return {new - old for old, new in zip(before, counts(), strict=True)}


@pytest.mark.parametrize("engine_clause", ENGINES)
def test_rows_that_are_deleted_and_loaded_again_are_kept(ingress, servers, engine_clause):
    create_tables(ingress.connect(), engine_clause)
    sql = servers["a"].query
    for statement in ("INSERT INTO t VALUES (1), (2)", "DELETE FROM t WHERE n > 0") * 2:
        sql(statement)
        assert sql("SELECT count() FROM t") == ("2" if "INSERT" in statement else "0")


@pytest.mark.parametrize("is_async", [0, 1])
def test_equal_inserts_are_kept_with_and_without_the_ingress(ingress, servers, is_async):
    sql = ingress.connect()
    create_tables(sql)
    for send in (sql, servers["a"].query):
        for insert in INSERTS:
            assert added_by_two(sql, send, insert.format(""), async_insert=is_async) == {2}, insert


@pytest.mark.parametrize("engine_clause", ENGINES[:2])
def test_a_token_alone_makes_a_retry_safe_over_https(ingress, engine_clause):
    sql = ingress.connect()
    create_tables(sql, engine_clause)
    for number, insert in enumerate(INSERTS):
        plain, own = insert.format(""), insert.format(f"SETTINGS {TOKEN} = 'own {number}'")
        assert added_by_two(sql, sql, plain, **{TOKEN: f"beside {number}"}) == {1}, plain
        assert added_by_two(sql, sql, own) == {1}, own
    assert added_by_two(sql, sql, "INSERT INTO t VALUES (1)", async_insert=0, **{TOKEN: "s"}) == {1}
    head = f"INSERT INTO t SETTINGS {TOKEN} = '%s' FORMAT CSV"
    assert added_by_two(sql, sql.post, b"1", query=head % "in the URL") == {1}
    body = gzip.compress((head % "compressed" + "\n1").encode())
    assert added_by_two(sql, sql.post, body, {"content-encoding": "gzip"}) == {1}


def test_a_token_alone_makes_a_retry_safe_on_a_native_connection(ingress):
    sql, native = ingress.connect(), ingress.native().execute
    create_tables(sql)
    for number, insert in enumerate(INSERTS):
        plain, own = insert.format(""), insert.format(f"SETTINGS {TOKEN} = 'own {number}'")
        assert added_by_two(sql, native, plain, settings={TOKEN: f"beside {number}"}) == {1}, plain
        assert added_by_two(sql, native, own) == {1}, own
    rows = ("INSERT INTO t VALUES", [(1,)])
    assert added_by_two(sql, native, *rows, settings={TOKEN: "blocks"}) == {1}
    assert added_by_two(sql, native, *rows) == {2}


def test_a_token_alone_makes_a_retry_safe_in_byoc_sql(servers):
    def byoc_sql(script):
        base = f"http://{servers['a'].address}:{HTTP_PORT}/"
        target, found = (
            Target(base=base, user="default", password=DEFAULT_PASSWORD),
            wanted(script, None),
        )
        with RowSource(found, file=None, stdin=False) as source, httpx.Client() as client:
            send_all(client, target, found, source, database=None, output_format=None)

    sql = servers["a"].query
    create_tables(sql)
    for number, insert in enumerate(INSERTS):
        assert added_by_two(sql, byoc_sql, insert.format(f"SETTINGS {TOKEN} = '{number}'")) == {1}


def test_where_nothing_is_translated_a_token_needs_one_more_setting(servers):
    sql = servers["a"].query
    create_tables(sql)
    for number, insert in enumerate(INSERTS):
        own = insert.format(f"SETTINGS {TOKEN} = '{number}', deduplicate_insert = 'enable'")
        assert added_by_two(sql, sql, own) == {1}, own


def test_only_a_setting_asks_for_deduplication(ingress):
    sql = ingress.connect()
    create_tables(sql)
    for kept in (
        f"INSERT INTO t VALUES (length('SETTINGS {TOKEN} = 1'))",
        f"INSERT INTO t /* {TOKEN} = 'a' */ VALUES (2)",
        f"INSERT INTO t SETTINGS {TOKEN} = '' VALUES (3)",
        f"INSERT INTO t SETTINGS {TOKEN} = 'a', deduplicate_insert = 'disable' VALUES (4)",
    ):
        assert added_by_two(sql, sql, kept) == {2}, kept
    assert added_by_two(sql, sql, "INSERT INTO t VALUES (5)", **{TOKEN: ""}) == {2}
    assert added_by_two(sql, sql, "INSERT INTO t VALUES (6)", insert_deduplicate=1) == {1}
    assert added_by_two(sql, sql, "INSERT INTO t VALUES (7)", deduplicate_insert="enable") == {1}


def test_the_window_of_an_unreplicated_table_is_carried_over(ingress):
    sql, window = ingress.connect(), "non_replicated_deduplication_window"
    create_tables(sql)

    def added_to_t(token):
        before = int(sql("SELECT count() FROM t"))
        for _ in range(2):
            sql("INSERT INTO t VALUES (1)", **{TOKEN: token})
        return int(sql("SELECT count() FROM t")) - before

    sql(f"CREATE OR REPLACE TABLE t (n UInt8) ENGINE = MergeTree ORDER BY n SETTINGS {window} = 0")
    assert added_to_t("none") == 2
    sql(f"ALTER TABLE t MODIFY SETTING {window} = 100")
    assert added_to_t("own") == 1
    sql(f"ALTER TABLE t RESET SETTING {window}")
    assert added_to_t("default") == 1
    assert "window" not in sql("SHOW CREATE TABLE t")


def test_a_buffer_table_flushes_equal_rows(servers):
    sql = servers["a"].query
    create_tables(sql)
    sql("CREATE TABLE buffered AS t ENGINE = Buffer(default, t, 1, 99, 99, 99, 99, 9999, 9999)")

    def insert_and_flush():
        sql("INSERT INTO buffered VALUES (1)")
        sql("DETACH TABLE buffered PERMANENTLY SYNC")
        sql("ATTACH TABLE buffered")

    assert added_by_two(sql, insert_and_flush) == {2}


def test_the_profile_of_pipes_still_skips_a_repeated_batch(servers):
    sql = servers["a"].query
    create_tables(sql)
    insert = ("INSERT INTO t VALUES (1)", "byoc_operator", OPERATOR_PASSWORD)
    assert added_by_two(sql, sql, *insert) == {1}


def test_equal_parts_do_not_stay_detached_without_an_error(ingress):
    sql, attach = ingress.connect(), "ALTER TABLE twins ATTACH PARTITION tuple()"
    unmerged = "SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0"
    sql(f"CREATE TABLE twins (n UInt8) ORDER BY n {unmerged}")
    for _ in range(2):
        sql("INSERT INTO twins VALUES (1)")
    sql("ALTER TABLE twins DETACH PARTITION tuple()")
    with pytest.raises(QueryError, match=r"still detached.*replicated_deduplication_window to 0"):
        sql(attach)
    sql("ALTER TABLE twins MODIFY SETTING replicated_deduplication_window = 0")
    sql(attach)
    assert sql("SELECT count() FROM twins") == "2"
