"""What a pipe needs to know about PostgreSQL. A ClickHouse server asks it, in one query."""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.pipes.postgres import PostgresSource, TableMapping
from clickhouse_byoc.contract.pipes.sources import Credential
from clickhouse_byoc.warehouses.server.statements import identifier, literal

CONNECT_TIMEOUT_S = 4

# A domain counts as its base type, and an enum as text. The keys are fields of the classes below.
EARLIER_VALUE = """
SELECT to_json(l.attmissingval) ->> 0 AS text FROM pg_attribute l
WHERE l.attname = a.attname AND l.atthasmissing
AND l.attrelid IN (SELECT c.oid UNION SELECT relid FROM pg_partition_tree(c.oid)) LIMIT 1
"""
INTERVAL = """format('P%sY%sM%sDT%sH%sM%sS', extract(year FROM {0}), extract(month FROM {0}),
extract(day FROM {0}), extract(hour FROM {0}), extract(minute FROM {0}),
trim_scale(extract(second FROM {0})))"""
"""Formats an interval the way Debezium does."""
COLUMNS = f"""
SELECT json_agg(json_build_object(
    'name', a.attname,
    'type', CASE WHEN e.typtype = 'e' THEN 'text' ELSE e.typname END,
    'modifier', greatest(a.atttypmod, t.typtypmod),
    'dimensions', CASE WHEN e.oid <> b.oid THEN greatest(a.attndims, 1) ELSE 0 END,
    'declared_type', format_type(a.atttypid, a.atttypmod),
    'nullable', NOT a.attnotnull,
    'generated', a.attgenerated <> '',
    'virtual', a.attgenerated = 'v',
    'readable', has_column_privilege(c.oid, a.attnum, 'SELECT'),
    'number', a.attnum,
    'changed_by', a.xmin::text,
    'earlier_value', (SELECT CASE WHEN b.typname = 'interval'
        THEN {INTERVAL.format("text::interval")} ELSE text END
        FROM ({EARLIER_VALUE}) AS earlier)) ORDER BY a.attnum)
FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
JOIN pg_type b ON b.oid = coalesce(nullif(t.typbasetype, 0), t.oid)
JOIN pg_type e ON e.oid = CASE WHEN b.typcategory = 'A' THEN b.typelem ELSE b.oid END
WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
"""  # noqa: S608 - constants
PRIMARY_KEY = """
SELECT a.attname FROM pg_constraint k, unnest(k.conkey) WITH ORDINALITY AS part(number, place)
JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = part.number
WHERE k.conrelid = c.oid AND k.contype = 'p' AND NOT k.condeferrable ORDER BY part.place
"""
WITHOUT_OLD_ROWS = """
SELECT p.oid::regclass::text FROM pg_class p WHERE p.relreplident <> 'f'
AND p.oid IN (SELECT c.oid UNION SELECT relid FROM pg_partition_tree(c.oid)) ORDER BY 1
"""
FILES = """
SELECT json_agg(json_build_object(
    'table', p.oid::text,
    'number', p.relfilenode::bigint,
    'unanalyzed', p.reltuples < 0,
    'came_filled', EXISTS (SELECT FROM pg_inherits i, pg_type y WHERE i.inhrelid = p.oid
        AND y.oid = p.reltype AND i.xmin <> y.xmin
        AND p.reltuples <> 0 AND pg_stat_get_tuples_inserted(p.oid) + p.relpages > 0)))
FROM pg_class p WHERE p.relkind = 'r'
AND p.oid IN (SELECT c.oid UNION SELECT relid FROM pg_partition_tree(c.oid))
"""
TABLES = f"""
SELECT json_agg(json_build_object(
    'oid', c.oid::text,
    'files', ({FILES}),
    'schema', n.nspname,
    'name', c.relname,
    'logged', c.relpersistence = 'p' AND (c.relkind = 'p' OR c.relkind = 'r'
        AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid)),
    'reachable', has_schema_privilege(n.oid, 'USAGE'),
    'owned', pg_has_role(c.relowner, 'USAGE'),
    'row_security', row_security_active(c.oid),
    'published', EXISTS (
        SELECT FROM pg_publication_tables p WHERE p.pubname = wanted.publication
        AND (p.schemaname, p.tablename) = (n.nspname, c.relname)) AND NOT EXISTS (
        SELECT FROM pg_publication_rel r JOIN pg_publication p ON p.oid = r.prpubid
        WHERE p.pubname = wanted.publication AND r.prrelid = c.oid
        AND coalesce(to_json(r) ->> 'prqual', to_json(r) ->> 'prattrs') IS NOT NULL),
    'primary_key', ARRAY({PRIMARY_KEY}),
    'without_old_rows', ARRAY({WITHOUT_OLD_ROWS}),
    'columns', ({COLUMNS})))
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
JOIN json_array_elements(wanted.tables) w ON n.nspname = w ->> 0 AND c.relname = w ->> 1
"""  # noqa: S608 - constants
SLOTS = """
SELECT json_agg(json_build_object(
    'name', slot_name,
    'lost', to_json(s) ->> 'wal_status' = 'lost',
    'kept_bytes', CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_lsn() - restart_lsn END))
FROM pg_replication_slots s
"""
DATABASE = f"""json_build_object(
    'version', current_setting('server_version_num')::int / 10000,
    'now_us', (extract(epoch FROM clock_timestamp()) * 1000000)::bigint,
    'standby', pg_is_in_recovery(),
    'wal_level', current_setting('wal_level'),
    'max_slots', current_setting('max_replication_slots')::int,
    'slot_limit_bytes', (SELECT nullif(setting::bigint, -1) * 1048576 FROM pg_settings
        WHERE name = 'max_slot_wal_keep_size'),
    'user', quote_ident(current_user),
    'may_replicate', EXISTS (SELECT FROM pg_roles
        WHERE rolname = current_user AND (rolreplication OR rolsuper)
        OR rolname = 'rds_replication' AND pg_has_role(oid, 'USAGE')),
    'may_publish', has_database_privilege(current_database(), 'CREATE'),
    'publishes_all_changes', (SELECT pubinsert AND pubupdate AND pubdelete AND pubtruncate
        FROM pg_publication WHERE pubname = wanted.publication),
    'publishes_generated', EXISTS (SELECT FROM pg_publication p
        WHERE pubname = wanted.publication AND to_json(p) ->> 'pubgencols' = 's'),
    'slots', ({SLOTS}),
    'tables', ({TABLES}))
"""  # noqa: S608 - constants


@dataclass(frozen=True, kw_only=True)
class SourceColumn:
    name: str
    type: str
    """The type's name in pg_type; for an array, the type of its elements."""
    declared_type: str
    modifier: int = -1
    dimensions: int = 0
    nullable: bool = True
    generated: bool = False
    virtual: bool = False
    readable: bool = True
    number: int = 0
    changed_by: str = ""
    """The last transaction that has changed its definition."""
    earlier_value: str | None = None
    """The default that ADD COLUMN gave to existing rows. The log has no change for them."""


@dataclass(frozen=True, kw_only=True)
class TableFile:
    """The storage of a table, or of one of its partitions."""

    table: str
    """OID of the table or partition."""
    number: int
    """The file number changes on TRUNCATE, VACUUM FULL and an ALTER that rewrites the rows."""
    unanalyzed: bool = False
    """The table has no statistics, as after TRUNCATE but not after VACUUM FULL."""
    came_filled: bool = False
    """The table became a partition after its creation, and has had rows."""


@dataclass(frozen=True, kw_only=True)
class SourceTable:
    schema: str
    name: str
    columns: tuple[SourceColumn, ...]
    primary_key: tuple[str, ...]
    """A deferrable key is left empty, because two rows can then briefly have the same key."""
    oid: str = ""
    files: tuple[TableFile, ...] = ()
    logged: bool = True
    """Every change of its rows is in the log, under its name."""
    reachable: bool = True
    owned: bool = True
    row_security: bool = False
    published: bool = False
    """The publication includes all rows and columns of the table."""
    without_old_rows: tuple[str, ...] = ()
    """The table and its partitions, as far as they lack REPLICA IDENTITY FULL."""


@dataclass(frozen=True, kw_only=True)
class Slot:
    name: str
    lost: bool = False
    kept_bytes: int | None = None


@dataclass(frozen=True, kw_only=True)
class SourceDatabase:
    version: int
    now_us: int
    standby: bool
    wal_level: str
    max_slots: int
    slot_limit_bytes: int | None
    user: str
    """The user name, quoted for use in statements."""
    may_replicate: bool
    may_publish: bool
    publishes_all_changes: bool | None
    """The value is None if the publication does not exist."""
    publishes_generated: bool
    slots: tuple[Slot, ...]
    tables: tuple[SourceTable, ...]

    def table(self, mapping: TableMapping) -> SourceTable | None:
        wanted = (mapping.schema, mapping.table)
        return next((each for each in self.tables if (each.schema, each.name) == wanted), None)

    def slot(self, name: str) -> Slot | None:
        return next((each for each in self.slots if each.name == name), None)


def postgres_connection(source: PostgresSource, credentials: Mapping[str, str]) -> dict[str, str]:
    """Returns the values of the named collection."""
    authorities = {"sslrootcert_pem": source.ca_certificate} if source.verifies else {}
    return {
        "host": source.host,
        "port": str(source.port),
        "database": source.database,
        "user": credentials[Credential.USERNAME],
        "password": credentials[Credential.PASSWORD],
        **({"sslmode": source.ssl_mode} if source.tls else {}),  # 26.7 does not know it
        **authorities,
    }


def catalog_query(collection: str, source: PostgresSource, publication: str) -> str:
    tables = json.dumps([[each.schema, each.table] for each in source.tables])
    wanted = (
        f"SELECT {pg_literal(publication)} AS publication, {pg_literal(tables)}::json AS tables"
    )
    asked = f"SELECT {DATABASE}::text AS answer FROM ({wanted}) AS wanted"  # noqa: S608 - quoted
    return answer_query(collection, asked)


def answer_query(collection: str, asked: str) -> str:
    """`asked` is a PostgreSQL query with the single column `answer`."""
    return (
        f"SELECT answer FROM {remote_rows(collection, asked)}"  # noqa: S608 - quoted
        f" SETTINGS postgresql_connection_attempt_timeout = {CONNECT_TIMEOUT_S},"
        " postgresql_connection_pool_retries = 1"
    )


def remote_rows(collection: str, asked: str) -> str:
    return f"postgresql({identifier(collection)}, query = {literal(asked)})"


def database_from(answer: str) -> SourceDatabase:
    found = json.loads(answer)
    slots = tuple(Slot(**each) for each in found["slots"] or ())
    tables = tuple(table_from(each) for each in found["tables"] or ())
    return SourceDatabase(**found | {"slots": slots, "tables": tables})


def table_from(found: dict[str, Any]) -> SourceTable:
    lists: dict[str, Any] = {
        "columns": tuple(SourceColumn(**each) for each in found["columns"] or ()),
        "files": tuple(TableFile(**each) for each in found["files"] or ()),
        "primary_key": tuple(found["primary_key"]),
        "without_old_rows": tuple(found["without_old_rows"]),
    }
    return SourceTable(**found | lists)


def pg_literal(text: str) -> str:
    return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'"


def pg_name(*parts: str) -> str:
    return ".".join('"' + part.replace('"', '""') + '"' for part in parts)
