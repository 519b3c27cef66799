"""The tables and views of a pipe. A bucket pipe has only the destination, and Kafka has these:

    queue -> feed -> inbox -> rows   -> destination
                           -> errors -> error table

All but the last are in a database that each replica holds in memory. So a replica reads only after
the controller has created them there: not in another service, not before it has the users' views,
and not after a restart or a restore. A queue is read from the moment it has a view, so it has one,
which is created last.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from clickhouse_byoc.contract.credentials import OPERATOR_USER
from clickhouse_byoc.contract.pipes.model import (
    COLLECTION_PREFIX,
    LOCAL_DATABASE,
    Column,
    Destination,
    Pipe,
)
from clickhouse_byoc.contract.pipes.sources import BucketSource
from clickhouse_byoc.warehouses.pipes.failures import BAD_VALUE, REGISTRY_DOWN
from clickhouse_byoc.warehouses.pipes.fields import IS_BAD, PROBLEM, Layout
from clickhouse_byoc.warehouses.pipes.formats import Settings
from clickhouse_byoc.warehouses.server.sharing_statements import table_in
from clickhouse_byoc.warehouses.server.statements import identifier, literal

CREATE_DATABASE = f"CREATE DATABASE IF NOT EXISTS {LOCAL_DATABASE} ENGINE = Memory"
PARTS = ("queue", "feed", "inbox", "rows", "errors", "listener", "schemas")
"""The parts are listed in removal order. A queue that outlives its view can skip a batch."""
QUEUE, FEED, INBOX, ROWS, ERRORS, LISTENER, SCHEMAS = PARTS
DEFINER = f"DEFINER = {OPERATOR_USER} SQL SECURITY DEFINER"
"""With it, the views wait for the service's present quorum: see zone_safety.py."""

ERROR_COLUMNS = {
    "topic": ("String", "_topic"),
    "partition": ("UInt64", "_partition"),
    "offset": ("UInt64", "_offset"),
    "message": ("String", "_raw_message"),
    "error": ("String", "_error"),
}
ERROR_DAYS = 7
BATCH_WAIT_MS = 1000
KEEPER_ROOT = "/clickhouse/pipes"
REGISTRY_FAULT = "while fetching schema"
UNKNOWN_SCHEMA = "HTTP status code: 404"


@dataclass(frozen=True)
class Names:
    pipe: Pipe

    @property
    def prefix(self) -> str:
        return f"{self.pipe.key}__"

    def local(self, part: str) -> str:
        return self.prefix + part

    def full(self, part: str) -> str:
        return table_in(LOCAL_DATABASE, self.local(part))

    def collection(self, digest: str = "") -> str:
        return COLLECTION_PREFIX + self.prefix + digest

    @property
    def destination(self) -> str:
        return table_in(self.pipe.destination.database, self.pipe.destination.table)

    @property
    def error_table(self) -> str:
        return table_in(self.pipe.destination.database, self.pipe.destination.error_table)

    @property
    def keeper_folder(self) -> str:
        return f"{KEEPER_ROOT}/{self.pipe.uid}"


def managed_tables(pipe: Pipe) -> dict[str, str]:
    """Maps the destination's name to its CREATE statement, if the controller creates the table."""
    place = pipe.destination
    return {place.table: create_destination(place)} if place.managed else {}


def create_destination(destination: Destination) -> str:
    """Inserts are synced to disk, because the source forgets a row once its insert has ended."""
    table, names = destination.definition, {each.name for each in destination.columns}
    key = ", ".join(identifier(each) if each in names else each for each in table.sorting_key)
    summed = ", ".join(map(identifier, table.summed_columns))
    arguments = {
        "ReplacingMergeTree": identifier(table.version_column) if table.version_column else "",
        "SummingMergeTree": f"({summed})" if summed else "",
    }
    clauses = {
        "PARTITION BY": table.partition_by,
        "PRIMARY KEY": table.primary_key,
        "ORDER BY": f"({key})" if key else table.primary_key or "tuple()",
        "TTL": table.ttl,
        "SETTINGS": "fsync_after_insert = 1, fsync_part_directory = 1, allow_nullable_key = 1",
    }
    engine = f"Replicated{table.engine}({arguments.get(table.engine, '')})"
    engine += "".join(f" {clause} {text}" for clause, text in clauses.items() if text)
    return (
        f"CREATE TABLE IF NOT EXISTS {table_in(destination.database, destination.table)}"
        f" ({structure(destination.columns)})"
        f" ENGINE = {'Null' if table.engine == 'Null' else engine}"
    )


def create_error_table(pipe: Pipe) -> str:
    columns = structure(Column(name=name, type=kind) for name, (kind, _) in ERROR_COLUMNS.items())
    return (
        f"CREATE TABLE IF NOT EXISTS {Names(pipe).error_table}"
        f" (time DateTime, pipe LowCardinality(String), {columns}) ENGINE = ReplicatedMergeTree"
        f" PARTITION BY toDate(time) ORDER BY time TTL time + INTERVAL {ERROR_DAYS} DAY"
        " SETTINGS ttl_only_drop_parts = 1"
    )


def function_name(pipe: Pipe) -> str:
    """The name of the table function that reads its files."""
    is_blob_storage = isinstance(pipe.source, BucketSource) and pipe.source.is_blob_storage
    return "azureBlobStorage" if is_blob_storage else "s3"


def kafka_tables(layout: Layout, digest: str, mark: str, starts: Mapping[str, int]) -> list[str]:
    """`starts` are the first offsets to load, by TOPIC/PARTITION."""
    pipe, names = layout.pipe, Names(layout.pipe)
    columns = [each.column for each in layout.fields]
    settings: Settings = {
        "kafka_handle_error_mode": "stream",
        "kafka_flush_interval_ms": dict(pipe.settings).get(
            "streaming_max_insert_wait_ms", BATCH_WAIT_MS
        ),
    }
    extra = [Column(name=f"_pipe_{name}", type=kind) for name, (kind, _) in ERROR_COLUMNS.items()]
    values = {name: f"source.{field}" for name, (_, field) in ERROR_COLUMNS.items()}
    values["error"] = (
        f"multiIf(source._error != '', source._error, {IS_BAD},"
        f" concat('{BAD_VALUE}', {PROBLEM}), '')"
    )
    values["message"] = (
        f"multiIf(source._error != '', source._raw_message, {IS_BAD}, {layout.as_json}, '')"
    )
    origin = [f"{value} AS _pipe_{name}" for name, value in values.items()]
    good = [identifier(each.name) for each in columns]
    bad = ["now() AS time", f"{literal(pipe.name)} AS pipe"]
    bad += [f"source._pipe_{name} AS {identifier(name)}" for name in ERROR_COLUMNS]
    return [
        f"CREATE TABLE {names.full(INBOX)} ({structure([*columns, *extra])}) ENGINE = Null",
        create_view(names, ROWS, names.destination, good, INBOX)
        + f" WHERE {require_columns(pipe)} AND _pipe_error = ''",
        create_view(names, ERRORS, names.error_table, bad, INBOX) + " WHERE _pipe_error != ''",
        create_queue(layout, "Kafka", settings, digest) + comment(mark),
        create_view(
            names, FEED, names.full(INBOX), [*layout.values, *origin], QUEUE, layout.aliases
        )
        + f" WHERE {require_registry()} AND {is_after_start(starts)}"
        + f" AND {layout.require_exact_integers}",
    ]


def require_registry() -> str:
    """A message is not bad because its schema cannot be fetched now. It is read again."""
    is_fault = f"position(source._error, '{REGISTRY_FAULT}') > 0"
    is_unknown = f"position(source._error, '{UNKNOWN_SCHEMA}') > 0"
    return f"NOT throwIf({is_fault} AND NOT {is_unknown}, '{REGISTRY_DOWN}')"


def is_after_start(starts: Mapping[str, int]) -> str:
    if not starts:
        return "1"
    places, offsets = ", ".join(map(literal, starts)), ", ".join(map(str, starts.values()))
    place = "concat(source._topic, '/', toString(source._partition))"
    return f"source._offset >= transform({place}, [{places}], [{offsets}], toUInt64(0))"


def create_queue(layout: Layout, engine: str, settings: Settings, digest: str) -> str:
    names = Names(layout.pipe)
    return (
        f"CREATE TABLE {names.full(QUEUE)} ({layout.structure})"
        f" ENGINE = {engine}({identifier(names.collection(digest))})"
        f" SETTINGS {assignments({**settings, **layout.settings})}"
    )


def comment(mark: str) -> str:
    """The comment shows the controller whether a queue is up to date."""
    return f" COMMENT {literal(mark)}"


def create_view(
    names: Names, part: str, target: str, selected: Iterable[str], read: str, aliases: str = ""
) -> str:
    return (
        f"CREATE MATERIALIZED VIEW {names.full(part)} TO {target}"  # noqa: S608 - quoted
        f" {DEFINER} AS {aliases and f'WITH {aliases} '}SELECT {', '.join(selected)}"
        f" FROM {names.full(read)} AS source"
    )


def require_columns(pipe: Pipe) -> str:
    """A view discards the values of a column that its target has lost. This check makes it fail."""
    place = pipe.destination
    among = ", ".join(literal(each.name) for each in place.columns)
    found = f"SELECT count() FROM ({column_names_query(place)}) WHERE name IN ({among})"  # noqa: S608
    return f"NOT throwIf(({found}) < {len(place.columns)}, 'the table lacks a column of the pipe')"


def column_names_query(place: Destination) -> str:
    return (
        "SELECT name FROM system.columns"  # noqa: S608 - quoted
        f" WHERE database = {literal(place.database)} AND table = {literal(place.table)}"
    )


def remove_table(pipe: Pipe, part: str) -> str:
    """Dropping the last S3Queue of an earlier release would delete its list of loaded files."""
    name = Names(pipe).full(part)
    if part == QUEUE and isinstance(pipe.source, BucketSource):
        return f"DETACH TABLE IF EXISTS {name} SYNC"
    return f"DROP TABLE IF EXISTS {name} SYNC"


def structure(columns: Iterable[Column]) -> str:
    return ", ".join(f"{identifier(each.name)} {each.type}" for each in columns)


def assignments(settings: Settings) -> str:
    return ", ".join(
        f"{name} = {literal(value) if isinstance(value, str) else int(value)}"
        for name, value in settings.items()
    )
