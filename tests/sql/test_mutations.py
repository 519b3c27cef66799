"""Which statements need the replicas to be in sync first."""

import pytest

from clickhouse_byoc.sql.mutations import (
    is_mutation,
    names_in,
    reads_tables,
    uses_local_parts,
    with_condition,
    with_local_sync,
)
from clickhouse_byoc.sql.statement import Statement

CASES = {
    "DELETE FROM t WHERE id IN (SELECT id FROM s)": (True, True),
    "delete from t where id not in s": (True, True),
    "ALTER TABLE t UPDATE x = (SELECT max(x) FROM s) WHERE 1": (True, True),
    "ALTER TABLE t DELETE IN PARTITION 1 WHERE id IN (1, 2) OR x IN [3]": (True, False),
    "ALTER TABLE t DELETE WHERE note = 'IN (SELECT'": (True, False),
    "ALTER TABLE t ADD PROJECTION p (SELECT x WHERE delete)": (False, True),
    "ALTER TABLE t MODIFY TTL day + 1 DELETE WHERE x = 1": (False, False),
    "ALTER TABLE d.t ON CLUSTER '{cluster}' UPDATE a = 1, b = 2 WHERE 1": (True, False),
    "ALTER TABLE t MATERIALIZE INDEX i, DELETE WHERE 1": (True, False),
    "DELETE FROM t WHERE id IN {ids:Array(UInt32)} OR id IN ({id:UInt8})": (True, False),
    "DELETE FROM t WHERE id IN {ids:Identifier}": (True, True),
    "DELETE FROM t WHERE id IN (d.s)": (True, True),
    "DELETE FROM t WHERE id IN (a, b) OR id IN (toUInt8(1)) OR id IN (NULL)": (True, False),
    "ALTER TABLE t": (False, False),
    "DROP TABLE t": (False, False),
}


@pytest.mark.parametrize(("text", "expected"), CASES.items())
def test_a_mutation_and_its_subqueries_are_recognized(text, expected):
    statement = Statement.parse(text.encode())
    assert (is_mutation(statement), reads_tables(statement)) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("ALTER TABLE t ATTACH PARTITION tuple() FROM s", True),
        ("alter table t replace partition id '1' from d.s", True),
        ("ALTER TABLE t MOVE PARTITION 1 TO TABLE s", True),
        ("DROP TABLE IF EXISTS IF EMPTY t", True),
        ("ALTER TABLE t DETACH PARTITION 1", True),
        ("ALTER TABLE t ATTACH PARTITION 1", False),
        ("ALTER TABLE t MOVE PARTITION 1 TO DISK 'cold'", False),
        ("CREATE VIEW v AS SELECT if(empty(x), 1, 2) FROM s", False),
        ("DROP TABLE IF EXISTS empty", False),
    ],
)
def test_statements_that_see_the_parts_of_one_replica_are_recognized(text, expected):
    assert uses_local_parts(Statement.parse(text.encode())) == expected


@pytest.mark.parametrize(
    "marked",
    [
        "ALTER TABLE t DROP INDEX i SETTINGS alter_sync = ?",
        "TRUNCATE t settings a = 2, mutations_sync = ?, alter_sync = ?;",
        "ALTER TABLE t DELETE WHERE 1 SETTINGS mutations_sync = 0",
        "ALTER TABLE t UPDATE settings = 1, alter_sync = 2 WHERE 1 SETTINGS alter_sync = ?",
        "DELETE FROM t WHERE settings != 1 AND mutations_sync = 2",
    ],
)
def test_a_wait_for_all_replicas_is_lowered_and_columns_are_left_alone(marked):
    typed = Statement.parse(marked.replace("?", "2").encode())
    assert with_local_sync(typed).text == marked.replace("?", "1").encode()


def test_names_are_found_however_they_are_quoted():
    statement = Statement.parse(rb"""SELECT `a``b`, "c d".e, joinGet('f.g', 'it\'s')""")
    assert {b"a`b", b"c d", b"e", b"f", b"g", b"it's"} <= names_in(statement)


@pytest.mark.parametrize(
    "marked",
    [
        "DELETE FROM t WHERE< a OR b IN (SELECT b FROM s WHERE c, d)> -- why",
        "ALTER TABLE t UPDATE a = 1, b = 2 WHERE< f(a, b)>, DELETE WHERE< [1, 2] = c>;",
        "DELETE FROM t WHERE< settings = 1 AND format = x> SETTINGS mutations_sync = 2",
        "ALTER TABLE t DELETE WHERE< a = {a:Map(String, Int8)}> FORMAT Native",
        "DELETE FROM t WHERE< a AND settings != 1>",
    ],
)
def test_a_condition_is_added_to_each_command(marked):
    typed = marked.replace("<", "").replace(">", "").encode()
    sent = marked.replace("<", " g AND (").replace(">", ")").encode()
    assert with_condition(Statement.parse(typed), b"g") == sent
