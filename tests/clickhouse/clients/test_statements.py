"""Statements that need several steps or several replicas give what they give on one server.

Replicas a and b belong to the service `main`, c to `writer`.
"""

from __future__ import annotations

import gzip
import json
import zlib
from compression import zstd
from concurrent.futures import ThreadPoolExecutor

import httpx2
import lz4.frame
import pytest

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.sql.request import Request
from clickhouse_byoc.cli.sql.session import send_replicating
from clickhouse_byoc.operations.sql.target import Target
from clickhouse_byoc.sql.scopes import SCOPES, Scope, kind_of
from clickhouse_byoc.sql.statement import Statement
from tests.clickhouse.clients.served_warehouse import (
    ingress,
    on_all,
    servers,
    soon_on_all,
    writer_asleep,
)
from tests.clickhouse.processes import DEFAULT_PASSWORD, QueryError
from tests.waiting import wait_for

__all__ = ["ingress", "servers"]
TABLE = "(id UInt64) ENGINE = MergeTree ORDER BY id"
DRAFTS = "SELECT count() FROM system.tables WHERE name LIKE '\\_byoc\\_new%'"
FAILED = "SELECT sum(value) FROM system.events WHERE event = 'FailedQuery'"


def test_every_kind_of_statement_has_a_scope(servers):
    asked = "SELECT privilege, parent_group, aliases FROM system.privileges FORMAT JSONEachRow"
    rows = [json.loads(line) for line in servers["a"].query(asked).splitlines()]
    parents = {row["privilege"]: row["parent_group"] for row in rows}

    def scope(name):
        return name and (SCOPES.get(name) or scope(parents[name]))

    assert {name for name in parents if not scope(name)} == {"ALL", "NONE", "SYSTEM"}
    assert SCOPES.keys() <= parents.keys()
    spellings = {
        alias: row["privilege"]
        for row in rows
        for alias in (row["privilege"], *row["aliases"])
        if alias.startswith("SYSTEM ") and scope(row["privilege"]) is not Scope.REPLICA
        if ("CACHE" in alias) == ("CACHE" in row["privilege"]) and "_" not in alias  # only in GRANT
    }
    found = {text: SCOPES.get(kind_of(Statement.parse(text.encode()))) for text in spellings}
    wrong = {text for text, privilege in spellings.items() if found[text] != scope(privilege)}
    assert wrong == {"SYSTEM REFRESH VIEW"}  # once is enough


def test_a_reloaded_dictionary_is_new_everywhere_and_in_a_mutation(ingress, servers):
    sql = ingress.connect()
    sql("CREATE DATABASE shop")

    def run(statement, **settings):
        return sql(statement, database="shop", **settings)

    run("CREATE TABLE rates (id UInt64, rate UInt64) ENGINE = MergeTree ORDER BY id")
    run(
        "CREATE DICTIONARY rate_of (id UInt64, rate UInt64) PRIMARY KEY id LAYOUT(HASHED())"
        " LIFETIME(0) SOURCE(CLICKHOUSE(DB 'shop' TABLE 'rates'"
        f" USER 'default' PASSWORD '{DEFAULT_PASSWORD}'))"
    )
    run(
        "CREATE TABLE sales ENGINE = MergeTree ORDER BY id"
        " AS SELECT number AS id, 0 AS rate FROM numbers(8)"
    )
    keys = "SELECT count() FROM shop.rate_of"
    assert on_all(servers, keys) == {"0"}
    for rows, reload in ((4, "DICTIONARY rate_of"), (8, "DICTIONARIES ON CLUSTER any")):
        run(f"INSERT INTO rates SELECT number, 1 FROM numbers({rows})")
        run(f"SYSTEM RELOAD {reload}")
        assert on_all(servers, keys) == {str(rows)}

    run("TRUNCATE TABLE rates")
    own = run("SELECT getMacro('replica')")
    for rid in servers.keys() - {own}:
        servers[rid].query("SYSTEM SYNC REPLICA shop.rates")
        servers[rid].query("SYSTEM RELOAD DICTIONARY shop.rate_of")
    run("ALTER TABLE sales ON CLUSTER default UPDATE rate = dictGet('rate_of', 'rate', id) WHERE 1")
    soon_on_all(servers, "SELECT sum(rate) FROM shop.sales", "8")


def test_a_query_is_killed_from_another_replica(ingress, servers):
    slow = "SELECT sleepEachRow(0.1) FROM numbers(600) SETTINGS max_block_size = 1"
    sql = ingress.connect()
    other = servers["b" if sql("SELECT getMacro('replica')") == "a" else "a"]
    url, running = (
        f"http://{other.address}:8123/?query_id=slow",
        "SELECT count() FROM system.processes WHERE query_id = 'slow'",
    )
    with pytest.raises(httpx2.ReadTimeout):
        httpx2.post(
            url,
            content=slow,
            auth=("default", DEFAULT_PASSWORD),
            timeout=1,
            trust_env=False,
            params={"query_id": "slow", "cancel_http_readonly_queries_on_client_close": 0},
        )
    assert other.query(running) == "1"
    assert "slow" in sql("KILL QUERY WHERE query_id = 'slow' SYNC")
    assert other.query(running) == "0"


def test_what_would_harm_the_service_is_refused_with_a_way_out(ingress):
    with pytest.raises(QueryError, match="byoc service restart"):
        ingress.connect()("SYSTEM SHUTDOWN")


def test_a_changed_collection_reaches_all_replicas(ingress, servers):
    sql = ingress.connect()
    sql("CREATE NAMED COLLECTION remote AS first = 1")
    keys = "SELECT length(collection) FROM system.named_collections WHERE name = 'remote'"
    soon_on_all(servers, keys, "1")
    sql("ALTER NAMED COLLECTION remote SET second = 2")
    assert on_all(servers, keys) == {"2"}


def test_a_table_from_a_query_is_whole_or_absent(ingress, servers):
    sql, total = ingress.connect(), "SELECT count(), sum(id) FROM copied"
    head = "TABLE default.copied ENGINE = MergeTree ORDER BY id AS SELECT number AS id"
    failing = f"{head}, throwIf(number = 5) FROM numbers(9) SETTINGS max_block_size = 1"
    with pytest.raises(QueryError, match="FUNCTION_THROW_IF"):
        sql(f"CREATE {failing}", min_insert_block_size_rows=1)
    assert on_all(servers, "EXISTS copied") == {"0"}
    sql(f"CREATE {head} FROM numbers(4);")
    assert on_all(servers, total) == {"4\t6"}
    with pytest.raises(QueryError, match="already exists"):
        sql(f"CREATE {head} FROM numbers(2)")
    with pytest.raises(QueryError, match="FUNCTION_THROW_IF"):
        sql(f"CREATE OR REPLACE {failing}")
    sql("CREATE TABLE IF NOT EXISTS copied ORDER BY id AS SELECT 1 AS id")
    sql(
        "CREATE OR REPLACE TABLE {t:Identifier} ORDER BY id AS (SELECT 2 * id AS id FROM copied)",
        param_t="copied",
    )
    assert on_all(servers, total) == {"4\t12"}
    sql("CREATE TABLE cloned CLONE AS copied")
    soon_on_all(servers, "SELECT count() FROM cloned", "4")
    assert on_all(servers, DRAFTS) == {"0"}


def test_a_populated_view_is_whole_or_absent(ingress, servers):
    sql, total = ingress.connect(), "SELECT sum(visits) FROM daily"
    sql("CREATE TABLE visits ORDER BY id AS SELECT number AS id FROM numbers(6)")
    other = servers["b" if sql("SELECT getMacro('replica')") == "a" else "a"]
    other.query("INSERT INTO visits VALUES (6)")
    view = "daily ENGINE = SummingMergeTree ORDER BY day POPULATE AS SELECT id % 2 AS day"
    with pytest.raises(QueryError, match="FUNCTION_THROW_IF"):
        sql(f"CREATE MATERIALIZED VIEW {view}, throwIf(id = 5) AS visits FROM visits")
    assert on_all(servers, "EXISTS daily") == {"0"}
    creation = f"{view}, count() AS visits FROM visits GROUP BY day COMMENT 'sums'"
    sql(f"CREATE MATERIALIZED VIEW {creation}")
    assert on_all(servers, total) == {"7"}
    sql(f"CREATE MATERIALIZED VIEW IF NOT EXISTS {creation}")
    with pytest.raises(QueryError, match="already exists"):
        sql(f"CREATE MATERIALIZED VIEW {creation}")
    servers["c"].query("INSERT INTO visits VALUES (7)")
    soon_on_all(servers, total, "8")
    with pytest.raises(QueryError, match="INSERT the earlier rows"):
        sql("CREATE MATERIALIZED VIEW twice TO visits POPULATE AS SELECT day AS id FROM daily")
    assert on_all(servers, DRAFTS) == {"0"}


def test_a_view_is_not_populated_from_a_table_that_gets_rows(ingress, servers):
    sql = ingress.connect()
    sql("CREATE TABLE busy ORDER BY id AS SELECT number AS id FROM numbers(3)")
    slow = "SELECT id, sleepEachRow(0.9) AS pause FROM {t:Identifier}"
    creation = f"CREATE MATERIALIZED VIEW raced ORDER BY id POPULATE AS {slow}"
    with ThreadPoolExecutor() as threads:
        created = threads.submit(sql, creation, param_t="busy")
        wait_for(lambda: servers["c"].query(DRAFTS) == "1", within_s=30, what="the draft")
        servers["c"].query("INSERT INTO busy VALUES (3)")
        with pytest.raises(QueryError, match="changed during POPULATE"):
            created.result()
    assert (on_all(servers, "EXISTS raced"), on_all(servers, DRAFTS)) == ({"0"}, {"0"})
    sql(creation.replace("0.9", "0"), param_t="busy")
    assert on_all(servers, "SELECT count() FROM raced") == {"4"}


def test_byoc_sql_takes_the_same_steps(servers):
    target = Target(
        base=f"http://{servers['a'].address}:8123/", user="default", password=DEFAULT_PASSWORD
    )
    with httpx2.Client(trust_env=False, timeout=60) as client:

        def run(text: str) -> None:
            send_replicating(client, target, Request(statement=text.encode(), parameters={}))

        run("CREATE TABLE typed ENGINE = MergeTree ORDER BY id AS SELECT 7 AS id")
        run("ALTER TABLE typed ADD COLUMN b Int8, MODIFY COMMENT 'x'")
        run("CREATE MATERIALIZED VIEW of_typed ENGINE = Log POPULATE AS SELECT id FROM typed")
        with pytest.raises(CliError, match="already exists"):
            run("CREATE TABLE typed ORDER BY id AS SELECT 8 AS id")
    assert servers["a"].query("SELECT * FROM typed") == "7\t0"
    assert servers["a"].query("SELECT * FROM of_typed") == "7"


def test_migrations_run_without_a_failed_query(ingress, servers):
    sql, before = ingress.connect(), [each.query(FAILED) for each in servers.values()]
    for statement in (
        f"CREATE TABLE spans ON CLUSTER shop {TABLE}",
        "CREATE TABLE all_spans ON CLUSTER shop (id UInt64)"
        " ENGINE = Distributed('shop', default, spans, id)",
        "INSERT INTO all_spans VALUES (1)",
        "ALTER TABLE spans ADD COLUMN page String, COMMENT COLUMN page 'path',"
        " UPDATE page = 'x' WHERE 1, MODIFY SETTING merge_with_ttl_timeout = 5",
        "TRUNCATE TABLE IF EXISTS missing ON CLUSTER '{cluster}'",
        f"CREATE TABLE next_spans {TABLE}",
        "RENAME TABLE spans TO old_spans, next_spans TO spans",
    ):
        sql(statement, mutations_sync=2)
    assert [each.query(FAILED) for each in servers.values()] == before
    comments = "SELECT comment FROM system.columns WHERE (table, name) = ('old_spans', 'page')"
    assert on_all(servers, comments) == {"path"}
    soon_on_all(servers, "SELECT * FROM old_spans", "1\tx")
    with pytest.raises(QueryError, match="those before step 2 stay"):
        sql("RENAME TABLE spans TO one, missing TO two")


def test_a_database_is_emptied(ingress, servers):
    sql, tables = ingress.connect(), "SELECT count() FROM system.tables WHERE database = 'trial'"
    rows = "SELECT (SELECT count() FROM trial.a), (SELECT count() FROM trial.`b'c`)"
    sql("CREATE DATABASE trial")
    for name in ("a", "`b'c`"):
        sql(f"CREATE TABLE trial.{name} ORDER BY id AS SELECT 1 AS id")
    sql("CREATE VIEW trial.v AS SELECT * FROM trial.a")
    sql("TRUNCATE TABLES FROM trial LIKE 'b%'")
    assert on_all(servers, rows) == {"1\t0"}
    sql("TRUNCATE ALL TABLES FROM {d:Identifier}", param_d="trial")
    assert (on_all(servers, rows), on_all(servers, tables)) == ({"0\t0"}, {"3"})
    sql("TRUNCATE DATABASE trial")
    assert (on_all(servers, "EXISTS DATABASE trial"), on_all(servers, tables)) == ({"1"}, {"0"})
    sql("TRUNCATE DATABASE IF EXISTS absent")
    with pytest.raises(QueryError, match="does not exist"):
        sql("TRUNCATE ALL TABLES FROM absent")


@pytest.mark.parametrize(
    ("name", "compress"),
    [
        ("gzip", gzip.compress),
        ("deflate", zlib.compress),
        ("zstd", zstd.compress),
        ("lz4", lz4.frame.compress),
    ],
)
def test_compressed_requests(ingress, name, compress):
    def sql(statement: str) -> str:
        answer = ingress.connect().post(
            compress(statement.encode()), {"Content-Encoding": name}, session_id=name
        )
        assert answer.is_success, answer.text
        return answer.text

    sql(f"CREATE TABLE {name} {TABLE}")
    for rows in (3, 100_000):  # the second is too long for the translator
        sql(f"INSERT INTO {name} FORMAT TSV\n" + "".join(f"{n}\n" for n in range(rows)))
    assert len(sql(f"SELECT id FROM {name}").split()) == 100_003


def test_tools_see_one_healthy_server_while_a_service_sleeps(ingress, servers):
    checks = (
        "SELECT count() FROM system.clusters WHERE host_address NOT IN ('127.0.0.1', '::1')",
        "SELECT count() FROM `system`.`replicas` r WHERE r.active_replicas < total_replicas",
        "SELECT count() FROM system.distributed_ddl_queue WHERE status != 'Finished'",
    )
    ingress.connect()(f"CREATE TABLE watched {TABLE}")
    with writer_asleep(ingress):
        sql, native = ingress.connect(), ingress.native()
        sql("CREATE DATABASE during_sleep")
        wait_for(lambda: {sql(each) for each in checks} == {"0"}, within_s=10, what="the checks")
        assert [native.execute(each) for each in checks] == [[(0,)]] * 3
        assert sql("SELECT count() FROM system.clusters WHERE clusters.cluster = 'default'") == "1"
        assert "0" not in {servers["a"].query(each) for each in checks[:2]}
