"""An INSERT is skipped only if it asks for that, at each kind of address."""

from __future__ import annotations

import gzip

import httpx2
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
        with RowSource(found, file=None, stdin=False) as source, httpx2.Client() as client:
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


UNMERGED = "SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0"


def create_twins(sql, name, settings=""):
    """Each of the partitions 1 and 2 gets three equal parts."""
    sql(f"CREATE OR REPLACE TABLE {name} (n UInt8) PARTITION BY n ORDER BY n {UNMERGED}{settings}")
    for _ in range(3):
        sql(f"INSERT INTO {name} VALUES (1), (2)")


def totals(servers, name) -> set[int]:
    for server in servers.values():
        server.query("SYSTEM SYNC DATABASE REPLICA default")
        server.query(f"SYSTEM SYNC REPLICA {name} LIGHTWEIGHT")
    return {int(server.query(f"SELECT sum(n) FROM {name}")) for server in servers.values()}


def log_in_with(ingress, user, grants):
    sql = ingress.connect()
    sql(f"CREATE USER {user} IDENTIFIED BY '{DEFAULT_PASSWORD}'")
    sql(f"GRANT {grants} TO {user}")
    return ingress.connect(user=user)


@pytest.mark.parametrize("window", ["", ", replicated_deduplication_window = 77"])
def test_equal_detached_parts_are_all_attached(ingress, servers, window):
    sql = ingress.native().execute if window else ingress.connect()
    create_twins(ingress.connect(), "twins", window)
    definition = sql("SHOW CREATE TABLE twins")
    for partition in (1, 2):
        sql(f"ALTER TABLE twins DETACH PARTITION {partition}")
    sql("ALTER TABLE twins ATTACH PARTITION 2")
    assert totals(servers, "twins") == {6}
    sql("ALTER TABLE twins ATTACH PARTITION ALL")
    assert totals(servers, "twins") == {9}
    assert sql("SHOW CREATE TABLE twins") == definition


def test_an_equal_part_does_not_stay_detached_without_an_error(ingress):
    sql = ingress.connect()
    create_twins(sql, "twins")
    grants = "INSERT ON default.twins, SELECT ON system.detached_parts"
    loader = log_in_with(ingress, "attacher", grants)
    for partition in (1, 2):
        sql(f"ALTER TABLE twins DETACH PARTITION {partition}")
    refusal = r"still detached.*deduplication_window to 0"
    # This goes first: the other replica attaches any twin, and then has other detached parts.
    with pytest.raises(QueryError, match=refusal):
        loader("ALTER TABLE twins ATTACH PARTITION 2")
    sql("ALTER TABLE twins ATTACH PART '1_0_0_0'")
    with pytest.raises(QueryError, match=refusal):
        sql("ALTER TABLE twins ATTACH PART '1_1_1_0'")


def test_a_partition_of_another_table_is_attached_as_often_as_asked(ingress, servers):
    sql, native = ingress.connect(), ingress.native().execute
    create_twins(sql, "staged")
    engine = "ReplicatedMergeTree('/tables/loaded', '{replica}')"
    sql(f"CREATE TABLE loaded (n UInt8) ENGINE = {engine} PARTITION BY n ORDER BY n")
    builder, total = log_in_with(ingress, "builder", "ALL ON default.*"), 0
    for send, commands, added in (
        (sql, "ATTACH PARTITION ALL FROM staged", 9),
        (sql, "ATTACH PARTITION ALL FROM staged", 9),
        (native, "ON CLUSTER default ATTACH PARTITION ID '1' FROM default.staged;", 3),
        (builder, "ATTACH PARTITION 2 FROM staged SETTINGS alter_sync = 1", 6),
        (sql, "ATTACH PARTITION 7 FROM staged", 0),
        (sql, "DROP PARTITION 1, ATTACH PARTITION 2 FROM staged", 6 - 9),
        (sql, "DROP PARTITION 2", -24),
        (sql, "ATTACH PARTITION ALL FROM staged", 9),
    ):
        send(f"ALTER TABLE loaded {commands}")
        total += added
        assert totals(servers, "loaded") == {total}, commands
    with pytest.raises(QueryError, match="missing"):
        sql("ALTER TABLE loaded ATTACH PARTITION 1 FROM missing")
    assert totals(servers, "staged") == {9}
    assert sql("SHOW TABLES LIKE '%byoc_new%'") == ""


def test_a_user_who_may_not_create_tables_is_refused_a_repeated_partition(ingress):
    sql, attach = ingress.connect(), "ALTER TABLE filled ATTACH PARTITION 1 FROM offered"
    create_twins(sql, "offered")
    sql("CREATE TABLE filled AS offered")
    grants = "SELECT, INSERT, ALTER DELETE, SYSTEM SYNC REPLICA ON default.*"
    loader = log_in_with(ingress, "copier", grants)
    loader(attach)
    with pytest.raises(QueryError, match=r"temporary table.*CREATE TABLE"):
        loader(attach)
    assert sql("SELECT count() FROM filled") == "3"
