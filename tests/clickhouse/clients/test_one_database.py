"""Statements mean on a warehouse what they mean on one server.

Replicas a and b belong to the service `main`, c to `writer`.
"""

from __future__ import annotations

import json
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest
from clickhouse_driver.errors import ServerException

from clickhouse_byoc.contract.ingress import DIRECT, MIGRATIONS
from clickhouse_byoc.contract.ports import HTTPS_PORT
from clickhouse_byoc.ingress.translator import syncing
from clickhouse_byoc.sql import sources
from clickhouse_byoc.warehouses.server.idle_statements import FLUSH, activity
from clickhouse_byoc.warehouses.server.statements import create_database
from tests.clickhouse.clients.served_warehouse import on_all
from tests.clickhouse.ingress import running_ingress
from tests.clickhouse.processes import DEFAULT_PASSWORD, OPERATOR_PASSWORD, QueryError
from tests.clickhouse.product_warehouse import product_warehouse
from tests.clickhouse.replication import follow_mutations
from tests.ingress.proxy import DOMAIN, read_all
from tests.waiting import wait_for

WHO = "SELECT getMacro('replica')"
CLOUD_IDENTITY = "s3_allow_server_credentials_in_user_queries"


@pytest.fixture(scope="module")
def servers(engine, network, tmp_path_factory):
    with product_warehouse(engine, network, tmp_path_factory.mktemp("one")) as made:
        yield made


@pytest.fixture
def ingress(servers, tmp_path):
    with running_ingress(tmp_path, servers) as made:
        yield made


def soon_on_all(servers, query, expected):
    wait_for(lambda: on_all(servers, query) == {expected}, within_s=10, what=query)


def test_a_schema_for_a_cluster_works_on_any_replica(servers):
    a = servers["a"].query
    a("CREATE DATABASE tracing ON CLUSTER 'all_groups.default' ENGINE = Replicated")
    soon_on_all(servers, "EXISTS DATABASE tracing", "1")
    for statement in (
        "CREATE TABLE spans ON CLUSTER default (id UInt64) ENGINE = ReplicatedMergeTree("
        "'/clickhouse/tables/{shard}/spans', '{replica}') ORDER BY id",
        "ALTER TABLE spans ON CLUSTER '{cluster}' ADD COLUMN seen DateTime",
        "CREATE FUNCTION twice ON CLUSTER default AS x -> 2 * x",
        "INSERT INTO spans SELECT number, now() - 100 * number FROM numbers(10)",
        "DELETE FROM spans ON CLUSTER default WHERE seen < now() - 850",
        "DELETE FROM spans WHERE id = (SELECT min(id) FROM spans)",
        "DETACH TABLE spans",
        "ATTACH TABLE spans",
        "CREATE TABLE offsets (topic String, at Int64) ENGINE = KeeperMap('/o') PRIMARY KEY topic",
        "INSERT INTO offsets VALUES ('orders', 20)",
        "CREATE NAMED COLLECTION orders ON CLUSTER default AS password = 'hunter2'",
    ):
        a(statement, database="tracing")
    for server in servers.values():
        server.query("SYSTEM SYNC DATABASE REPLICA tracing")
    soon_on_all(servers, "SELECT count() FROM tracing.spans", "8")
    soon_on_all(servers, "SELECT count() FROM system.named_collections WHERE name = 'orders'", "1")
    assert on_all(servers, "SELECT at FROM tracing.offsets") == {"20"}
    assert a("SELECT count() FROM clusterAllReplicas(tracing, system.one)") == "2"


@pytest.mark.parametrize(
    ("statement", "parameters"),
    [
        (f"SELECT 1 SETTINGS {CLOUD_IDENTITY} = 1", {}),
        ("SELECT 1", {"profile": "internal", CLOUD_IDENTITY: 1}),
        (f"CREATE USER mallory SETTINGS {CLOUD_IDENTITY} = 1", {}),
        (f"CREATE SETTINGS PROFILE open SETTINGS {CLOUD_IDENTITY} WRITABLE", {}),
    ],
)
def test_no_user_can_turn_on_the_cloud_identity(servers, statement, parameters):
    with pytest.raises(QueryError, match="SETTING_CONSTRAINT_VIOLATION"):
        servers["a"].query(statement, **parameters)


def test_an_old_compatibility_does_not_turn_on_the_cloud_identity(servers):
    asked = f"SELECT getSetting('{CLOUD_IDENTITY}')"
    assert servers["a"].query(asked, compatibility="25.8") == "false"


def test_a_schema_for_one_server_holds_everywhere_when_its_statements_return(ingress, servers):
    sql = ingress.connect()
    tables = "SELECT groupArray((name, engine)) FROM (FROM system.tables SELECT name, engine"
    tables += " WHERE database = 'store' ORDER BY name)"
    sql("/* a /* nested */ comment */ -- and a line\ncreate database shop")
    sql("CREATE DATABASE IF NOT EXISTS shop ON CLUSTER '{cluster}' ENGINE = Atomic")
    sql("RENAME DATABASE shop TO store")
    sql("CREATE TABLE t (n Int8) ENGINE = ReplacingMergeTree ORDER BY n", database="store")
    sql("(n Int8) ENGINE = TinyLog()", query="CREATE TABLE store.versions")
    sql("CREATE TABLE {d:Identifier}.u AS store.t", param_d="store")
    sql("RENAME TABLE store.u TO store.v ON CLUSTER default")
    sql("CREATE TABLE store.every AS store.t ENGINE = Distributed(default, store, t, rand())")
    replacing = "ReplicatedReplacingMergeTree"
    assert on_all(servers, tables) == {
        f"[('every','Distributed'),('t','{replacing}'),('v','{replacing}'),"
        "('versions','ReplicatedMergeTree')]"
    }
    sql("SYSTEM STOP MERGES ON CLUSTER 'all_groups.default' store.t")
    sql("INSERT INTO store.every SELECT number FROM numbers(20)")
    for server in servers.values():
        server.query("SYSTEM SYNC REPLICA store.t")
    assert on_all(servers, "SELECT count() FROM store.every") == {"20"}
    sql("DROP DATABASE store SYNC")
    sql("CREATE DATABASE store")
    assert on_all(servers, tables) == {"[]"}


def test_errors_are_the_servers_and_nothing_unreplicated_gets_through(ingress):
    sql = ingress.connect()
    for statement, error in {
        "CREATE DATABASE default": "DATABASE_ALREADY_EXISTS",
        "DROP DATABASE absent": "UNKNOWN_DATABASE",
        "DROP DATABASE `default`": "defines the warehouse",
        "CREATE TABLE j (a Int8, b Int8) ENGINE = Join(ANY, LEFT, a)": "Use a MergeTree table",
        "CREATE TABLE (": "SYNTAX_ERROR",
        "CREATE DATABASE": "SYNTAX_ERROR",
    }.items():
        with pytest.raises(QueryError, match=error):
            sql(statement)
    with pytest.raises(QueryError, match="Authentication failed"):
        ingress.connect(password="wrong")("CREATE DATABASE stolen")
    plain = "CREATE TABLE plain (n Int8) ENGINE = MergeTree ORDER BY n"
    with pytest.raises(QueryError, match="Only tables"):
        ingress.connect(f"main{DIRECT}")(plain)


def test_an_alter_waits_for_the_queue_of_its_table(ingress, servers):
    sql = ingress.connect()
    sql("CREATE TABLE wide (n Int8, old Int8) ENGINE = MergeTree ORDER BY n")
    servers["c"].query("SYSTEM STOP REPLICATION QUEUES wide")
    with ThreadPoolExecutor() as pool:
        altering = pool.submit(sql, "ALTER TABLE wide DROP COLUMN old")
        time.sleep(2)
        assert not altering.done()
        servers["c"].query("SYSTEM START REPLICATION QUEUES wide")
        altering.result()
    assert on_all(servers, "SELECT count() FROM system.columns WHERE table = 'wide'") == {"1"}


def test_a_replica_that_lacks_a_database_does_not_get_another_one(ingress, servers):
    """As one that is still joining."""
    path = "'/clickhouse/databases/early', '{shard}', '{replica}'"
    for rid in "ab":
        servers[rid].query(f"CREATE DATABASE early ENGINE = Replicated({path})")
    sql = ingress.connect()
    sql("CREATE DATABASE IF NOT EXISTS early")
    assert servers["c"].query("EXISTS DATABASE early") == "0"
    sql("DROP DATABASE early")
    assert on_all(servers, "EXISTS DATABASE early") == {"0"}


def test_sessions_and_connections_spread_and_stay_on_their_replica(ingress):
    pool = [ingress.connect() for _ in range(24)]
    of_connections = [sql(WHO) for sql in pool]
    of_sessions = [pool[0](WHO, session_id=f"s{number}") for number in range(24)]
    assert set(of_connections) == set(of_sessions) == {"a", "b"}
    assert [sql(WHO) for sql in pool] == of_connections
    assert [sql(WHO, session_id=f"s{n}") for n, sql in enumerate(pool)] == of_sessions
    ingress.show(a={"serving": False})
    assert {sql(WHO, session_id=f"s{n}") for n, sql in enumerate(pool)} == {"b"}
    assert {sql(WHO) for sql in pool} == {"b"}
    ingress.show()
    assert {sql(WHO, session_id=f"s{n}") for n, sql in enumerate(pool)} == {"b"}
    assert {sql(WHO) for sql in pool} == {"b"}


def test_the_threads_of_dbt_and_all_migration_tools_share_a_replica(ingress):
    assert len({ingress.connect()(WHO, session_id=f"dbt::{n}") for n in range(16)}) == 1
    over_http = {ingress.connect(f"main{MIGRATIONS}")(WHO) for _ in range(8)}
    assert len(over_http | {ingress.native().execute(WHO)[0][0] for _ in range(8)}) == 1


def test_a_client_stays_on_the_replica_that_the_activator_chose(ingress):
    ingress.show(a={"serving": False}, b={"serving": False})
    pool = [ingress.connect() for _ in range(12)]
    for number, sql in enumerate(pool):
        sql("SET max_threads = 7", session_id=f"woken{number}")
        sql("DROP TABLE IF EXISTS absent")
    ingress.show()
    for number, sql in enumerate(pool):
        assert sql("SELECT getSetting('max_threads')", session_id=f"woken{number}") == "7"
        assert sql(WHO) == "a"


def test_a_statement_runs_in_its_session(ingress):
    sql = ingress.connect()
    sql("CREATE TEMPORARY TABLE scratch AS SELECT 5", session_id="own")
    assert sql("SELECT * FROM scratch", session_id="own") == "5"
    sql(
        "CREATE TABLE last (n Int8) ENGINE = MergeTree ORDER BY n",
        session_id="own",
        close_session=1,
    )
    with pytest.raises(QueryError, match="SESSION_NOT_FOUND"):
        sql("SELECT 1", session_id="own", session_check=1)


def stage_rows(sql, servers, name, lagging):
    """The target has the keys 0 to 99 everywhere. The lagging replicas lack the staged ones."""
    for table in (name, f"{name}_new"):
        sql(f"CREATE TABLE {table} (id UInt64) ENGINE = MergeTree ORDER BY id")
    sql(f"CREATE VIEW {name}_keys AS SELECT id FROM {name}_new")
    sql(f"INSERT INTO {name} SELECT number FROM numbers(100)")
    soon_on_all(servers, f"SELECT count() FROM {name}", "100")
    for rid in lagging:
        servers[rid].query(f"SYSTEM STOP FETCHES {name}_new")
    sql(f"INSERT INTO {name}_new SELECT number FROM numbers(60)")


@pytest.mark.parametrize("source", ["(SELECT id FROM {}_keys)", "{}_new"])
def test_a_mutation_waits_for_the_serving_replicas(ingress, servers, source):
    ingress.show(b={"serving": False})
    sql, name = ingress.connect(), f"facts{len(source)}"
    stage_rows(sql, servers, name, lagging="c")
    with ThreadPoolExecutor() as pool:
        deleting = pool.submit(sql, f"DELETE FROM {name} WHERE id IN {source.format(name)}")
        time.sleep(1)
        assert not deleting.done()
        servers["c"].query(f"SYSTEM START FETCHES {name}_new")
        deleting.result()
    assert sql(f"SELECT count() FROM {name}") == "40"
    soon_on_all(servers, f"SELECT count() FROM {name}", "40")


@pytest.mark.parametrize(
    ("name", "mutation"),
    [
        ("light", "DELETE FROM {0} WHERE id IN {0}_new SETTINGS lightweight_deletes_sync = 0"),
        ("heavy", "ALTER TABLE {0} DELETE WHERE id IN {0}_new SETTINGS mutations_sync = 0"),
    ],
)
def test_a_replica_that_joins_or_wakes_cannot_run_a_mutation_without_its_rows(
    ingress, servers, name, mutation
):
    """The client's replica is slow, so the others would be first."""
    ingress.show(b={"serving": False}, c=None)
    sql = ingress.connect()
    stage_rows(sql, servers, name, lagging="bc")
    servers["a"].query(f"SYSTEM STOP MERGES {name}")
    sql(mutation.format(name))
    tried = "SELECT latest_fail_reason LIKE '%does not yet have the rows%' FROM system.mutations"
    soon_on_all({rid: servers[rid] for rid in "bc"}, f"{tried} WHERE table = '{name}'", "1")
    servers["b"].query(f"SYSTEM START FETCHES {name}_new")
    soon_on_all({"b": servers["b"]}, f"SELECT count() FROM {name}", "40")
    follow_mutations(servers)  # c still lacks the rows, so it has to copy the result
    wait_for(
        lambda: servers["c"].query(f"SELECT count() FROM {name}") == "40", within_s=60, what="c"
    )


def test_rows_that_arrive_while_a_replica_plans_a_mutation_are_not_missed(
    ingress, servers, monkeypatch
):
    """The server sleeps after it has chosen the parts to read, and before it reads anything."""
    monkeypatch.setattr(syncing, "CLOCK_SKEW_S", 1)
    ingress.show(b={"serving": False})
    sql, late = ingress.connect(), {"b": servers["b"]}
    stage_rows(sql, servers, "late", lagging="b")
    for rid in "ac":
        servers[rid].query("SYSTEM STOP MERGES late")
    keys = "SELECT id FROM late_new WHERE (SELECT sleep(3)) = 0"
    sql(f"ALTER TABLE late DELETE WHERE id IN ({keys}) SETTINGS mutations_sync = 0")
    planning = (
        "SELECT count() FROM system.merges WHERE table = 'late' AND elapsed BETWEEN 0.3 AND 1.5"
    )
    soon_on_all(late, planning, "1")
    servers["b"].query("SYSTEM START FETCHES late_new")
    soon_on_all(late, "SELECT parts_to_do FROM system.mutations WHERE table = 'late'", "0")
    assert on_all(late, "SELECT count() FROM late") == {"40"}


def test_a_mutation_fails_if_its_own_replica_does_not_catch_up(ingress, servers, monkeypatch):
    """The session has moved from the replica that took its rows."""
    monkeypatch.setattr(sources, "SYNC_TIMEOUT_S", 1)
    monkeypatch.setattr(syncing, "MERGES_TIMEOUT_S", 1)
    ingress.show(b={"serving": False})
    sql = ingress.connect()
    stage_rows(sql, servers, "stuck", lagging="b")
    ingress.show(a={"serving": False})
    with pytest.raises(QueryError, match="was not started"):
        sql("ALTER TABLE stuck DELETE WHERE id IN (SELECT id FROM stuck_new)")
    assert sql("SELECT count() FROM system.mutations WHERE table = 'stuck'") == "0"


def test_a_user_needs_no_more_than_the_grants_on_its_database(ingress, servers):
    admin = ingress.connect()
    admin("CREATE USER app IDENTIFIED BY 'secret'")
    admin("GRANT ALL ON app.* TO app")
    granted = "SELECT count() > 0 FROM system.grants WHERE user_name = 'app'"
    soon_on_all(servers, granted, "1")
    sql = ingress.connect(user="app", password="secret")
    sql("CREATE DATABASE app")
    assert on_all(servers, "EXISTS DATABASE app") == {"1"}
    sql("CREATE TABLE app.t (id UInt64) ENGINE = MergeTree ORDER BY id")
    sql("INSERT INTO app.t VALUES (1), (2)")
    sql("DELETE FROM app.t WHERE id IN (SELECT min(id) FROM app.t)")
    assert sql("SELECT id FROM app.t") == "2"
    with pytest.raises(QueryError, match="ACCESS_DENIED"):
        sql("CREATE DATABASE other")
    sql("DROP DATABASE app")


def test_queries_and_inserts_never_reach_the_translator(ingress):
    sql = ingress.connect()
    sql("CREATE TABLE notes (text String) ENGINE = MergeTree ORDER BY text")
    ingress.proxy.updater.proxy.ask("clear counters all")
    sql("INSERT INTO notes FORMAT TSV\nDROP TABLE notes")
    sql("CREATE TABLE x", query="INSERT INTO notes FORMAT TSV")
    assert sql("-- DROP\nSELECT count() /* CREATE */ FROM notes") == "2"
    stats = ingress.proxy.updater.proxy.ask("show stat http-translator 2 -1 typed")
    assert ".stot.1:MCP:u64:0" in stats


def test_long_urls_and_late_errors_arrive_as_without_the_ingress(ingress):
    long = "x" * 100_000
    with ingress.proxy.connect(f"main.{DOMAIN}", HTTPS_PORT) as client:
        query = "SELECT+length({a:String})%2Blength({b:String})"
        target = f"/?password={DEFAULT_PASSWORD}&param_a={long}&param_b={long}&query={query}"
        client.sendall(f"GET {target} HTTP/1.0\r\n\r\n".encode())
        answer = read_all(client)
    assert answer.endswith("\r\n200000\n")
    assert "X-ClickHouse-Summary: " in answer
    with ingress.proxy.connect(f"main.{DOMAIN}", HTTPS_PORT) as client:
        query = "SELECT+throwIf(number=3000000,'late')+FROM+system.numbers"
        client.sendall(f"GET /?password={DEFAULT_PASSWORD}&query={query} HTTP/1.1\r\n".encode())
        client.sendall(b"Host: main\r\nConnection: close\r\n\r\n")
        assert "DB::Exception: late" in read_all(client)[-2000:]


def test_progress_keeps_a_client_from_timing_out(ingress):
    """Twice, because the connection to the replica is used again."""
    slow = "SELECT+sum(sleepEachRow(0.05))+FROM+numbers(30)+SETTINGS+max_block_size=1"
    progress = "send_progress_in_http_headers=1&http_headers_progress_interval_ms=50"
    request = (
        f"GET /?password={DEFAULT_PASSWORD}&{progress}&query={slow} HTTP/1.1\r\nHost: m\r\n\r\n"
    )
    with ingress.proxy.connect(f"main.{DOMAIN}", HTTPS_PORT) as client:
        for _ in range(2):
            client.sendall(request.encode())
            assert client.recv(4096).startswith(b"HTTP/1.1 100 Continue\r\n\r\n")
            assert b"X-ClickHouse-Summary" in read_until(client, b"\r\n0\n\r\n0\r\n\r\n")
    rows = ingress.connect()("SELECT * FROM numbers(1000000)", send_progress_in_http_headers=1)
    assert rows.split() == list(map(str, range(1_000_000)))


def read_until(client: socket.socket, end: bytes) -> bytes:
    answer = b""
    while not answer.endswith(end):
        part = client.recv(65536)
        assert part, answer
        answer += part
    return answer


@pytest.mark.parametrize("revision", [54213, 54429, 54453, None])
def test_the_native_endpoint_for_migrations_translates_too(ingress, servers, revision):
    """golang-migrate speaks the oldest of these revisions."""
    client, name = ingress.native(client_revision=revision), f"native_{revision}"
    client.execute(f"CREATE DATABASE {name}")
    client.execute(f"USE {name}")
    client.execute("SET flatten_nested = 0")
    client.execute("CREATE TABLE t (n Int32, more Nested(x Int8)) ENGINE = MergeTree ORDER BY n")
    assert on_all(servers, f"SELECT count() FROM system.columns WHERE database = '{name}'") == {"2"}
    assert "Nested" in servers["c"].query(f"SHOW CREATE {name}.t")
    client.execute("INSERT INTO t (n) VALUES", [(n,) for n in range(200_000)])
    client.execute("CREATE TABLE versions (n Int32) Engine=TinyLog")
    client.execute("INSERT INTO versions VALUES", [(1,), (2,)])
    client.execute("DELETE FROM t WHERE n NOT IN (SELECT n FROM versions)")
    assert client.execute("SELECT sum(n) FROM t") == [(3,)]
    with pytest.raises(ServerException, match="already exists") as refused:
        client.execute("CREATE TABLE t (n Int32) ENGINE = MergeTree ORDER BY n")
    assert refused.value.code == 57


def test_the_native_endpoint_keeps_settings_parameters_and_temporary_tables(ingress, servers):
    client = ingress.native(settings={"server_side_params": True, "data_type_default_nullable": 1})
    client.execute("CREATE TABLE {t:Identifier} (n Int8) ENGINE = Log", {"t": "by_parameter"})
    assert "Nullable(Int8)" in servers["c"].query("SHOW CREATE by_parameter")
    for _ in range(2):
        client.execute("CREATE TEMPORARY TABLE scratch (n Int8)")
        client.execute("DROP TABLE IF EXISTS scratch")
    outer = [{"name": "given", "structure": [("n", "Int8")], "data": [(4,)]}]
    assert client.execute("SELECT n FROM given", external_tables=outer) == [(4,)]
    client.execute("CREATE TABLE after_external (n Int8) ENGINE = Log")
    with pytest.raises(ServerException, match="Authentication failed"):
        ingress.native(password="wrong").execute("SELECT 1")
    with pytest.raises(ServerException, match="Only tables with a Replicated engine"):
        ingress.native("main").execute("CREATE TABLE ordinary (n Int8) ENGINE = Log")


def test_syncing_does_not_keep_another_service_awake(ingress, servers):
    def quiet_ms():
        servers["c"].query(FLUSH, "byoc_operator", OPERATOR_PASSWORD)
        row = servers["c"].query(activity(timedelta(hours=1)), "byoc_operator", OPERATOR_PASSWORD)
        assert json.loads(row)["recent_users"] == ["default"]
        return json.loads(row)["quiet_ms"]

    servers["c"].query("SELECT 1")
    before = quiet_ms()
    time.sleep(1)
    ingress.connect()("CREATE TABLE elsewhere (n Int8) ENGINE = MergeTree ORDER BY n")
    assert quiet_ms() >= before + 1000


def test_a_sleeping_service_blocks_nothing_and_catches_up(ingress, servers):
    sql = ingress.connect()
    stage_rows(sql, servers, "days", lagging="c")
    servers["c"].stop()
    ingress.show(c=None)
    sql("DELETE FROM days WHERE id IN (SELECT id FROM days_new)")
    sql("DROP TABLE days_new SYNC")
    sql("ALTER TABLE days ADD COLUMN note String SETTINGS alter_sync = 2")
    sql("SET mutations_sync = 2, lightweight_deletes_sync = 2", session_id="strict")
    sql("ALTER TABLE days UPDATE note = 'kept' WHERE 1", session_id="strict")
    assert servers["a"].query("SELECT any(note) FROM days") == "kept"
    assert servers["b"].query("SELECT any(note) FROM days") == "kept"
    sql("DELETE FROM days WHERE id = 1000", session_id="strict")
    sql("OPTIMIZE TABLE days FINAL", alter_sync=2)
    sql("CREATE DATABASE meanwhile")
    sql("CREATE TABLE meanwhile.t (n Int8) ENGINE = MergeTree ORDER BY n")
    sql("CREATE TABLE meanwhile.every AS meanwhile.t ENGINE = Distributed(default, meanwhile, t)")
    servers["c"].start()
    soon_on_all(servers, "SELECT count() FROM system.tables WHERE database = 'meanwhile'", "2")
    soon_on_all(servers, "SELECT count() FROM days", "40")


def test_a_new_replica_gets_a_table_whose_definition_is_longer_than_a_query_may_be(servers):
    a, c = servers["a"].query, servers["c"].query
    join = create_database("wide", "0d1f3c5e-7a9b-4c2d-8e6f-0a1b2c3d4e60", "/wide")
    values = ", ".join(f"'value_number_{number}' = {number}" for number in range(15_000))
    a(join)
    limits = {"max_query_size": 10**7, "max_ast_elements": 10**7}
    a(f"CREATE TABLE wide.t (n Enum16({values})) ORDER BY n", **limits)
    c(join)
    wait_for(lambda: c("EXISTS wide.t") == "1", within_s=30, what="the table")


def test_a_replica_that_joined_while_a_table_was_detached_gets_it_back(servers):
    """It cannot run the ATTACH, because it never had the definition."""
    a, c = servers["a"].query, servers["c"].query
    join = create_database("archive", "0d1f3c5e-7a9b-4c2d-8e6f-0a1b2c3d4e5f", "/archive")
    a(join)
    a("CREATE TABLE archive.t (n Int8) ORDER BY n")
    a("INSERT INTO archive.t VALUES (1)")
    a("DETACH TABLE archive.t")
    c(join)
    c("SYSTEM SYNC DATABASE REPLICA archive")
    a("ATTACH TABLE archive.t")
    a("CREATE TABLE archive.later (n Int8) ORDER BY n")
    rows = "SELECT sum(total_rows), count() FROM system.tables WHERE database = 'archive'"
    wait_for(lambda: c(rows) == "1\t2", within_s=30, what="the replica recovers the database")
