"""An ALTER with commands of several kinds runs as several statements."""

import pytest

from clickhouse_byoc.sql.alters import split_alter
from clickhouse_byoc.sql.statement import Statement


@pytest.mark.parametrize(
    ("typed", "steps"),
    [
        (
            "ALTER TABLE d.t ON CLUSTER c ADD INDEX i (a, b) TYPE set, -- x\nMATERIALIZE INDEX i;",
            [
                "ALTER TABLE d.t ADD INDEX i (a, b) TYPE set;",
                "ALTER TABLE d.t MATERIALIZE INDEX i;",
            ],
        ),
        (
            "alter table {t:I} add column a Int8, materialize column a, add column b Int8,"
            " materialize column b settings x=1, y=2",
            [
                "alter table {t:I} add column a Int8, add column b Int8 settings x=1, y=2",
                "alter table {t:I} materialize column a, materialize column b settings x=1, y=2",
            ],
        ),
        (
            "ALTER TABLE t MODIFY TTL a, b DELETE, MATERIALIZE TTL",
            ["ALTER TABLE t MODIFY TTL a, b DELETE", "ALTER TABLE t MATERIALIZE TTL"],
        ),
        (
            "ALTER TABLE t MATERIALIZE COLUMN a, MODIFY COLUMN a DEFAULT 2",
            ["ALTER TABLE t MATERIALIZE COLUMN a", "ALTER TABLE t MODIFY COLUMN a DEFAULT 2"],
        ),
        (
            "ALTER TABLE t ADD COLUMN a Int8, COMMENT COLUMN a 'x', MODIFY ORDER BY (k, a)",
            [
                "ALTER TABLE t ADD COLUMN a Int8, MODIFY ORDER BY (k, a)",
                "ALTER TABLE t COMMENT COLUMN a 'x'",
            ],
        ),
        (
            "ALTER TABLE t MODIFY COLUMN a COMMENT 'x', RENAME COLUMN a TO b",
            ["ALTER TABLE t MODIFY COLUMN a COMMENT 'x'", "ALTER TABLE t RENAME COLUMN a TO b"],
        ),
        (
            "ALTER TABLE t DROP COLUMN a, COMMENT COLUMN b 'x', DROP COLUMN k, MODIFY SETTING s=1",
            [
                "ALTER TABLE t MODIFY SETTING s=1",
                "ALTER TABLE t DROP COLUMN a, DROP COLUMN k",
                "ALTER TABLE t COMMENT COLUMN b 'x'",
            ],
        ),
        (
            "ALTER TABLE t UPDATE a = 1, delete = 2 WHERE 1, DROP PARTITION 7",
            ["ALTER TABLE t UPDATE a = 1, delete = 2 WHERE 1", "ALTER TABLE t DROP PARTITION 7"],
        ),
    ],
)
def test_each_step_has_one_kind_and_keeps_the_settings(typed, steps):
    assert split_alter(Statement.parse(typed.encode())) == list(map(str.encode, steps))


@pytest.mark.parametrize(
    "typed",
    [
        "ALTER TABLE t MATERIALIZE INDEX i, MATERIALIZE INDEX j",
        "ALTER TABLE t ADD COLUMN a Int8, MODIFY COLUMN b Int8 COMMENT 'x'",
        "ALTER TABLE t MODIFY SETTING x = 1, y = 2",
        "ALTER TABLE t DROP STATISTICS a, materialize",
        "ALTER TABLE t MODIFY QUERY SELECT a, delete x, b FROM s",
        "ALTER TABLE",
        "DROP TABLE t",
    ],
)
def test_other_statements_are_not_split(typed):
    assert split_alter(Statement.parse(typed.encode())) == []
