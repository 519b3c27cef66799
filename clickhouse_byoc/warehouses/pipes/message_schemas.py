"""Records the schema of every Avro message of a Kafka pipe, and the keys of every JSON message.

The queue shows only the fields that it knows, and not the bytes of a message. So a second table,
the listener, reads all messages in its own consumer group. A view keeps what is new in a table.
"""

from base64 import b64encode
from collections.abc import Mapping
from dataclasses import replace

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import Credential, KafkaSource
from clickhouse_byoc.warehouses.pipes import kafka, samples, tables
from clickhouse_byoc.warehouses.pipes.connection import kafka_connection
from clickhouse_byoc.warehouses.pipes.fields import Layout
from clickhouse_byoc.warehouses.pipes.file_schemas import MAX_NAMES, json_names
from clickhouse_byoc.warehouses.server.sharing_statements import table_in
from clickhouse_byoc.warehouses.server.statements import identifier, literal

MAX_SCHEMAS, MAX_KEY_CHARS = 1000, 500
HEADERS = {
    "AvroConfluent": "if(startsWith(message, '\\0'), substr(message, 2, 4), '')",
    "Avro": "if(startsWith(message, 'Obj'),"
    " splitByChar('\\0', substr(message, position(message, 'avro.schema')), 1)[1], '')",
}
"""By format: the id of a message's schema, or the schema itself. Both are empty for other data."""


def is_recorded(pipe: Pipe) -> bool:
    """A pipe that starts at the latest offsets first has to know them."""
    source = pipe.source
    if not isinstance(source, KafkaSource):
        return False
    return source.from_beginning or kafka.START_NOTE in pipe.status.notes


def table_of(pipe: Pipe) -> str:
    return table_in(pipe.destination.database, f"{pipe.destination.table}_clickpipes_schemas")


def create_table(pipe: Pipe) -> str:
    return (
        f"CREATE TABLE IF NOT EXISTS {table_of(pipe)} (pipe_id String, header String, place String)"
        " ENGINE = ReplicatedMergeTree ORDER BY pipe_id SETTINGS fsync_after_insert = 1,"
        " fsync_part_directory = 1"
    )


def listener_collection(pipe: Pipe, digest: str) -> str:
    return tables.Names(pipe).collection(f"{digest}_{tables.LISTENER}")


def listener_connection(
    pipe: Pipe, source: KafkaSource, credentials: Mapping[str, str]
) -> dict[str, str]:
    """The group is not that of the first sample, which must never have offsets."""
    sampled = samples.sampled_source(pipe, source)
    whole = replace(
        sampled,
        format=sampled.format if source.format in HEADERS else "JSONAsString",
        consumer_group=f"{sampled.consumer_group}-all",
        registry_url="",
        registry_login=False,
    )
    return kafka_connection(pipe, whole, credentials)


def listener_tables(layout: Layout, digest: str) -> list[str]:
    """The view stops recording when the table is full, because keys can be data, such as ids."""
    pipe, names = layout.pipe, tables.Names(layout.pipe)
    known = f"SELECT header FROM {table_of(pipe)} WHERE pipe_id = {literal(pipe.uid)}"  # noqa: S608
    is_new = f"header != '' AND header NOT IN ({known})"
    condition = tables.is_after_start(kafka.noted_starts(pipe))
    if layout.format in HEADERS:
        header = f"hex({HEADERS[layout.format]})"
        place = "argMin(concat(_topic, '/', _partition, ' at offset ', _offset), _offset)"
        condition += " GROUP BY header"
    else:
        keys = f"groupUniqArrayArray({MAX_NAMES})({json_names(layout, 'message')})"
        header, place = f"hex(left(arrayJoin({keys}), {MAX_KEY_CHARS}))", "''"
        has_room = f"(SELECT uniqExact(header) FROM ({known})) < {MAX_NAMES}"  # noqa: S608
        condition += f" AND {has_room}"
    selected = [f"{literal(pipe.uid)} AS pipe_id", f"{header} AS header", f"{place} AS place"]
    found = f"SELECT {', '.join(selected)} FROM {names.full(tables.LISTENER)} AS source"  # noqa: S608
    return [
        f"CREATE TABLE {names.full(tables.LISTENER)} (message String)"
        f" ENGINE = Kafka({identifier(listener_collection(pipe, digest))})"
        " SETTINGS kafka_flush_interval_ms = 1000, kafka_handle_error_mode = 'stream'",
        f"CREATE MATERIALIZED VIEW {names.full(tables.SCHEMAS)} TO {table_of(pipe)}"  # noqa: S608
        f" {tables.DEFINER} AS SELECT * FROM ({found} WHERE {condition}) WHERE {is_new}",
    ]


def headers_query(pipe: Pipe) -> str:
    return (
        f"SELECT header, min(place) AS place FROM {table_of(pipe)}"  # noqa: S608 - quoted
        f" WHERE pipe_id = {literal(pipe.uid)} GROUP BY header ORDER BY ALL LIMIT {MAX_NAMES}"
    )


def registry_connection(
    source: KafkaSource, credentials: Mapping[str, str], header: str
) -> dict[str, str]:
    """The login is not part of the URL, which errors quote."""
    values = {"url": f"{source.registry_url.rstrip('/')}/schemas/ids/{int(header, 16)}"}
    if source.registry_login:
        keys = (Credential.REGISTRY_USERNAME, Credential.REGISTRY_PASSWORD)
        login = b64encode(":".join(credentials[key] for key in keys).encode()).decode()
        values |= {"headers.header.name": "Authorization", "headers.header.value": f"Basic {login}"}
    return values | {"format": "RawBLOB", "structure": "answer String"}
