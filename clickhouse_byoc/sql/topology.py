"""Shows a warehouse as one healthy server to tools that inspect the cluster.

Such tools connect to every host that is listed, and wait for replicas that sleep.
"""

from __future__ import annotations

from clickhouse_byoc.sql.lexer import TokenKind
from clickhouse_byoc.sql.statement import Edit, Statement, unquote

VIEWS = {
    b"clusters": b"(SELECT * REPLACE ('localhost' AS host_name, '127.0.0.1' AS host_address,"
    b" toUInt32(1) AS replica_num) FROM (SELECT * FROM system.clusters ORDER BY is_local DESC"
    b" LIMIT 1 BY cluster, shard_num))",
    b"replicas": b"(SELECT * REPLACE (active_replicas AS total_replicas) FROM system.replicas)",
    b"distributed_ddl_queue": b"(SELECT * FROM system.distributed_ddl_queue"
    b" WHERE status IS NULL OR status != 'Inactive')",
}
QUERIES = (b"SELECT", b"WITH")
CLAUSES = frozenset(
    b"ALL ANTI ANY ARRAY ASOF CROSS EXCEPT FORMAT FULL GLOBAL GROUP HAVING INNER INTERSECT INTO"
    b" JOIN LEFT LIMIT OFFSET ON ORDER QUALIFY RIGHT SEMI SETTINGS UNION USING WHERE WINDOW".split()
)
"""Any other word after a table is its alias, or AS."""
TAKE_CLUSTER = (b"DISTRIBUTED", b"CLUSTER", b"CLUSTERALLREPLICAS")


def as_one_server(typed: Statement) -> bytes:
    """Replaces the system tables that a query reads, and the names of clusters."""
    statement = with_own_cluster(typed)
    edits: list[Edit] = []
    for index in range(1, len(statement.tokens) - 2):
        if statement.text_at(index + 1) != b"." or unquote(statement.text_at(index)) != b"system":
            continue
        name = unquote(statement.text_at(index + 2))
        if name in VIEWS and statement.text_at(index + 3) == b".":  # a column follows
            edits.append((index, index + 2, b" "))
        elif name in VIEWS and statement.tokens[index - 1].word in (b"FROM", b"JOIN"):
            following = statement.tokens[index + 3 : index + 4]
            has_alias = any(
                t.kind is not TokenKind.MARK and t.word not in CLAUSES for t in following
            )
            alias = b"" if has_alias else b" AS " + name
            edits.append((index, index + 3, b" " + VIEWS[name] + alias))
    return statement.text_with(edits)


def with_own_cluster(statement: Statement) -> Statement:
    """ON CLUSTER accepts any name, so Distributed(name, ...) and cluster(name, ...) do too."""
    edits: list[Edit] = []
    for index in range(1, len(statement.tokens) - 3):
        if statement.tokens[index].word not in TAKE_CLUSTER:
            continue
        before = statement.text_at(index - 1).upper()
        is_call = statement.text_at(index + 1) == b"(" and statement.text_at(index + 3) == b","
        is_table = before in (b"ENGINE", b"=", b"FROM", b"JOIN", b"AS")
        name = unquote(statement.text_at(index + 2))
        if is_call and is_table and name != b"default" and not name.startswith(b"all_groups."):
            edits.append((index + 2, index + 3, b"'default'"))
    return statement.replace_all(edits)
