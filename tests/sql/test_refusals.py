"""What is sent after a Replicated database has refused a statement."""

import pytest

from clickhouse_byoc.sql.forms import Form
from clickhouse_byoc.sql.refusals import (
    BAD_ARGUMENTS,
    INCORRECT_QUERY,
    UNKNOWN_CLUSTER,
    UNKNOWN_STORAGE,
    next_form,
)
from clickhouse_byoc.sql.statement import Statement
from clickhouse_byoc.sql.topology import as_one_server

CHANGED = (
    "CREATE TABLE t (n Int8) ENGINE = ^MergeTree ORDER BY n",
    "create or replace table t (n Int8) engine=^ReplacingMergeTree(n) order by n; -- done",
    "REPLACE TABLE t AS other ENGINE /* old */ ^MergeTree()",
    "CREATE TABLE engine (a Bool DEFAULT engine = MergeTree) ENGINE = ^SummingMergeTree",
    "CREATE MATERIALIZED VIEW v ENGINE = ^AggregatingMergeTree AS SELECT engine = MergeTree",
    "CREATE TABLE t ENGINE = ^MergeTree SETTINGS replicated_deduplication_window = 9",
)
"""^ marks the place of the prefix."""
UNCHANGED = (
    "CREATE TABLE t (n Int8) ENGINE = ReplicatedMergeTree",
    "CREATE TABLE t (n Int8) ENGINE = Set COMMENT 'ENGINE = MergeTree'",
    "CREATE VIEW v AS SELECT engine = MergeTree FROM t",
    "ATTACH TABLE t (n Int8) ENGINE = MergeTree",
    "INSERT INTO t FORMAT TSV ENGINE = MergeTree",
    "",
)


@pytest.mark.parametrize("marked", CHANGED)
def test_an_engine_of_the_family_is_replaced(marked):
    typed, sent = marked.replace("^", ""), marked.replace("^", "Replicated")
    assert next_form(Form(typed.encode()), UNKNOWN_STORAGE) == Form(sent.encode())


@pytest.mark.parametrize("typed", UNCHANGED)
def test_other_statements_have_no_second_form(typed):
    assert next_form(Form(typed.encode()), UNKNOWN_STORAGE) is None


@pytest.mark.parametrize(
    ("typed", "code", "sent"),
    [
        (
            "CREATE TABLE t Engine=Log()",
            UNKNOWN_STORAGE,
            "CREATE TABLE t Engine= ReplicatedMergeTree ORDER BY tuple()",
        ),
        (
            "CREATE TABLE t ENGINE SharedMergeTree",
            UNKNOWN_STORAGE,
            "CREATE TABLE t ENGINE ReplicatedMergeTree",
        ),
        (
            "EXCHANGE TABLES a AND b ON CLUSTER '{cluster}'",
            INCORRECT_QUERY,
            "EXCHANGE TABLES a AND b",
        ),
        (
            "CREATE MATERIALIZED VIEW v REFRESH EVERY 1 DAY ENGINE SharedMergeTree AS SELECT 1",
            BAD_ARGUMENTS,
            "CREATE MATERIALIZED VIEW v REFRESH EVERY 1 DAY ENGINE ReplicatedMergeTree AS SELECT 1",
        ),
        (
            "CREATE TABLE t ENGINE = Distributed(main, d, s)",
            UNKNOWN_CLUSTER,
            "CREATE TABLE t ENGINE = Distributed('default', d, s)",
        ),
        ("CREATE TABLE t ENGINE = Distributed(default, d, s)", UNKNOWN_CLUSTER, None),
        ("CREATE TABLE t ENGINE = MergeTree", BAD_ARGUMENTS, None),
        ("CREATE VIEW v AS SELECT 1 FROM a JOIN b ON cluster = 1", INCORRECT_QUERY, None),
        ("DROP DATABASE d ON CLUSTER 'all_groups.default'", INCORRECT_QUERY, None),
        ("CREATE TABLE t ON CLUSTER default ENGINE = MergeTree", "62", None),
    ],
)
def test_the_error_decides_what_changes(typed, code, sent):
    assert next_form(Form(typed.encode()), code) == (sent and Form(sent.encode()))


def test_a_distributed_table_is_tried_once_more():
    again = next_form(Form(b"CREATE TABLE t ENGINE = Distributed(default, d, t)"), UNKNOWN_STORAGE)
    assert again.settings == {"profile": "distributed_tables"}
    assert next_form(again, UNKNOWN_STORAGE) is None


def test_a_query_of_system_tables_may_name_any_cluster():
    query = b"SELECT count(*) FROM clusterAllReplicas('%s', system.tables) WHERE name = 'cluster'"
    assert as_one_server(Statement.parse(query % b"cluster")) == query % b"default"
