"""`byoc warehouse import` between servers of the engine. The source's user can only read."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial

import httpx2
import pytest

from clickhouse_byoc.contract.destinations import Address, DestinationError
from clickhouse_byoc.errors import InvalidRequestError, OperationError
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.operations.importing.access import password_clauses
from clickhouse_byoc.operations.importing.comparing import Verdict
from clickhouse_byoc.operations.importing.run import Result
from clickhouse_byoc.operations.importing.survey import Scope
from tests.clickhouse.imports import PASSWORD, USER, Hook, Site, ignore, import_site
from tests.clickhouse.processes import DEFAULT_PASSWORD, QueryError, Server
from tests.waiting import wait_for

EVENTS = "CREATE TABLE t (p UInt8, n UInt64) PARTITION BY p ORDER BY n"
COPY = "INSERT INTO `byoc_import`.`staging_"
PINNED = "s3_allow_server_credentials_in_user_queries"
REPLACE = " PARTITION ID "


@pytest.fixture(scope="module")
def site(engine: Engine, network: str, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    with import_site(engine, network, tmp_path_factory.mktemp("import")) as made:
        yield made


class Killed(BaseException):
    """The command ends, and sends nothing more."""


def kill() -> None:
    raise Killed


def once(text: str, act: Callable[[], object], skip: int = 0) -> Hook:
    seen: list[str] = []

    def hook(statement: str) -> None:
        if text in statement:
            seen.append(statement)
            if len(seen) == skip + 1:
                act()

    return hook


def run_until_killed(site: Site, database: str, text: str, *, skip: int = 0, **more: int) -> None:
    """The server has run the statement, but the command never learns that."""
    killed: list[bool] = []

    def before(statement: str) -> None:
        if killed:
            raise Killed

    with pytest.raises(Killed):
        after = once(text, lambda: killed.append(True), skip)
        site.run(database, before=before, after=after, **more)


def verdicts(result: Result) -> dict[str, Verdict]:
    assert result.failures == []
    return {
        f"{table.name.partition('.')[2]}/{each.partition}": each.verdict
        for table in result.tables
        for each in table.partitions
        if each.verdict is not Verdict.EQUAL
    }


def assert_same(site: Site, query: str) -> None:
    assert site.query(query) == site.source.query(query) != ""


def work_tables(site: Site) -> list[str]:
    return site.query("SHOW TABLES FROM byoc_import NOT LIKE 'records'").split()


def test_every_kind_of_table_arrives_and_no_view_fires(site: Site) -> None:
    site.source.query("CREATE FUNCTION doubled AS x -> 2 * x")
    site.fill(
        "shop",
        "CREATE TABLE `odd ``name` (id UInt64, day Date, at DateTime64(3), price Decimal(9, 2),"
        " note Nullable(String), tags Map(String, Array(UUID)), doc JSON, any Dynamic,"
        " n Nested(a UInt8, b String), drawn UInt32 MATERIALIZED rand(), twice ALIAS doubled(id),"
        " raw String EPHEMERAL, INDEX by_note note TYPE bloom_filter,"
        " PROJECTION by_day (SELECT day, count() GROUP BY day))"
        " PARTITION BY toYYYYMM(day) ORDER BY id SETTINGS storage_policy = 'default',"
        " lightweight_mutation_projection_mode = 'drop'",
        "CREATE TABLE sums (day Date, total UInt64, share Float64)"
        " ENGINE = SummingMergeTree ORDER BY day",
        "CREATE MATERIALIZED VIEW adding TO sums"
        " AS SELECT day, id AS total, id / 7 AS share FROM `odd ``name`",
        "CREATE MATERIALIZED VIEW states ENGINE = AggregatingMergeTree ORDER BY day AS SELECT day,"
        " uniqState(id) AS ids, quantileState(id) AS middle FROM `odd ``name` GROUP BY day",
        "CREATE VIEW z_totals AS SELECT sum(total) AS total FROM sums",
        "CREATE VIEW a_totals AS SELECT * FROM z_totals",
        "CREATE TABLE names (id UInt64, name String) ENGINE = TinyLog",
        "INSERT INTO names VALUES (1, 'one'), (1, 'one')",
        "CREATE TABLE copied (n UInt8) ENGINE = ReplicatedReplacingMergeTree('/old/{shard}', 'r')"
        " ORDER BY n",
        "INSERT INTO copied VALUES (1)",
        "CREATE TABLE expiring (at DateTime, n UInt8 TTL at + INTERVAL 1 DAY) ORDER BY at"
        " TTL at + INTERVAL 1 HOUR TO VOLUME 'default', at + INTERVAL 1 YEAR",
        "SYSTEM STOP MERGES expiring",
        "INSERT INTO expiring SELECT now() - INTERVAL number * 50 DAY, 1 FROM numbers(10)",
        *[
            "INSERT INTO `odd ``name` (id, day, at, price, note, tags, doc, any, n.a, n.b) SELECT"
            " number, toDate('2024-01-01') + number % 90, now64(), number / 4, nullIf('x', 'x'),"
            " map('k', [generateUUIDv4()]), concat('{\"k', toString(number % 20), '\": 1}'),"
            " number, [1], ['b'] FROM numbers(3000)"
        ]
        * 2,
        "DELETE FROM `odd ``name` WHERE id = 5",
    )
    result = site.run("shop")
    assert (verdicts(result), len(result.tables)) == ({}, 6)
    assert_same(site, "SELECT count(), sum(drawn), sum(twice), sum(price) FROM shop.`odd ``name`")
    assert_same(site, "SELECT * FROM shop.a_totals")
    assert_same(site, "SELECT uniqMerge(ids) FROM shop.states")
    assert_same(site, "SELECT * FROM shop.names")
    assert_same(site, "SELECT toTypeName(at) FROM shop.expiring LIMIT 1")
    site.query("OPTIMIZE TABLE shop.expiring FINAL")
    assert site.query("SELECT count() FROM shop.expiring") == "8"
    other = site.replicas[1]
    wait_for(lambda: other.query("SELECT count() FROM shop.names") == "2", within_s=20, what="rows")
    assert work_tables(site) == []

    with site.open(Scope(only=("shop",), users=False)) as job:
        assert verdicts(job.run(job.plan(), recheck=True)) == {}
    site.query("INSERT INTO shop.`odd ``name` (id, day) VALUES (1000000, '2030-01-01')")
    assert site.query("SELECT total FROM shop.sums WHERE day = '2030-01-01'") == "1000000"


@pytest.mark.parametrize("batch_bytes", [1 << 30, 1], ids=["at once", "in pieces"])
def test_the_last_row_of_a_key_still_wins(site: Site, batch_bytes: int) -> None:
    database = f"latest_{batch_bytes}"
    site.fill(
        database,
        "CREATE TABLE t (k UInt64, v UInt8) ENGINE = ReplacingMergeTree ORDER BY k",
        "CREATE TABLE c (k UInt8, sign Int8) ENGINE = CollapsingMergeTree(sign) ORDER BY k",
        "SYSTEM STOP MERGES t",
        *(f"INSERT INTO t SELECT number, {v} FROM numbers({300000 // v})" for v in (1, 2, 3, 4)),
        "INSERT INTO c VALUES (1, -1), (2, 1)",
    )
    assert verdicts(site.run(database, batch_bytes=batch_bytes)) == {}
    assert_same(site, f"SELECT v, count() FROM {database}.t FINAL GROUP BY v ORDER BY v")
    assert_same(site, f"SELECT * FROM {database}.c ORDER BY k")


def test_a_second_run_copies_only_what_changed(site: Site) -> None:
    site.fill(
        "daily",
        "CREATE TABLE t (p UInt8, n UInt64, v UInt8) PARTITION BY p ORDER BY n"
        " SETTINGS enable_block_number_column = 1, enable_block_offset_column = 1",
        *["INSERT INTO t (p, n) SELECT number % 5, number FROM numbers(100)"] * 2,
    )
    site.run("daily")
    site.fill(
        "daily",
        "OPTIMIZE TABLE t PARTITION 0 FINAL",
        "INSERT INTO t (p, n) VALUES (1, 1), (9, 9)",
        "UPDATE t SET v = 7 WHERE n = 2",
        "ALTER TABLE t DROP PARTITION 3",
    )
    with site.open(Scope(only=("daily",), users=False)) as job:
        plan = job.plan()
        assert sorted(plan.tables[0].wanted) == ["1", "2", "9"]
        assert verdicts(job.run(plan)) == {"t/3": Verdict.ONLY_HERE}
    assert_same(site, "SELECT count(), sum(v) FROM daily.t WHERE p != 3")
    assert site.query("SELECT count() FROM daily.t WHERE p = 3") == "40"

    site.query("ALTER TABLE daily.t DROP PARTITION 3")
    sent: list[str] = []
    assert verdicts(site.run("daily", before=sent.append)) == {}
    assert [each for each in sent if COPY in each or "cityHash64" in each] == []


@pytest.mark.parametrize("text", [COPY, "JSONCompactEachRow", REPLACE])
def test_a_killed_command_continues_without_duplicates(site: Site, text: str) -> None:
    """The source changes in between, so equal rows cannot show whose the warehouse's are."""
    database = f"killed_{len(text)}"
    site.fill(database, EVENTS, "INSERT INTO t SELECT number % 3, number FROM numbers(300)")
    run_until_killed(site, database, text, skip=int("JSON" in text))
    site.fill(database, "INSERT INTO t VALUES (0, 1000)")
    assert verdicts(site.run(database)) == {}
    assert_same(site, f"SELECT count(), sum(n) FROM {database}.t")
    assert work_tables(site) == []
    assert site.query("SELECT name FROM system.named_collections") == "warehouse"


def test_a_large_partition_continues_at_its_next_part(site: Site) -> None:
    rows = "INSERT INTO t SELECT 0, rand64() FROM numbers(10000)"
    site.fill("large", EVENTS, "SYSTEM STOP MERGES t", *[rows] * 3)
    run_until_killed(site, "large", "RENAME TABLE", skip=1, batch_bytes=10_000)

    sent: list[str] = []
    writing = once(REPLACE, lambda: site.fill("large", "INSERT INTO t VALUES (0, 1)"))
    result = site.run("large", before=sent.append, after=writing, batch_bytes=10_000)
    assert verdicts(result) == {"t/0": Verdict.BEHIND}
    assert len([each for each in sent if "_part = " in each]) == 1
    assert site.query("SELECT count() FROM large.t") == "30000"

    sent.clear()
    assert verdicts(site.run("large", before=sent.append, batch_bytes=10_000)) == {}
    assert [each for each in sent if "_part = " in each] == []
    assert site.query("SELECT count() FROM large.t") == "30001"
    assert work_tables(site) == []


def test_equal_parts_of_a_large_partition_all_arrive(site: Site) -> None:
    def stop_cleanup(statement: str) -> None:
        """The warehouse remembers every attached part, as it does for a while under load."""
        for replica in site.replicas if statement.startswith("CREATE TABLE `byoc_import`") else ():
            replica.query("SYSTEM STOP CLEANUP")

    same_rows = "INSERT INTO t SELECT 0, cityHash64(number) FROM numbers(10000)"
    site.fill("equal", EVENTS, "SYSTEM STOP MERGES t", *[same_rows] * 3)
    sent: list[str] = []
    result = site.run("equal", before=sent.append, after=stop_cleanup, batch_bytes=10_000)
    for replica in site.replicas:
        replica.query("SYSTEM START CLEANUP")
    assert verdicts(result) == {}
    assert site.query("SELECT count() FROM equal.t") == "30000"
    assert len([each for each in sent if "HAVING uniqExact(table)" in each]) == 1
    assert work_tables(site) == []


def test_a_merge_in_the_source_during_the_copy_doubles_no_row(site: Site) -> None:
    rows = "INSERT INTO t SELECT 0, rand64() FROM numbers(10000)"
    site.fill("merged", EVENTS, "SYSTEM STOP MERGES t", rows, rows)
    merge = ("SYSTEM START MERGES t", "OPTIMIZE TABLE t FINAL")
    merging = once("ATTACH PARTITION", lambda: site.fill("merged", *merge))
    assert verdicts(site.run("merged", after=merging, batch_bytes=10_000)) == {}
    assert site.query("SELECT count() FROM merged.t") == "20000"


def test_lost_answers_and_a_lost_replica_do_not_end_the_import(site: Site) -> None:
    site.fill("moved", EVENTS, "INSERT INTO t SELECT number % 3, number FROM numbers(300)")
    first, second = site.replicas

    def lose_answer() -> None:
        raise httpx2.ReadError("connection reset")

    def lose_replica() -> None:
        second.query("SYSTEM SYNC REPLICA moved.t")
        first.kill()

    hooks = [once(REPLACE, lose_answer), once(COPY, lose_replica, skip=1)]
    try:
        result = site.run("moved", after=lambda sent: [h(sent) for h in hooks], batch_bytes=1)
    finally:
        first.kill()
        first.start()
    assert verdicts(result) == {}
    assert second.query("SELECT count(), uniqExact(n) FROM moved.t") == "300\t300"
    site.query("SYSTEM SYNC DATABASE REPLICA byoc_import")


def test_rows_of_the_warehouse_are_never_replaced(site: Site) -> None:
    """Those from before the import, from a change after it, and from during a copy."""
    everywhere = "INSERT INTO t SELECT number % 4, number FROM numbers(40)"
    site.fill("mine", EVENTS, everywhere, "CREATE TABLE other (n UInt64) ORDER BY n")
    site.query("CREATE DATABASE mine ON CLUSTER 'all_groups.default' ENGINE = Replicated")
    for each in (EVENTS, "CREATE TABLE other (n UInt8) ORDER BY n", "INSERT INTO t VALUES (0, 99)"):
        site.query(each, database="mine")
    [failure] = site.run("mine").failures
    assert failure.text == "column n is UInt64 in the source and UInt8 in the warehouse"

    site.query("ALTER TABLE mine.t DELETE IN PARTITION 1 WHERE n = 1", mutations_sync=1)
    site.fill("mine", everywhere)
    writing = once(COPY, lambda: site.replicas[1].query("INSERT INTO mine.t VALUES (2, 99)"))
    result = site.run("mine.t", after=writing)
    assert verdicts(result) == dict.fromkeys(["t/0", "t/1", "t/2"], Verdict.OWN_ROWS)
    counts = site.query("SELECT count() FROM mine.t GROUP BY p ORDER BY p")
    assert counts.split() == ["1", "9", "11", "20"]


@pytest.mark.parametrize("killed", [False, True])
def test_a_write_just_before_a_replacement_is_reported(site: Site, killed: bool) -> None:
    database = f"racing_{killed}"
    site.fill(database, EVENTS, "INSERT INTO t VALUES (0, 1), (1, 1)")
    assert verdicts(site.run(database)) == {}
    site.fill(database, "INSERT INTO t VALUES (0, 2), (1, 2), (2, 2)")
    write = partial(site.replicas[1].query, f"INSERT INTO {database}.t VALUES (1, 99), (2, 99)")
    if killed:
        with pytest.raises(Killed):
            site.run(database, before=once(REPLACE, write), after=once(REPLACE, kill))
    [failure] = site.run(database, before=ignore if killed else once(REPLACE, write)).failures
    assert "written to partition 1 just before" in failure.text
    result = site.run(database)
    assert (result.failures, verdicts(result)) == ([], {"t/2": Verdict.OWN_ROWS})
    assert site.query(f"SELECT n FROM {database}.t WHERE p = 2 ORDER BY n").split() == ["2", "99"]

    site.query(f"ALTER TABLE {database}.t DROP PARTITION 2")
    assert verdicts(site.run(database)) == {}


def test_without_its_records_an_import_takes_over_only_equal_partitions(site: Site) -> None:
    site.fill("forgot", EVENTS, "INSERT INTO t VALUES (0, 1), (1, 1)")
    site.run("forgot")
    site.query("TRUNCATE TABLE byoc_import.records")
    site.fill("forgot", "INSERT INTO t VALUES (1, 2)")
    assert verdicts(site.run("forgot")) == {"t/1": Verdict.OWN_ROWS}
    site.fill("forgot", "INSERT INTO t VALUES (0, 2)")
    assert verdicts(site.run("forgot")) == {"t/1": Verdict.OWN_ROWS}
    assert site.query("SELECT count() FROM forgot.t WHERE p = 0") == "2"


def test_a_wrong_value_is_found_and_copied_again(site: Site) -> None:
    site.fill("wrong", EVENTS, "INSERT INTO t VALUES (0, 1), (1, 2)")
    staging: list[str] = []

    def damage(statement: str) -> None:
        if statement.startswith(COPY):
            staging.append(statement.split()[2])
            site.query(f"ALTER TABLE {staging[0]} DROP PARTITION 1")
            site.query(f"INSERT INTO {staging[0]} VALUES (1, 3)")

    assert verdicts(site.run("wrong", after=damage)) == {"t/1": Verdict.DIFFERENT}
    assert verdicts(site.run("wrong")) == {}


def test_shards_become_one_table(site: Site) -> None:
    shards = (site.source, site.second_shard)
    site.fill(
        "wide",
        EVENTS,
        "CREATE TABLE everything AS t ENGINE = Distributed(both, wide, t, rand())",
        "CREATE TABLE sums (k UInt8, n UInt64) ENGINE = SummingMergeTree ORDER BY k",
        "CREATE TABLE shared (n UInt8) ENGINE = ReplicatedMergeTree('/wide', '{replica}')"
        " ORDER BY n",
        "INSERT INTO t SELECT number % 2, number FROM numbers(10)",
        "INSERT INTO sums VALUES (1, 5)",
        shards=shards,
    )
    site.fill("wide", "INSERT INTO shared VALUES (1)")
    site.second_shard.query("SYSTEM SYNC REPLICA wide.shared")
    with pytest.raises(InvalidRequestError, match=r"wide\.t has 2 shards"):
        site.run("wide")
    with pytest.raises(InvalidRequestError, match="same server"):
        site.run("wide", site.source_at(site.source, site.source))
    assert verdicts(site.run("wide", site.source_at(*shards))) == {}
    counts = "(SELECT count() FROM everything), (SELECT sum(n) FROM sums), count() FROM shared"
    assert site.query(f"SELECT {counts}", database="wide") == "20\t10\t1"
    other_source = site.run("wide.sums", site.source_at(site.second_shard))
    assert verdicts(other_source) == {"sums/all": Verdict.OWN_ROWS}


def test_rows_keep_their_partitions_in_another_time_zone(site: Site) -> None:
    site.fill(
        "tokyo",
        "CREATE TABLE t (at DateTime, more Array(DateTime64(3)))"
        " PARTITION BY toDate(at) ORDER BY at",
        "CREATE TABLE u (at UInt32) PARTITION BY toDate(toDateTime(at)) ORDER BY at",
        "INSERT INTO t VALUES ('2024-01-02 01:00:00', ['2024-01-02 01:00:00'])",
        "INSERT INTO u SELECT at FROM t",
        "CREATE VIEW plain AS SELECT at FROM t",
        "CREATE VIEW days AS SELECT toDate(at) AS a, at::DateTime AS b, fromUnixTimestamp(at) AS c,"
        " toDate(toTimeZone(toDateTime(at), 'UTC')) AS d, toHour(now()) - toHour(now('UTC')) IN"
        " (9, -15) AS e FROM u",
        "CREATE VIEW unnamed AS SELECT toDate(at) FROM u",
        shards=[site.second_shard],
    )
    source = site.source_at(site.second_shard)
    with site.open(Scope(only=("tokyo",), users=False), source) as job:
        notes = job.plan().notes
    assert [each.subject for each in notes if "other results" in each.text] == ["tokyo.unnamed"]
    for _ in range(2):
        result = site.run("tokyo", source)
        assert (result.is_equal, list(result.failures)) == (True, [])
    for query in ("* FROM tokyo.t", "_partition_id FROM tokyo.u", "* FROM tokyo.plain, tokyo.days"):
        assert site.query(f"SELECT {query}") == site.second_shard.query(f"SELECT {query}")


def test_a_partition_whose_rows_were_all_deleted_goes(site: Site) -> None:
    table = "CREATE TABLE t (p UInt8, n UInt8) ENGINE = MergeTree PARTITION BY p ORDER BY n"
    site.fill("emptied", table, "INSERT INTO t VALUES (1, 10), (2, 20)")
    site.run("emptied")
    site.fill("emptied", "DELETE FROM t WHERE p = 1")
    for _ in range(2):
        assert site.run("emptied").is_equal
        assert site.query("SELECT * FROM emptied.t") == "2\t20"


def test_what_acts_on_its_own_waits_and_what_cannot_be_copied_is_named(site: Site) -> None:
    nowhere = f"{site.source.address}:9"
    site.fill(
        "acting",
        EVENTS,
        f"CREATE TABLE queue (p UInt8, n UInt64) ENGINE = Kafka('{nowhere}', 'a', 'g', 'CSV')",
        "CREATE MATERIALIZED VIEW reading TO t AS SELECT * FROM queue",
        "CREATE MATERIALIZED VIEW history REFRESH EVERY 1 YEAR SETTINGS all_replicas = 1 APPEND"
        " (n UInt8) ENGINE = MergeTree ORDER BY n EMPTY AS SELECT 1 AS n",
        "INSERT INTO history VALUES (7)",
        f"CREATE TABLE secret (n UInt8) ENGINE = MySQL('{nowhere}', 'd', 't', 'u', 'hidden-one')",
        "CREATE TABLE joined (n UInt8) ENGINE = Set",
        "CREATE TABLE cache (n UInt8) ENGINE = Memory",
        "CREATE DICTIONARY by_n (n UInt64, p UInt8) PRIMARY KEY n"
        " SOURCE(CLICKHOUSE(TABLE 't')) LAYOUT(FLAT()) LIFETIME(0)",
        "CREATE DICTIONARY by_name (n UInt64, p UInt8) PRIMARY KEY n"
        " SOURCE(CLICKHOUSE(NAME login TABLE 't')) LAYOUT(FLAT()) LIFETIME(0)",
        "INSERT INTO t VALUES (3, 4)",
    )
    site.query(f"CREATE NAMED COLLECTION login AS db = 'acting', password = '{DEFAULT_PASSWORD}'")
    try:
        with site.open(Scope(only=("acting",), users=False)) as job:
            plan = job.plan()
            assert verdicts(job.run(plan)) == {}
        named = {each.subject for each in plan.left_out}
        assert named == {"acting.secret", "acting.joined", "rows of acting.cache"}
        assert site.query("EXISTS acting.queue") == "0"
        assert site.query("SELECT * FROM acting.history") == "7"
        assert [each.subject for each in plan.notes] == ["acting.by_n"]
        assert site.query("SELECT dictGet('acting.by_name', 'p', 4)") == "3"

        result = site.run("acting", activate=True)
        assert (verdicts(result), result.activated) == ({}, True)
        assert site.query("EXISTS acting.queue") == "1"
        assert "inactive" not in site.query("SHOW CREATE acting.history")
    finally:
        site.source.query("DROP DATABASE acting")
        site.query("DROP TABLE IF EXISTS acting.queue")
        site.query("DROP DICTIONARY IF EXISTS acting.by_name")
        site.query("DROP NAMED COLLECTION login")


def has_revocation(replica: Server) -> bool:
    revoked = "SELECT count() FROM system.grants WHERE role_name = 'unused' AND is_partial_revoke"
    return replica.query(f"{revoked} AND database = 'guarded'") != "0"


def test_users_keep_their_rights_and_their_limits(site: Site) -> None:
    site.fill(
        "guarded",
        EVENTS,
        "CREATE TABLE logs_1 (n UInt8) ORDER BY n",
        "INSERT INTO t VALUES (1, 1), (2, 2)",
        "CREATE SETTINGS PROFILE base SETTINGS max_threads = 1 MIN 1 MAX 2",
        "CREATE SETTINGS PROFILE analysts SETTINGS INHERIT base, max_block_size = 9 CONST",
        "CREATE ROLE analyst SETTINGS PROFILE analysts",
        "CREATE ROLE unused",
        "GRANT SELECT ON guarded.* TO analyst",
        "REVOKE SELECT(p) ON guarded.t FROM analyst",
        "CREATE USER `ann lee` IDENTIFIED BY 'hers' HOST IP '127.0.0.0/8' DEFAULT DATABASE guarded",
        "CREATE USER bob IDENTIFIED WITH no_password GRANTEES NONE",
        "GRANT analyst, unused TO `ann lee` WITH ADMIN OPTION",
        "ALTER USER `ann lee` DEFAULT ROLE analyst",
        "GRANT INSERT ON guarded.logs* TO bob WITH GRANT OPTION",
        "GRANT TABLE ENGINE ON Memory TO bob",
        "GRANT ALL ON *.* TO unused",
        "REVOKE DROP ON guarded.* FROM unused",
        f"CREATE ROW POLICY few ON guarded.t USING n = 1 TO ALL EXCEPT {USER}",
        "CREATE QUOTA hourly KEYED BY user_name FOR INTERVAL 1 HOUR MAX queries = 500,"
        " execution_time = 900.5 TO analyst",
    )
    hashes = password_clauses(b"CREATE USER `ann lee` IDENTIFIED WITH sha256_password BY 'hers'")
    site.source.query(f"CREATE SETTINGS PROFILE odd SETTINGS {PINNED} = 1 TO bob")
    with site.open(Scope(only=("guarded",))) as job:
        assert [each.subject for each in job.run(job.plan()).failures] == ["profile odd", "grants"]
    assert site.query("SHOW GRANTS FOR `ann lee`, bob, analyst") == ""

    site.source.query("ALTER SETTINGS PROFILE odd SETTINGS max_threads = 3")
    with site.open(Scope(only=("guarded",))) as job:
        result = job.run(job.plan(), passwords=hashes)
    assert [each.subject for each in result.notes] == ["role unused"]
    for replica in site.replicas:
        wait_for(lambda r=replica: has_revocation(r), within_s=10, what=f"grants on {replica.rid}")
        assert "<Fatal>" not in replica.log()
    assert (verdicts(result), result.without_password) == ({}, ["bob", USER])
    for kind in (
        "GRANTS FOR `ann lee`, bob, analyst",
        "CREATE QUOTA hourly",
        "CREATE ROLE analyst",
    ):
        assert_same(site, f"SHOW {kind}")
    assert_same(site, "SHOW CREATE SETTINGS PROFILE base, analysts, odd")
    assert_same(site, "SHOW CREATE USER `ann lee`")
    assert site.query("SELECT n FROM t", user="ann lee", password="hers") == "1"
    with pytest.raises(QueryError, match=r"AUTHENTICATION_FAILED|REQUIRED_PASSWORD"):
        site.query("SELECT 1", user="bob", password="")

    site.query("REVOKE ALL ON *.* FROM bob")
    with site.open(Scope(only=("guarded",))) as job:
        assert job.plan().entities == []
    site.source.query(f"ALTER ROW POLICY few ON guarded.t TO {USER}")
    with pytest.raises(InvalidRequestError, match="hides rows"):
        site.run("guarded")


def test_a_source_that_cannot_be_read_is_explained(site: Site) -> None:
    with pytest.raises(InvalidRequestError, match="refuses user importer"):
        site.run("any", site.source_at(password="not the right one"))
    with pytest.raises(InvalidRequestError, match="No table of the source matches 'typo'"):
        site.run("typo")
    closed = replace(site.source_at(), addresses=(Address(site.source.address, 9),))
    with pytest.raises(DestinationError, match="byoc:destinations"):
        site.run("any", closed)
    plain = replace(site.source_at(), tls=True)
    with pytest.raises(OperationError, match=r"9000: SSL Exception: [^\n]{1,200}$"):
        site.run("any", plain)
    assert site.query("SELECT name FROM system.named_collections") == "warehouse"


def test_a_later_import_ends_an_earlier_one(site: Site) -> None:
    site.fill("twice", EVENTS, "INSERT INTO t VALUES (0, 1)")
    with pytest.raises(OperationError, match="taken over"):
        site.run("twice", before=once(COPY, lambda: site.run("twice")))
    assert site.query("SELECT count() FROM twice.t") == "1"


def test_the_source_is_only_read_and_its_password_is_in_no_log(site: Site) -> None:
    site.fill("quiet", EVENTS, "INSERT INTO t VALUES (0, 1)")
    assert verdicts(site.run("quiet")) == {}
    for server in (site.source, *site.replicas):
        server.query("SYSTEM FLUSH LOGS")
    kinds = f"SELECT DISTINCT query_kind FROM system.query_log WHERE user = '{USER}' ORDER BY 1"
    assert site.source.query(kinds).split() == ["Describe", "Select"]
    for replica in site.replicas:
        logged = replica.query("SELECT query, exception FROM system.query_log") + replica.log()
        assert PASSWORD[:9] not in logged
    assert "CREATE NAMED COLLECTION" in site.query("SELECT query FROM system.query_log")
