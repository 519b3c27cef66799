"""SQL that infers the columns of a source, and reads its first rows."""

from collections.abc import Sequence
from dataclasses import replace

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import KafkaSource
from clickhouse_byoc.warehouses.pipes.fields import Settings
from clickhouse_byoc.warehouses.pipes.tables import QUEUE, Names, function_name
from clickhouse_byoc.warehouses.server.statements import identifier, literal

MAX_MESSAGES, MAX_ROWS = 100, 10
MAX_SAMPLE_BYTES = 100_000
"""The samples have to fit into one statement in hexadecimal."""
PADDED = "'^[-+]?0[0-9]'"
SAMPLED_ROWS = 25_000
SAMPLE_WAIT_MS = 5000
INFERENCE: Settings = {
    "schema_inference_make_columns_nullable": 1,
    "schema_inference_use_cache_for_s3": 0,
    "schema_inference_use_cache_for_azure": 0,
    "max_execution_time": 60,
    "s3_retry_attempts": 2,
}


def bucket_function(pipe: Pipe) -> str:
    return f"{function_name(pipe)}({identifier(Names(pipe).collection())})"


def sampled_source(pipe: Pipe, source: KafkaSource) -> KafkaSource:
    """Reads whole messages, in a separate consumer group."""
    group = f"{source.consumer_group or 'clickpipes'}-sample-{pipe.uid[:8]}"
    return replace(source, format="RawBLOB", consumer_group=group, from_beginning=True)


def create_sampler(pipe: Pipe) -> str:
    return (
        f"CREATE TABLE {Names(pipe).full(QUEUE)} (message String)"
        f" ENGINE = Kafka({identifier(Names(pipe).collection())})"
        f" SETTINGS kafka_max_block_size = {MAX_MESSAGES}, kafka_commit_on_select = 0,"
        f" kafka_flush_interval_ms = {SAMPLE_WAIT_MS}"
    )


def messages_query(pipe: Pipe, source: KafkaSource) -> str:
    valid = "isValidJSON(message)" if source.format == "JSONEachRow" else "notEmpty(message)"
    return (
        f"SELECT hex(message) AS hex FROM {Names(pipe).full(QUEUE)} WHERE {valid}"  # noqa: S608
        f" AND length(message) < {MAX_SAMPLE_BYTES}"
        " SETTINGS stream_like_engine_allow_direct_select = 1"
    )


def messages_functions(source: KafkaSource, messages: Sequence[str]) -> list[str]:
    """Returns a table function for each schema version, the newest first. An Avro message starts
    with its schema."""
    if source.format != "JSONEachRow":
        start = 10 if source.format == "AvroConfluent" else None
        versions = {
            each[:start] if start else each.partition("7D5D7D")[0]: each for each in messages
        }
        chosen = list(versions.values())[-MAX_ROWS:]
        return [f"format({source.format}, unhex('{each}'))" for each in reversed(chosen)]
    chosen = []
    for message in messages[:MAX_MESSAGES]:
        if sum(map(len, chosen)) + len(message) <= 2 * MAX_SAMPLE_BYTES:
            chosen.append(message)
    return [f"format({source.format}, unhex('{'0A'.join(chosen)}'))"]


def padded_numbers_query(function: str, names: Sequence[str]) -> str:
    """Selects the fields whose text has a padded number, such as the postal code 01067."""
    found = (
        f"if(max(match(toString({identifier(n)}), {PADDED})), {literal(n)}, '')" for n in names
    )
    sample = f"SELECT * FROM {function} LIMIT {SAMPLED_ROWS}"  # noqa: S608 - quoted
    return f"SELECT [{', '.join(found)}] AS names FROM ({sample})"  # noqa: S608


def columns_query(pipe: Pipe) -> str:
    """Selects the columns of an existing destination that an insert can fill."""
    place = pipe.destination
    return (
        "SELECT name, type, default_expression FROM system.columns"  # noqa: S608
        f" WHERE database = {literal(place.database)} AND table = {literal(place.table)}"
        " AND default_kind NOT IN ('MATERIALIZED', 'ALIAS') ORDER BY position"
    )
