"""A statement through the ingress does no more than on one server, and reads no stale rows.

Clients are on replica a. Replica c of another service serves too. System tables need a grant.
"""

from __future__ import annotations

import json
import secrets
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import timedelta

import httpx2
import pytest
from clickhouse_driver.block import RowOrientedBlock
from clickhouse_driver.errors import ServerException

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.sql.request import Request
from clickhouse_byoc.cli.sql.session import send_replicating
from clickhouse_byoc.controller.clickhouse.client_moves import close_connections, running_writes
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.operations.sql.target import Target
from clickhouse_byoc.sql import sources
from clickhouse_byoc.warehouses.server.user_statements import OWN_ROWS_ONLY
from tests.clickhouse.ingress import running_ingress
from tests.clickhouse.processes import DEFAULT_PASSWORD, OPERATOR_PASSWORD, QueryError
from tests.clickhouse.product_warehouse import SERVICES, product_warehouse
from tests.ingress.fake_replica import own_frame
from tests.sql.inserts import COPIES, OWN_ROWS
from tests.waiting import wait_for
from tests.warehouses.samples import LAKE

ERRORS = (QueryError, ServerException, CliError)
PROTOCOLS = ("https", "native")
SLOW_COPY = (
    "CREATE OR REPLACE TABLE t ORDER BY id AS SELECT number AS id FROM numbers(3000)"
    " WHERE NOT sleepEachRow(0.1) SETTINGS max_block_size = 1"
)
WAITING = "%waits for replication%"


@pytest.fixture(scope="module")
def servers(engine, network, tmp_path_factory):
    folder, services = tmp_path_factory.mktemp("guards"), {rid: SERVICES[rid] for rid in "ac"}
    closed = replace(LAKE, system_tables_granted=True)
    with product_warehouse(engine, network, folder, services, warehouse=closed) as made:
        yield made


class Lab:
    """A new database with the table `t`, which has one row, and the empty table `s`."""

    def __init__(self, ingress, threads):
        self.ingress, self.threads, self.db = ingress, threads, "d" + secrets.token_hex(4)
        ingress.connect()(f"CREATE DATABASE {self.db}")
        self.sql = self.connect("https")
        self.sql("CREATE TABLE s (id UInt64) ENGINE = MergeTree ORDER BY id")
        self.sql("CREATE TABLE t (id UInt64, format String) ENGINE = Log AS SELECT 1, 'x'")

    def on(self, rid, text):
        return self.ingress.servers[rid].query(text, database=self.db)

    def connect(self, way, user="default"):
        if way == "native":
            return self.ingress.native(user=user, database=self.db).execute
        if way == "https":
            sql = self.ingress.connect(user=user)
            return lambda text, **more: sql(text, database=self.db, **more)
        base = f"http://{self.ingress.servers['a'].address}:8123/"
        target = Target(base=base, user=user, password=DEFAULT_PASSWORD)
        http = self.ingress.open.enter_context(httpx2.Client(trust_env=False, timeout=60))
        return lambda text: send_replicating(
            http, target, Request(statement=text.encode(), parameters={"database": self.db})
        )

    def add_user(self, grants, clause=""):
        name = "u" + secrets.token_hex(4)
        self.sql(f"CREATE USER {name} IDENTIFIED BY '{DEFAULT_PASSWORD}' {clause}")
        self.sql(f"GRANT {grants} TO {name}")
        return name

    def state(self):
        tables = f"SELECT create_table_query FROM system.tables WHERE database = '{self.db}'"
        mutations = f"SELECT command FROM system.mutations WHERE database = '{self.db}'"
        return [
            self.on(rid, each) for rid in "ac" for each in (tables, mutations, "FROM t SELECT *")
        ]

    def hold_back_row(self, number=7):
        self.on("a", "SYSTEM STOP FETCHES s")
        self.on("c", f"INSERT INTO s VALUES ({number})")

    def count_running(self, pattern):
        others = f"query LIKE '{pattern}' AND query_id != queryID()"
        return int(self.on("a", f"SELECT count() FROM system.processes WHERE {others}"))

    def await_running(self, pattern):
        wait_for(lambda: self.count_running(pattern), within_s=30, what=pattern)

    def finish_after(self, sql, text, rid="a", release="SYSTEM START FETCHES s", seconds=2.5):
        """The statement must still be waiting when `release` is sent."""
        running = self.threads.submit(sql, text)
        time.sleep(seconds)
        was_waiting = not running.done()
        self.on(rid, release)
        running.result()
        assert was_waiting, text


@pytest.fixture
def lab(servers, tmp_path):
    with ThreadPoolExecutor() as threads, running_ingress(tmp_path, servers) as ingress:
        yield Lab(ingress, threads)


def test_a_native_statement_acts_in_the_database_of_its_connection(lab):
    db, user = lab.db, lab.add_user("SELECT, DROP ON *.*", f"DEFAULT DATABASE {lab.db}")
    for place in ("default", db):
        lab.sql(f"CREATE TABLE {place}.{db} (id UInt8) ORDER BY id")
    sql = lab.ingress.native(user=user).execute
    sql("SET max_threads = 2")
    lab.sql(f"ALTER USER {user} DEFAULT DATABASE default")
    sql(f"DROP TABLE {db}")
    assert lab.sql(f"EXISTS {db}") == "0"
    sql(f"USE {db}")
    sql(f"DROP DATABASE {db}")
    sql(f"DROP TABLE IF EXISTS {db}")
    assert lab.ingress.connect()(f"EXISTS default.{db}") == "1"


def test_a_user_drops_its_default_database(lab):
    user = lab.add_user("ALL ON *", f"DEFAULT DATABASE {lab.db}")
    lab.ingress.connect(user=user)(f"DROP DATABASE {lab.db}")
    assert lab.ingress.servers["c"].query(f"EXISTS DATABASE {lab.db}") == "0"


def test_users_and_grants_are_on_the_other_replica_when_their_statement_returns(lab):
    name = lab.db
    for kind, rest, table in (
        ("USER", "IDENTIFIED BY 'x'", "users"),
        ("ROLE", "", "roles"),
        ("ROW POLICY", "ON t USING 1", "row_policies"),
        ("SETTINGS PROFILE", "", "settings_profiles"),
        ("QUOTA", "", "quotas"),
        ("FUNCTION", "AS x -> x", "functions"),
        ("NAMED COLLECTION", "AS a = 1", "named_collections"),
    ):
        count = f"SELECT count() FROM system.{table} WHERE startsWith(name, '{name}')"
        lab.sql(f"CREATE {kind} {name} {rest}")
        assert lab.on("c", count) == "1", kind
        lab.sql(f"DROP {kind} {name}" + " ON t" * (kind == "ROW POLICY"))
        assert lab.on("c", count) == "0", kind
    user = lab.add_user("SELECT, INSERT ON t")
    lab.sql(f"REVOKE INSERT ON t FROM {user}")
    assert lab.on("c", f"SHOW GRANTS FOR {user}") == f"GRANT SELECT ON {name}.t TO {user}"


@pytest.mark.parametrize("query", ["SELECT {}()", "SELECT id FROM d"])
def test_a_copy_waits_for_a_table_that_a_function_or_a_dictionary_reads(lab, query):
    source = f"QUERY 'SELECT id FROM {lab.db}.s WHERE 1' PASSWORD '{DEFAULT_PASSWORD}'"
    lab.sql(
        f"CREATE DICTIONARY d (id UInt64) PRIMARY KEY id SOURCE(CLICKHOUSE({source}))"
        " LAYOUT(DIRECT)"
    )
    lab.sql(f"CREATE FUNCTION {lab.db} AS () -> (SELECT max(id) FROM s)")
    sql = lab.connect("https", lab.add_user("ALL ON *"))
    lab.hold_back_row()
    lab.finish_after(sql, "INSERT INTO t (id) " + query.format(lab.db))
    assert lab.sql("SELECT max(id) FROM t") == "7"


def test_a_session_outlasts_the_wait_of_its_statement(lab):
    role, user = lab.db, lab.add_user("SHOW ON *", "DEFAULT ROLE NONE")
    for each in (f"CREATE ROLE {role}", f"GRANT ALL ON * TO {role}", f"GRANT {role} TO {user}"):
        lab.sql(each)
    connection = lab.ingress.connect(user=user)

    def sql(text):
        return connection(text, session_id="short", session_timeout=2)

    lab.hold_back_row(1)
    for each in (f"USE {lab.db}", f"SET ROLE {role}", "SET offset = 1, max_rows_to_read = 2"):
        sql(each)
    sql("CREATE TABLE unaffected (n Int8) ENGINE = Log")
    sql("SET offset = 0, max_rows_to_read = 0")
    lab.finish_after(sql, "DELETE FROM t WHERE id IN (SELECT id FROM s)", seconds=6)
    assert [lab.on(rid, "SELECT count() FROM t") for rid in "ac"] == ["0", "0"]


@pytest.mark.parametrize("way", [*PROTOCOLS, "command"])
def test_a_refused_statement_changes_nothing(lab, way):
    db, small = lab.db, "SETTINGS max_table_size_to_drop = 1"
    narrow = lab.add_user("SELECT, ALTER DELETE, DROP TABLE, TRUNCATE ON t, CREATE, INSERT ON u")
    owner = lab.add_user("DROP DATABASE, SHOW ON *, DROP TABLE, TRUNCATE ON t")
    before = lab.state()
    for user, text, code in (
        ("default", "ALTER TABLE t DROP COLUMN format, UPDATE id = 2 WHER 1", 62),
        ("default", "ALTER TABLE t DROP COLUMN format, COMMENT COLUMN format 'x'", 10),
        ("default", "ALTER TABLE t DROP COLUMN format, MODIFY SETTING absent = 1", 115),
        ("default", "RENAME TABLE t TO u, s TOO v", 62),
        ("default", f"CREATE OR REPLACE TABLE t ORDER BY n AS SELECT 2 AS n {small}", 359),
        ("default", f"DROP DATABASE {db} {small}", 359),
        ("default", f"TRUNCATE DATABASE {db} {small}", 359),
        (narrow, "ALTER TABLE t DELETE WHERE id = 1, DROP COLUMN format", 497),
        (narrow, "RENAME TABLE t TO u, s TO v", 497),
        (narrow, "CREATE TABLE IF NOT EXISTS t ORDER BY n AS SELECT 1 AS n", 497),
        (narrow, "CREATE TABLE u ORDER BY n AS SELECT throwIf(id) AS n FROM t", 395),
        *(
            (each, f"{verb} {db}", 497)
            for each in (narrow, owner)
            for verb in ("TRUNCATE DATABASE", "TRUNCATE ALL TABLES FROM", "DROP DATABASE")
        ),
    ):
        with pytest.raises(ERRORS, match=f"Code: {code}"):
            lab.connect(way, user)(text)
        assert lab.state() == before, text


@pytest.mark.parametrize(
    ("dependent", "settings"),
    [
        (
            "DICTIONARY default.{0} (id UInt64, format String) PRIMARY KEY id LAYOUT(FLAT())"
            " LIFETIME(0) SOURCE(CLICKHOUSE(DB '{0}' TABLE 't'))",
            {},
        ),
        ("VIEW default.{0} AS SELECT * FROM {0}.t", {"check_referential_table_dependencies": 1}),
    ],
)
def test_a_database_that_another_needs_stays_whole(lab, dependent, settings):
    lab.sql("CREATE " + dependent.format(lab.db))
    before = lab.state()
    for verb in ("DROP", "TRUNCATE", "DETACH"):
        with pytest.raises(QueryError, match=f"Code: 630.*default.{lab.db}"):
            lab.sql(f"{verb} DATABASE {lab.db}", **settings)
    assert lab.state() == before
    lab.sql("CREATE TABLE later ORDER BY id AS SELECT id FROM t")
    lab.sql(f"DROP {dependent.split()[0]} default.{lab.db}")
    lab.sql(f"DROP DATABASE {lab.db}", **settings)


@pytest.mark.parametrize("how", ["cancel", "disconnect", "kill"])
@pytest.mark.parametrize("waits", [False, True])
def test_a_cancelled_statement_replaces_nothing(lab, how, waits):
    client = lab.ingress.native(user=lab.add_user("ALL ON *"), database=lab.db)
    before, running = lab.state(), WAITING if waits else "INSERT%"
    if waits:
        lab.hold_back_row()
    client.execute("SELECT 1")
    client.connection.send_query(
        SLOW_COPY.replace("number AS id FROM numbers(3000)", "id FROM s") if waits else SLOW_COPY,
        lab.db,
    )
    client.connection.send_external_tables(None)
    lab.await_running(running)
    if how == "kill":
        kill = f"KILL QUERY WHERE query_id = '{lab.db}'"
        wait_for(lambda: lab.sql(kill), within_s=30, what="the statement is found")
        with pytest.raises(ServerException, match="Code: 394"):
            client.receive_result()
    else:
        getattr(client, how)()
    wait_for(lambda: not lab.count_running(running), within_s=30, what="its end")
    lab.on("a", "SYSTEM START FETCHES")
    wait_for(lambda: lab.state() == before, within_s=30, what="the cleanup")
    assert client.execute("SELECT id FROM t") == [(1,)]


@pytest.mark.parametrize("way", PROTOCOLS)
def test_a_user_with_few_grants_can_do_what_one_server_allows(lab, way):
    grants = "CREATE TABLE, INSERT, SELECT, ALTER DELETE, ALTER UPDATE, ALTER ADD COLUMN ON *"
    sql = lab.connect(way, lab.add_user(f"{grants}, SELECT(cluster) ON system.clusters"))
    assert not sql("CREATE TABLE c ORDER BY id AS SELECT * FROM t")
    sql("ALTER TABLE c ADD COLUMN n Int8, UPDATE n = 5 WHERE 1 SETTINGS mutations_sync = 1")
    assert sql("SELECT cluster FROM system.clusters")
    ids = ",".join(map(str, range(10**6, 10**6 + 11_000)))
    sql(f"DELETE FROM t WHERE id NOT IN ({ids}) AND id IN (SELECT id FROM c)")
    assert lab.on("c", "SELECT n, (SELECT count() FROM t) FROM c") == "5\t0"
    assert lab.on("c", "SHOW TABLES").split() == ["c", "s", "t"]


@pytest.mark.parametrize("way", [*PROTOCOLS, "command"])
@pytest.mark.parametrize("grants", ["ALL ON *", "SELECT, INSERT, CREATE TABLE ON *"])
def test_a_copy_has_the_rows_that_another_replica_has_taken(lab, way, grants):
    sql = lab.connect(way, lab.add_user(grants))
    lab.sql("CREATE VIEW v AS SELECT * FROM s")
    for text in ("CREATE TABLE c ENGINE = Log AS SELECT * FROM v", "INSERT INTO c SELECT * FROM v"):
        lab.hold_back_row()
        lab.finish_after(sql, text)
    assert lab.on("a", "SELECT count() FROM c") == "3"


def test_a_copy_waits_for_a_table_that_only_the_definer_of_a_view_can_see(lab):
    lab.sql("CREATE VIEW v SQL SECURITY DEFINER AS SELECT * FROM s")
    sql = lab.connect("https", lab.add_user("SELECT ON v, INSERT ON t"))
    lab.hold_back_row()
    lab.finish_after(sql, "INSERT INTO t (id) SELECT id FROM v")
    assert lab.sql("SELECT max(id) FROM t") == "7"


def test_every_form_of_a_copy_is_refused_on_a_replica_that_stays_behind(lab, monkeypatch):
    monkeypatch.setattr(sources, "SYNC_TIMEOUT_S", 1)
    lab.hold_back_row()
    lab.ingress.proxy.updater.proxy.ask("clear counters all")
    for text in OWN_ROWS:
        lab.sql(text)
    stats = lab.ingress.proxy.updater.proxy.ask("show stat http-translator 2 -1 typed")
    assert ".stot.1:MCP:u64:0" in stats

    def in_two_packets():
        yield b"INSERT INTO t (id) "
        time.sleep(0.3)
        yield b"SELECT id FROM s"

    for body, more in (
        *((each, {}) for each in COPIES),
        (in_two_packets(), {}),
        ("SELECT id FROM s", {"query": "INSERT INTO t (id)"}),
        ("INSERT INTO t (id) SELECT id FROM {n:Identifier}", {"param_n": "s"}),
        (own_frame(COPIES[0].encode()), {"decompress": 1}),
    ):
        assert "was not started" in lab.ingress.connect().post(body, database=lab.db, **more).text
    lab.on("a", "SYSTEM START FETCHES s")
    monkeypatch.undo()
    for text in COPIES:
        lab.sql(text)
    lab.sql(COPIES[-1] + "\n1" * 5_000_000)
    assert int(lab.sql("SELECT countIf(id = 7) FROM t")) == len(COPIES) + 5_000_001


@pytest.mark.parametrize("grants", ["ALL ON *", "ALTER, TRUNCATE, OPTIMIZE, SELECT ON *"])
def test_a_synchronous_statement_has_taken_effect_on_the_other_replica(lab, grants):
    sql = lab.connect("https", lab.add_user(grants))
    lab.sql(
        "CREATE TABLE r (id Int8, n Int8) ENGINE = ReplacingMergeTree PARTITION BY id % 2"
        " ORDER BY id SETTINGS enable_block_number_column = 1, enable_block_offset_column = 1"
    )
    lab.sql("INSERT INTO r VALUES (1, 1), (1, 1), (2, 1), (3, 1)", optimize_on_insert=0)
    lab.on("c", "SYSTEM SYNC REPLICA r")
    for text, total in (
        ("OPTIMIZE TABLE r FINAL", "3"),
        ("DELETE FROM r WHERE id = 3", "2"),
        ("ALTER TABLE r UPDATE n = 5 WHERE 1 SETTINGS mutations_sync = 1", "10"),
        ("ALTER TABLE r DROP PARTITION 0", "5"),
        ("UPDATE r SET n = 6 WHERE 1", "6"),
        ("TRUNCATE r", "0"),
    ):
        lab.on("c", "SYSTEM STOP REPLICATION QUEUES r")
        lab.finish_after(sql, text, "c", "SYSTEM START REPLICATION QUEUES r", seconds=1.5)
        assert lab.on("c", "SELECT sum(n) FROM r") == total, text


def test_a_replica_that_stays_behind_is_reported_unless_it_stops_serving(lab, monkeypatch):
    lab.on("c", "SYSTEM STOP REPLICATION QUEUES t")
    deleting = lab.threads.submit(lab.sql, "DELETE FROM t WHERE id = 1")
    lab.await_running(WAITING)
    lab.ingress.show(c={"serving": False})
    deleting.result()
    lab.ingress.show()
    monkeypatch.setattr(sources, "SYNC_TIMEOUT_S", 1)
    with pytest.raises(QueryError, match=r"Code: 341.*do not repeat it.*lake-writer-c"):
        lab.sql("TRUNCATE t")


def test_native_statements_keep_what_only_their_connection_has(lab):
    sql = lab.connect("native")
    sql("CREATE TEMPORARY TABLE held AS SELECT 5 AS n")
    sql("CREATE TABLE c ENGINE = Log AS SELECT n AS held FROM held", settings={"unknown": 1})
    sql("INSERT INTO c SELECT n * 2 FROM input('n UInt8') FORMAT Native", [(7,)])
    given = [{"name": "given", "structure": [("n", "UInt8")], "data": [(1,)]}]
    sql("INSERT INTO c SELECT n FROM given", external_tables=given)
    old = lab.ingress.native(database=lab.db, client_revision=54213).execute
    old(f"CREATE TABLE every AS c ENGINE = Distributed(default, {lab.db}, c)")
    assert sql("SELECT sum(held) FROM every") == [(20,)]
    assert sql("SELECT count() FROM clusterAllReplicas('other', system.one)") == [(1,)]
    [frozen] = sql("ALTER TABLE t FREEZE SETTINGS alter_partition_verbose_result = 1")
    assert "all_0_0_0" in frozen
    assert sql("SELECT system.replicas.total_replicas FROM system.replicas LIMIT 1") == [(2,)]


@pytest.mark.parametrize(
    ("earlier", "text", "rows"),
    [
        ("SET join_use_nulls = 1", "INSERT INTO t (id)", "[1,8]"),
        ("SET join_use_nulls = 1", "REPLACE TABLE t ORDER BY id AS", "[8]"),
        ("CREATE TEMPORARY TABLE t (id UInt64)", "INSERT INTO t (id)", "[1]"),
    ],
)
def test_a_statement_outlasts_a_move_of_clients_only_in_the_same_context(lab, earlier, text, rows):
    sql, peer = (
        lab.ingress.native().execute,
        Peer(rid="a", service="main", address=lab.ingress.servers["a"].address),
    )
    controller = (HttpSql(), Login(user="byoc_operator", password=OPERATOR_PASSWORD), peer)
    sql(f"USE {lab.db}")
    sql(earlier)
    lab.hold_back_row()
    running = lab.threads.submit(sql, f"{text} SELECT id + getSetting('join_use_nulls') id FROM s")
    wait_for(
        lambda: timedelta(minutes=1) in running_writes(*controller), within_s=30, what="a wait"
    )
    close_connections(*controller)
    lab.on("a", "SYSTEM START FETCHES s")
    assert bool(running.exception()) == (rows == "[1]")
    assert lab.sql("SELECT arraySort(groupArray(id)) FROM t") == rows
    assert sql("SELECT getSetting('join_use_nulls')") == [(False,)]  # on a new connection


@pytest.mark.parametrize("way", [*PROTOCOLS, "command"])
def test_the_profile_of_a_user_binds_only_its_own_statement(lab, way):
    grants, copy = "SELECT, INSERT, CREATE, DROP ON *", "INSERT INTO s SELECT id FROM t"
    limits = "SETTINGS max_result_rows = 1 CONST, log_queries = 1 CONST"
    sql = lab.connect(way, lab.add_user(grants, limits))
    sql(copy)
    sql("CREATE TABLE c ENGINE = Log AS SELECT * FROM s")
    assert lab.sql("SELECT * FROM c") == "1"
    with pytest.raises(ERRORS, match="position 17 "):
        sql("DROP DATABASE d SYNK")
    reader = lab.ingress.native(user=lab.add_user("ALL ON *", "SETTINGS readonly = 1"))
    with pytest.raises(ServerException, match="Code: 164"):
        reader.execute(f"INSERT INTO {lab.db}.s SELECT id FROM {lab.db}.t")


def test_no_step_runs_in_the_background(lab):
    before, setting = lab.state(), {"run_query_in_background": 1}
    text = "REPLACE TABLE t ORDER BY id AS SELECT throwIf(number = 0) AS id FROM numbers(1)"
    for way, options in (("https", setting), ("native", {"settings": setting})):
        with pytest.raises(ERRORS, match="Code: 395"):
            lab.connect(way)(text, **options)
    assert lab.state() == before


def test_a_table_is_created_from_an_external_table(lab):
    lab.hold_back_row()
    sql, text = lab.ingress.connect(), "CREATE TABLE c ENGINE = Log AS SELECT id + n FROM s, given"
    form = httpx2.Request("POST", "/", files={"given": b"1"})
    headers, more = {"Content-Type": form.headers["Content-Type"]}, {"given_structure": "n UInt8"}
    lab.finish_after(
        lambda query: sql.post(form.read(), headers, query=query, database=lab.db, **more), text
    )
    assert lab.sql("SELECT * FROM c") == "8"


def test_the_statement_after_a_cancelled_insert_is_translated(lab):
    client = lab.ingress.native(database=lab.db)
    client.execute("SELECT 1")
    client.connection.send_query("INSERT INTO s SETTINGS async_insert = 0 VALUES")
    client.connection.send_external_tables(None)
    client.receive_sample_block()
    client.connection.send_data(RowOrientedBlock([("id", "UInt64")], [(1,)]))
    client.cancel()
    client.execute("CREATE TABLE c (id UInt8) ENGINE = Log")
    assert "Replicated" in lab.on("c", "SHOW CREATE c")


def test_a_table_from_a_query_reports_its_rows(lab):
    text = b"CREATE TABLE c ENGINE = Log AS SELECT * FROM numbers(9)"
    answer = lab.ingress.connect().post(own_frame(text), database=lab.db, decompress=1)
    assert json.loads(answer.headers["X-ClickHouse-Summary"])["written_rows"] == "9"


@pytest.mark.parametrize("way", PROTOCOLS)
def test_another_replica_drops_the_draft_of_one_that_is_killed(lab, servers, way):
    copying = lab.threads.submit(lab.connect(way), SLOW_COPY)
    lab.await_running("INSERT%")
    servers["a"].kill()
    try:
        with pytest.raises(ERRORS, match="Code: 210"):
            copying.result()
        assert lab.on("c", "SHOW TABLES").split() == ["s", "t"]
    finally:
        servers["a"].start()
        read_only = "SELECT sum(is_readonly) FROM system.replicas"
        wait_for(lambda: lab.on("a", read_only) == "0", within_s=90, what="a is back")


@pytest.mark.parametrize("way", PROTOCOLS)
def test_an_attach_without_rows_fails_for_a_user_who_cannot_see_detached_data(lab, way):
    user = f"loader_{lab.db}"
    lab.sql("CREATE TABLE months (m UInt8) ENGINE = MergeTree PARTITION BY m ORDER BY m")
    lab.sql("INSERT INTO months VALUES (1), (2)")
    for month in (1, 2):
        lab.sql(f"ALTER TABLE months DETACH PARTITION {month}")
    lab.on("a", "ALTER TABLE months DROP DETACHED PARTITION 1 SETTINGS allow_drop_detached = 1")
    lab.sql(f"CREATE USER {user} IDENTIFIED BY '{DEFAULT_PASSWORD}'")
    lab.sql(f"GRANT INSERT, ALTER ON {lab.db}.months TO {user}")
    loader = lab.connect(way, user)
    with pytest.raises(ERRORS, match=r"grant SELECT ON system\.detached_parts"):
        loader("ALTER TABLE months ATTACH PARTITION 1")
    loader("ALTER TABLE months ATTACH PARTITION 2")
    assert lab.on("a", "SELECT sum(m) FROM months") == "2"


@pytest.mark.parametrize("way", PROTOCOLS)
def test_a_user_who_may_not_mutate_with_subqueries_is_told_so(lab, way):
    lab.sql(f"CREATE TABLE {lab.db}.kept (id UInt8) ORDER BY id")
    user = lab.add_user(f"SELECT, ALTER DELETE ON {lab.db}.*", f"SETTINGS {OWN_ROWS_ONLY}")
    with pytest.raises(ERRORS, match="A subquery or a dictionary in a mutation"):
        lab.connect(way, user)("DELETE FROM kept WHERE id IN (SELECT max(id) FROM kept)")
