"""A Done backup can be restored, and one object fails alone, on genuine servers."""

import re
import shlex
from contextlib import contextmanager

import pytest

from clickhouse_byoc.contract.table_restore import Step
from clickhouse_byoc.warehouses.server.statements import create_database
from tests.clickhouse.processes import DEFAULT_PASSWORD
from tests.clickhouse.restores.pairs import (
    endpoint,  # noqa: F401 - a fixture
    files_in,
    pair,  # noqa: F401 - a fixture
    run,
    warehouses,  # noqa: F401 - a fixture
)
from tests.clickhouse.restores.table_requests import restore, tables
from tests.clickhouse.two_warehouses import BUCKET, TwoWarehouses, operator, s3_client
from tests.waiting import wait_for

# ruff: noqa: F811
SUM = "SELECT count(), sum(cityHash64(*)) FROM {}"
DEFINED = """
SELECT name, hex(replaceAll(create_table_query, database || '.', '')) FROM system.tables
WHERE database = '{}' AND NOT startsWith(name, '.') ORDER BY name"""
COPY_UUID = "0f0e9b9e-7c57-4d0f-8d1e-5a1f0c3a9c12"


def fill(pair: TwoWarehouses, *names: str) -> None:
    for name in names:
        run(
            pair.source[0],
            f"CREATE TABLE {name} (id UInt64, k UInt8) ORDER BY id",
            f"INSERT INTO {name} SELECT number, cityHash64('{name}') FROM numbers(10)",
        )


def restore_copy(pair: TwoWarehouses, **options):
    """Both replicas get the database first, which the controller does on a stack."""
    for server in pair.source:
        operator(server, create_database("copy", COPY_UUID, f"/copy/{id(pair)}"))
    return restore(pair, database="default", new_name="copy", **options)


def sums(server, database: str, *names: str) -> list[str]:
    return [server.query(SUM.format(f"{database}.{name}")) for name in names]


MADE_WITH_SETTINGS = {
    "low": ("(n LowCardinality(UInt16)) ORDER BY n", "allow_suspicious_low_cardinality_types"),
    "wide": ("(n FixedString(1000)) ORDER BY n", "allow_suspicious_fixed_string_types"),
    "unsorted": (
        "(n UInt8) ENGINE = ReplicatedSummingMergeTree ORDER BY ()",
        "allow_suspicious_primary_key",
    ),
    "codec": ("(n UInt8 CODEC(Delta)) ORDER BY n", "allow_suspicious_codecs"),
    "either": ("(n Variant(UInt8, Int64)) ORDER BY ()", "allow_suspicious_variant_types"),
    "optional": ("(n UInt8) ORDER BY ()", "data_type_default_nullable"),
    "zoned": (
        "(n String, at String DEFAULT toString(toTimeZone(toDateTime(0), if(n = '', n, 'UTC'))))"
        " ORDER BY n",
        "allow_nonconst_timezone_arguments",
    ),
}


def test_tables_that_need_a_setting_come_back_in_every_way(pair: TwoWarehouses) -> None:
    source = pair.source[0]
    for name, (definition, setting) in MADE_WITH_SETTINGS.items():
        source.query(f"CREATE TABLE {name} {definition}", **{setting: 1})
        source.query(f"INSERT INTO {name} (n) VALUES ('1')", **{setting: 1})
    run(
        source,
        "CREATE TABLE nothing (n UInt8) ENGINE = Null",
        "CREATE MATERIALIZED VIEW ignoring (n UInt8, INDEX i n TYPE minmax) ENGINE = Null"
        " AS SELECT n FROM nothing",
        "CREATE TABLE counted AS numbers(3)",
        "CREATE TABLE bytes (n Enum8('\\xff' = 1)) ORDER BY n",
        "CREATE TABLE altered (n UInt8) ORDER BY n",
        "ALTER TABLE altered MODIFY COLUMN n UInt8, ADD COLUMN m UInt8",
        "ALTER TABLE altered MODIFY COLUMN m String",  # a mutation of an empty table
    )
    assert pair.back_up("base")["phase"] == "Done", pair.backup("base")
    restored = pair.restore(backup="base")
    assert (restored["reason"], restored["inactive"]) == ("FiguresEqual", []), restored
    state = restore_copy(pair)
    assert (state.step, state.skipped) == (Step.DONE, ()), state
    original = source.query(DEFINED.format("default"))
    assert pair.target[1].query(DEFINED.format("default")) == original
    assert pair.source[1].query(DEFINED.format("copy")) == original


@contextmanager
def unpinned(server, setting: str):
    """Earlier releases let users change the setting."""
    file = server.config_file.with_name("users.xml")
    pinned = file.read_text()
    file.write_text(re.sub(f"<{setting}>.*?</{setting}>", "", pinned, flags=re.DOTALL))
    server.kill()  # a reload removes no constraint
    server.start()
    operator(server, "SYSTEM SYNC DATABASE REPLICA default")
    try:
        yield
    finally:
        file.write_text(pinned)
        operator(server, "SYSTEM RELOAD USERS")


def test_a_definition_that_cannot_be_created_is_named_and_fails_alone(pair: TwoWarehouses) -> None:
    source, target = pair.source[0], pair.target[0]
    fill(pair, "a", "m", "z")
    source.query("CREATE MATERIALIZED VIEW into_m TO m AS SELECT * FROM a")
    with unpinned(source, "enable_positional_arguments_for_projections"):
        source.query(
            "ALTER TABLE m ADD PROJECTION p (SELECT k, count() GROUP BY 1)",
            enable_positional_arguments_for_projections=1,
            alter_sync=0,
        )
    source.query("CREATE USER IF NOT EXISTS reader IDENTIFIED BY 'p'")
    made = pair.back_up("base")
    assert made["phase"] == "Incomplete"
    assert "default.m, whose definition cannot be created: Code: 215" in made["message"]

    restored = pair.restore(backup="base")
    assert (restored["phase"], restored["reason"]) == ("Done", "ObjectsMissing")
    [missing] = restored["differing"]
    assert "`byoc backup restore-table pond default.m --backup base --rows-only`" in missing
    assert sums(pair.target[1], "default", "a", "z") == sums(source, "default", "a", "z")
    readers = "SELECT count() FROM system.users WHERE name = 'reader'"
    wait_for(lambda: target.query(readers) == "1", within_s=20, what="the restored user")

    state = restore_copy(pair)
    assert (state.step, [each.name for each in state.missing]) == (Step.FAILED, ["m", "into_m"])
    assert tables(pair, "copy") == {"a", "z"}
    assert sums(pair.source[1], "copy", "a", "z") == sums(source, "default", "a", "z")
    words = shlex.split(re.search("`byoc (.*)`", state.missing[0].reason)[1])
    assert words[:3] + words[-3:] == [
        *("backup", "restore-table", "lake", "--backup", "base", "--rows-only")
    ]
    assert restore(pair, table=words[3], new_name=words[5], rows_only=True).step is Step.DONE
    assert source.query(SUM.format(words[5])) == source.query(SUM.format("m"))


def test_a_table_with_a_lost_file_fails_alone(pair: TwoWarehouses) -> None:
    others = ["a", "b", "c", "x", "y"]
    fill(pair, *others, "m")
    pair.source[0].query("INSERT INTO m VALUES (77, 7)")
    path = pair.back_up("base")["path"]
    lost = [key for key in files_in(pair, BUCKET) if f"{path}/data/default/m/all_1_1_0/" in key]
    for key in lost:
        s3_client(pair.s3_url).delete_object(Bucket=BUCKET, Key=key)
    expected = sums(pair.source[0], "default", *others)

    restored = pair.restore(backup="base")
    [missing] = restored["differing"]
    assert missing.startswith("default.m: its rows are missing"), restored
    assert sums(pair.target[1], "default", *others) == expected

    state = restore_copy(pair)
    assert (state.step, state.rows, state.missing[0].name) == (Step.FAILED, 50, "m"), state
    assert tables(pair, "copy") == set(others)
    assert sums(pair.source[1], "copy", *others) == expected
    assert "_byoc_" not in pair.source[0].query("SHOW ROW POLICIES")


def test_what_only_restore_accepts_counts_as_restorable(pair: TwoWarehouses) -> None:
    source = pair.source[0]
    run(
        source,
        "CREATE TABLE names (id UInt8, v String) ENGINE = Join(ANY, LEFT, id)",
        "CREATE TABLE t (id UInt8, v String DEFAULT joinGet('names', 'v', id)) ORDER BY id",
        "INSERT INTO t VALUES (1, 'one')",
        "DROP TABLE names SYNC SETTINGS check_table_dependencies = 0",
        "CREATE TABLE out (id UInt8, other UInt8) ORDER BY other",
        "CREATE MATERIALIZED VIEW stale TO out AS SELECT id FROM t",
        "ALTER TABLE out DROP COLUMN id",
    )
    assert pair.back_up("base")["phase"] == "Done", pair.backup("base")
    assert any("RESTORE TABLE" in statement for _, statement in pair.sql.sent)
    assert source.query("SELECT count() FROM system.replicas WHERE database != 'default'") == "0"
    assert source.query("SELECT total_replicas FROM system.replicas WHERE table = 't'") == "2"
    assert restore(pair, table="t", new_name="again").step is Step.DONE
    source.query("INSERT INTO again VALUES (2, 'two')")
    assert restore_copy(pair).step is Step.DONE
    assert "default." not in source.query("SHOW CREATE copy.stale")
    assert source.query("SELECT groupArray(v) FROM t") == "['one']"


def test_the_proof_reads_no_rows_and_calls_no_other_system(pair: TwoWarehouses, endpoint) -> None:
    source, (url, requests) = pair.source[0], endpoint
    run(
        source,
        f"CREATE DICTIONARY far (id UInt64, v String) PRIMARY KEY id"
        f" SOURCE(HTTP(URL '{url}' FORMAT 'CSV')) LAYOUT(DIRECT())",
        "CREATE TABLE t (id UInt64, v String DEFAULT dictGet(far, 'v', toUInt64(1))) ORDER BY id",
        f"CREATE TABLE hook (id UInt64) ENGINE = URL('{url}', 'CSV')",
        f"CREATE VIEW feed (id UInt64) AS SELECT id FROM url('{url}', 'CSV')",
        "CREATE MATERIALIZED VIEW kept ORDER BY id AS SELECT id FROM t",
        "CREATE TABLE buffered AS hook ENGINE = Buffer(default, hook, 1, 1, 2, 1, 9, 1, 999)",
    )
    before = list(requests)
    assert pair.back_up("base")["provedSchema"]
    assert requests == before
    assert source.query("SHOW TABLES FROM _byoc_pipes") == ""
    pair.sql.sent.clear()
    assert pair.back_up("unchanged")["phase"] == "Done"
    assert [statement[:6] for _, statement in pair.sql.sent] == ["BACKUP"]
    run(source, "DROP VIEW kept", "DROP TABLE t SYNC", "DROP DICTIONARY far")


def test_rows_that_one_replica_has_alone_are_named(pair: TwoWarehouses) -> None:
    run(
        pair.source[0],
        "CREATE TABLE recent (n UInt8) ENGINE = Memory",
        "CREATE TABLE logged (n UInt8) ENGINE = Log",
        "CREATE TABLE unused (n UInt8) ENGINE = Log",
    )
    run(pair.source[0], "INSERT INTO recent VALUES (1)")
    run(pair.source[1], "INSERT INTO recent VALUES (2)", "INSERT INTO logged VALUES (2)")
    made = pair.back_up("base")
    names = [[text.split()[3] for text in made[key]] for key in ("missingDatabases", "notIncluded")]
    assert names == [["default.logged"], ["default.recent"]]
    [warning] = pair.restore(backup="base")["warnings"]
    assert "has the rows of default.recent, whose engine does not replicate them" in warning
    note, warning = restore_copy(pair).warnings
    assert "does not include the rows of default.recent that only replica" in note
    assert "has the rows of copy.recent," in warning


def test_no_backup_begins_while_a_row_policy_hides_databases(pair: TwoWarehouses) -> None:
    source = pair.source[0]
    source.query("CREATE ROW POLICY blind ON system.databases USING 0 TO ALL EXCEPT default")
    try:
        pair.ask_for_backup("base")
        pair.until(lambda: "ROW POLICY blind" in pair.backup("base").get("message", ""), "a reason")
    finally:
        source.query("DROP ROW POLICY blind ON system.databases")
    assert pair.ended("base")["databases"] == ["default"]


def test_a_copy_reads_and_writes_only_itself(pair: TwoWarehouses) -> None:
    source = pair.source[0]
    run(
        source,
        "CREATE TABLE names (id UInt64, v String) ORDER BY id",
        "INSERT INTO names VALUES (1, 'old')",
        "CREATE DICTIONARY by_id (id UInt64, v String) PRIMARY KEY id"
        f" SOURCE(CLICKHOUSE(QUERY 'SELECT id, v FROM default.names'"
        f" PASSWORD '{DEFAULT_PASSWORD}')) LAYOUT(DIRECT())",
        "CREATE TABLE t (via String, v String DEFAULT dictGet('default.by_id', 'v', toUInt64(1)))"
        " ORDER BY via",
        "CREATE TABLE spread (via String) ENGINE = Distributed(default, default, t)",
        "CREATE TABLE buffered (via String) ENGINE = Buffer(default, t, 1, 0, 0, 0, 0, 0, 0)",
        "CREATE TABLE merged (via String) ENGINE = Merge(default, '^t$')",
        "CREATE TABLE recent (via String) ENGINE = Memory",
        "CREATE MATERIALIZED VIEW noting TO recent AS SELECT via FROM t",
        "INSERT INTO t (via) VALUES ('original')",
    )
    source.query(
        "CREATE TABLE alias ENGINE = Alias(default, t)", allow_experimental_alias_table_engine=1
    )
    assert pair.back_up("base")["phase"] == "Done"
    run(source, "TRUNCATE TABLE names", "INSERT INTO names VALUES (1, 'new')")
    state = restore_copy(pair)
    assert (state.step, state.skipped) == (Step.DONE, ()), state
    for table in ("alias", "spread", "buffered", "t"):
        insert = f"INSERT INTO copy.{table} (via) VALUES ('{table}')"
        source.query(insert, distributed_foreground_insert=1)
    for table in ("t", "recent"):
        assert source.query(f"SELECT DISTINCT via FROM {table}") == "original"
    for table in ("t", "merged", "recent"):
        found = source.query(f"SELECT DISTINCT via FROM copy.{table} ORDER BY via").split()
        assert found == ["alias", "buffered", "original", "spread", "t"]
    assert source.query("SELECT DISTINCT v FROM copy.t") == "old"
    assert "outside the restore" in restore(pair, table="spread", new_name="again").message


@pytest.mark.parametrize("without_ttl", [False, True])
def test_rows_that_have_expired_are_named_or_kept(pair: TwoWarehouses, without_ttl: bool) -> None:
    source = pair.source[0]
    source.query(
        "CREATE TABLE t (at DateTime, n UInt8 TTL at + 1) ORDER BY at TTL at + INTERVAL 1 DAY"
    )
    for server in pair.source:
        operator(server, "SYSTEM STOP MERGES default.t")
    source.query("INSERT INTO t SELECT now() - 100000 + number, 1 FROM numbers(500)")
    source.query("CREATE ROW POLICY OR REPLACE some ON t USING n > 0 TO default")
    try:
        assert pair.back_up("base")["phase"] == "Done"
        state = restore(pair, table="t", new_name="back", without_ttl=without_ttl)
    finally:
        source.query("DROP ROW POLICY some ON t")
        source.query("DROP ROW POLICY IF EXISTS `byoc_copy_of some ON default.t` ON back")
    ttl, policies = state.warnings
    assert "the row policies of default.back were set" in policies
    [of_warehouse] = pair.restore(backup="base", withoutTtl=without_ttl)["warnings"]
    operator(pair.target[0], "DROP ROW POLICY IF EXISTS some ON default.t")
    for text, server, name in ((ttl, source, "back"), (of_warehouse, pair.target[0], "t")):
        assert ("--without-ttl" in text) is not without_ttl
        server.query(f"OPTIMIZE TABLE {name} FINAL")
        left = "500\t500" if without_ttl else "0\t0"
        count = f"SELECT count(), sum(n) FROM {name}"
        wait_for(lambda s=server, q=count, n=left: s.query(q) == n, within_s=30, what="the merge")
