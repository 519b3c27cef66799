"""Which statements need the replicas to be in sync first."""

import pytest

from control.sql.mutations import is_mutation, names_in, reads_tables
from control.sql.statement import Statement

CASES = {
    "DELETE FROM t WHERE id IN (SELECT id FROM s)": (True, True),
    "delete from t where id not in s": (True, True),
    "ALTER TABLE t UPDATE x = (SELECT max(x) FROM s) WHERE 1": (True, True),
    "ALTER TABLE t DELETE IN PARTITION 1 WHERE id IN (1, 2) OR x IN [3]": (True, False),
    "ALTER TABLE t DELETE WHERE note = 'IN (SELECT'": (True, False),
    "ALTER TABLE t ADD PROJECTION p (SELECT x WHERE delete)": (False, True),
    "DROP TABLE t": (False, False),
}


@pytest.mark.parametrize(("text", "expected"), CASES.items())
def test_a_mutation_and_its_subqueries_are_recognized(text, expected):
    statement = Statement.parse(text.encode())
    assert (is_mutation(statement), reads_tables(statement)) == expected


def test_names_are_found_however_they_are_quoted():
    statement = Statement.parse(rb"""SELECT `a``b`, "c d".e, joinGet('f.g', 'it\'s')""")
    assert {b"a`b", b"c d", b"e", b"f", b"g", b"it's"} <= names_in(statement)
