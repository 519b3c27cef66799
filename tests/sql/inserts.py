"""Inserts into `t (id, format)`, which copy the table `s (id)` or bring their own rows."""

COPIES = (
    "INSERT INTO t (id, format) SELECT id, 'VALUES' FROM s",
    "insert into table t (id) /* /* values */ format */ -- values\n select id from s",
    "INSERT INTO t (id) (SELECT id FROM s) FORMAT Native",
    "INSERT INTO t (id) SETTINGS log_comment = 'FORMAT x' WITH 1 AS format SELECT id FROM s",
    "WITH c AS (SELECT id FROM s) INSERT INTO t (id) SELECT id FROM c",
    "INSERT INTO t SELECT id, format('{}', id) FROM s",
    "INSERT INTO t (id) SELECT id FROM input('n Int8') AS i, s FORMAT TSV\n1",
    "INSERT INTO t (id) SELECT (SELECT max(id) FROM s) FROM input('n Int8') FORMAT TSV\n1",
)
OWN_ROWS = (
    "INSERT INTO t VALUES (1, 'SELECT')",
    "INSERT INTO `t` (`id`, format) /* SELECT */ FORMAT TSV\n1\tSELECT 1 FROM s",
    "INSERT INTO t SETTINGS async_insert = 0, log_comment = 'SELECT' FORMAT CSV\n1,2",
    "INSERT INTO t SELECT n + 1, toString(n) FROM input('n Int8') FORMAT TSV\n1",
)
