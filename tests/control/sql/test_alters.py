"""An ALTER that also materializes runs as two statements."""

import pytest

from clickhouse_byoc.sql.alters import change_and_materialization
from clickhouse_byoc.sql.statement import Statement


@pytest.mark.parametrize(
    ("typed", "steps"),
    [
        (
            "ALTER TABLE d.t ON CLUSTER c ADD INDEX i (a, b) TYPE set, -- x\nMATERIALIZE INDEX i;",
            (
                "ALTER TABLE d.t ADD INDEX i (a, b) TYPE set;",
                "ALTER TABLE d.t MATERIALIZE INDEX i;",
            ),
        ),
        (
            "alter table {t:I} add column a Int8, materialize column a, add column b Int8,"
            " materialize column b settings x=1, y=2",
            (
                "alter table {t:I} add column a Int8, add column b Int8 settings x=1, y=2",
                "alter table {t:I} materialize column a, materialize column b settings x=1, y=2",
            ),
        ),
        (
            "ALTER TABLE t MODIFY TTL a, b DELETE, MATERIALIZE TTL",
            ("ALTER TABLE t MODIFY TTL a, b DELETE", "ALTER TABLE t MATERIALIZE TTL"),
        ),
    ],
)
def test_the_change_comes_first_and_both_steps_keep_the_settings(typed, steps):
    found = change_and_materialization(Statement.parse(typed.encode()))
    assert found == tuple(map(str.encode, steps))


@pytest.mark.parametrize(
    "typed",
    [
        "ALTER TABLE t MATERIALIZE COLUMN a, MODIFY COLUMN a DEFAULT 2",
        "ALTER TABLE t MATERIALIZE INDEX i, MATERIALIZE INDEX j",
        "ALTER TABLE t ADD COLUMN a Int8, MODIFY SETTING x = 1",
        "ALTER TABLE t DROP STATISTICS a, materialize",
        "ALTER TABLE",
        "DROP TABLE t",
    ],
)
def test_other_statements_are_not_split(typed):
    assert change_and_materialization(Statement.parse(typed.encode())) is None
