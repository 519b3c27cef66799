"""The configuration of Debezium Server, for each stage of a pipe."""

import re
from collections.abc import Iterable, Mapping
from enum import StrEnum
from urllib.parse import urlencode

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import Credential
from clickhouse_byoc.warehouses.pipes.postgres.load import (
    Load,
    publication_of,
    source_name,
    source_of,
)
from clickhouse_byoc.warehouses.pipes.postgres.tables import INBOX, Objects

CONFIG_FOLDER, ERROR_FILE = "/debezium/config", "/dev/termination-log"
PROPERTIES, AUTHORITIES = "application.properties", "ca.crt"
HEARTBEAT_S = 10
MAX_BATCH_ROWS, MAX_QUEUE_BYTES = 16_384, 24 << 20
BATCH_NOTE = "batchRows"
RETRY_S, MAX_RETRIES = 5, 120
REMOVED = "byoc_slot_removed"
"""This text appears in the error with which a successful REMOVE stage ends."""

Properties = dict[str, str | int]


class Stage(StrEnum):
    SNAPSHOT = "snapshot"
    """Creates the slot and reads the tables. It confirms nothing, so it can be repeated: the slot
    keeps every change since the first attempt."""
    STREAM = "stream"
    """Reads from the position of the slot, and refuses to create a missing one."""
    REMOVE = "remove"
    """Drops the slot and the pipe's own publication. It needs no ClickHouse server."""


def stage_of(load: Load) -> Stage:
    return Stage.STREAM if load.streaming else Stage.SNAPSHOT


def sink_url(pipe: Pipe, endpoint: str, password: str) -> str:
    """A repeated batch must arrive again, because a truncation may have deleted its rows."""
    names = Objects(pipe)
    options = {
        "user": names.user,
        "password": password,
        "query": f"INSERT INTO {names.own(INBOX)} (event) FORMAT JSONAsString",
        "async_insert": 0,
        "insert_deduplicate": 0,
        "materialized_views_ignore_errors": 0,
        "wait_end_of_query": 1,
    }
    return f"http://{endpoint}/?{urlencode(options)}"


def config_files(
    pipe: Pipe, load: Load, stage: Stage, credentials: Mapping[str, str], url: str
) -> dict[str, str]:
    connector = {
        **connection(pipe, credentials),
        **selection(pipe, load),
        **stage_settings(pipe, load, stage),
        **VALUES,
        **DELIVERY,
        **batches(batch_rows(pipe)),
    }
    properties: Properties = {
        **{f"debezium.source.{name}": value for name, value in connector.items()},
        "debezium.sink.http.url": url,
        **SERVER,
    }
    lines = "".join(f"{name}={escape(str(value))}\n" for name, value in properties.items())
    return {PROPERTIES: lines, AUTHORITIES: source_of(pipe).ca_certificate}


def connection(pipe: Pipe, credentials: Mapping[str, str]) -> Properties:
    source = source_of(pipe)
    authorities = {"database.sslrootcert": f"{CONFIG_FOLDER}/{AUTHORITIES}"}
    return {
        "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
        "database.hostname": source.host,
        "database.port": source.port,
        "database.dbname": source.database,
        "database.user": credentials[Credential.USERNAME],
        "database.password": credentials[Credential.PASSWORD],
        "database.sslmode": source.ssl_mode,
        **(authorities if source.verifies else {}),
    }


def selection(pipe: Pipe, load: Load) -> Properties:
    tables, slot = source_of(pipe).tables, load.slot(pipe)
    excluded = [(*each.source, column) for each in tables for column in each.excluded_columns]
    return {
        "topic.prefix": pipe.key,
        "plugin.name": "pgoutput",
        "slot.name": slot,
        "slot.failover": "true",
        "publication.name": publication_of(pipe),
        "publish.via.partition.root": "true",
        "table.include.list": patterns(each.source for each in tables),
        **({"column.exclude.list": patterns(excluded)} if excluded else {}),
        # Without changes of its own, a slot would keep the log of all other tables.
        "heartbeat.interval.ms": HEARTBEAT_S * 1000,
        "heartbeat.action.query": f"SELECT pg_logical_emit_message(true, '{slot}', '')",
        "message.prefix.include.list": slot,
    }


def stage_settings(pipe: Pipe, load: Load, stage: Stage) -> Properties:
    source, slot = source_of(pipe), load.slot(pipe)
    own = f"FROM pg_replication_slots WHERE starts_with(slot_name, '{source_name(pipe)}_')"
    drop = f"SELECT pg_drop_replication_slot(slot_name) {own}"
    unpublish = f"DROP PUBLICATION IF EXISTS {source_name(pipe)}"
    statements = {
        Stage.SNAPSHOT: f"{drop} AND slot_name <> '{slot}'",
        Stage.STREAM: f"SELECT 1 / count(*) {own} AND slot_name = '{slot}'",
        Stage.REMOVE: f"{drop}; {unpublish}; COMMIT; SELECT lower('{REMOVED.upper()}')::int",
    }
    is_first = stage is Stage.SNAPSHOT
    return {
        "database.initial.statements": statements[stage],
        "snapshot.mode": "initial" if is_first and source.snapshot else "no_data",
        "lsn.flush.mode": "manual" if is_first else "connector",
        "publication.autocreate.mode": (
            "filtered" if is_first and not source.publication else "disabled"
        ),
    }


def batch_rows(pipe: Pipe) -> int:
    return int(pipe.status.notes.get(BATCH_NOTE, MAX_BATCH_ROWS))


def smaller_batches(pipe: Pipe) -> dict[str, str]:
    """Returns the note to set after the pod ran out of memory. Debezium limits a batch by rows, not
    bytes."""
    return {BATCH_NOTE: str(max(batch_rows(pipe) // 8, 1))}


def batches(rows: int) -> Properties:
    return {
        "max.batch.size": rows,
        "max.queue.size": rows * 2,
        "snapshot.fetch.size": min(rows, 1024),
    }


VALUES: Properties = {
    "decimal.handling.mode": "string",
    "time.precision.mode": "isostring",
    "interval.handling.mode": "string",
    "binary.handling.mode": "hex",
    "event.converting.failure.handling.mode": "fail",
    "skipped.operations": "none",
    "tombstones.on.delete": "false",
}
DELIVERY: Properties = {
    "offset.storage": "org.apache.kafka.connect.storage.MemoryOffsetBackingStore",
    "offset.flush.interval.ms": 0,
    # A restart within the process would trust the offset in memory, not the slot.
    "errors.max.retries": 0,
    "retriable.restart.connector.wait.ms": 1000,
    "poll.interval.ms": 1000,
    "max.queue.size.in.bytes": MAX_QUEUE_BYTES,
}
SERVER: Properties = {
    "debezium.sink.type": "http",
    "debezium.sink.http.batch.enabled": "true",
    "debezium.sink.http.batch.max-size": MAX_BATCH_ROWS,
    "debezium.sink.http.timeout.ms": 300_000,
    "debezium.sink.http.retries": MAX_RETRIES,
    "debezium.sink.http.retry.interval.ms": RETRY_S * 1000,
    "debezium.format.value": "json",
    "debezium.format.schemas.enable": "false",
    "debezium.format.replace.null.with.default": "false",
    "quarkus.http.host-enabled": "false",
    "quarkus.log.console.json.enabled": "false",
    "quarkus.banner.enabled": "false",
    # At the level INFO, the sink and the engine log the URL with its password.
    "quarkus.log.level": "WARN",
    'quarkus.log.category."io.debezium.relational".level': "INFO",
    # Its exit code can be 0 after an error, so the controller reads this file in the pod's status.
    "quarkus.log.file.enabled": "true",
    "quarkus.log.file.json.enabled": "false",
    "quarkus.log.file.path": ERROR_FILE,
    "quarkus.log.file.level": "ERROR",
    "quarkus.log.file.format": "%s%e",
    "quarkus.log.file.rotation.max-backup-index": 0,
    "quarkus.log.file.rotation.rotate-on-boot": "false",
}


def patterns(names: Iterable[tuple[str, ...]]) -> str:
    """Regular expressions with commas between them, which Debezium matches in any case."""

    def exactly(part: str) -> str:
        return re.sub(r"\W", lambda found: f"\\x{{{ord(found[0]):x}}}", part)

    return ",".join("(?-i)" + r"\.".join(map(exactly, parts)) for parts in names)


def escape(value: str) -> str:
    """Escapes a value for a Java properties file, in which Quarkus also expands ${...}."""

    def code_units(found: re.Match[str]) -> str:
        return "\\u" + found[0].encode("utf-16-be").hex(" ", 2).replace(" ", "\\u")

    return re.sub(r"^ |[^ -\[\]-~]", code_units, value.replace("$", r"\$"))
