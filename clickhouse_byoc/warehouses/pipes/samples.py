"""SQL that infers the columns of a source, and reads its first rows."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from urllib.parse import quote, unquote, urlsplit

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import BucketSource, KafkaSource
from clickhouse_byoc.warehouses.pipes.formats import Settings
from clickhouse_byoc.warehouses.pipes.nested import container_of
from clickhouse_byoc.warehouses.pipes.tables import QUEUE, Names, function_name
from clickhouse_byoc.warehouses.pipes.values import is_misread, is_nullable, text_reader
from clickhouse_byoc.warehouses.server.statements import identifier, literal

MAX_MESSAGES, MAX_ROWS = 100, 10
MAX_SAMPLE_BYTES = 100_000
"""The samples have to fit into one statement in hexadecimal."""
MAX_FILES, MAX_LINES, MAX_LINE_BYTES = 10, 200, 50_000
PADDED, GROUPED = "^[-+]?0[0-9]", "^[-+]?[1-9][0-9]{0,2}[.][0-9]{3}$"
IDENTIFIER = "^[+]|^-?[0-9]{21,}$"
"""Matches a telephone number, or more digits than an inferred integer has."""
Place = tuple[str, *tuple[int, ...]]
"""The name of a field, and the position of a type within each container on the way to a scalar."""
SAMPLED_ROWS = 25_000
SAMPLE_WAIT_MS = 5000
INFERENCE: Settings = {
    "schema_inference_make_columns_nullable": 1,
    "schema_inference_use_cache_for_s3": 0,
    "schema_inference_use_cache_for_azure": 0,
    "max_execution_time": 60,
    "max_query_size": 1 << 24,
    "max_ast_elements": 10**6,
    "s3_retry_attempts": 2,
}


def bucket_function(pipe: Pipe, structure: str = "") -> str:
    given = f", structure = {literal(structure)}" if structure else ""
    assert isinstance(pipe.source, BucketSource)
    arguments = f"{identifier(Names(pipe).collection())}, format = {literal(pipe.source.format)}"
    return f"{function_name(pipe)}({arguments}{given})"


def paths_query(pipe: Pipe) -> str:
    arguments = f"{identifier(Names(pipe).collection())}, format = 'One'"
    return f"SELECT _path FROM {function_name(pipe)}({arguments}) WHERE _size > 0 LIMIT {MAX_FILES}"  # noqa: S608


def lines_query(pipe: Pipe) -> str:
    """Selects the first lines of the first file, and those of the next ones if it is short."""
    arguments = f"{identifier(Names(pipe).collection())}, format = 'LineAsString'"
    return (
        f"SELECT _path, hex(left(line, {MAX_LINE_BYTES})) AS hex"  # noqa: S608 - quoted
        f" FROM {function_name(pipe)}({arguments}, structure = 'line String')"
        f" LIMIT {MAX_LINES} SETTINGS max_threads = 1, max_block_size = {MAX_LINES}"
    )


def url_of(pattern: str, path: str) -> str:
    """Returns the URL of one file of a pattern. Its `path` starts with the bucket, which the URL
    has in its host or in its own path."""
    folder = re.split("[*?{]", pattern)[0].rpartition("/")[0] + "/"
    start, key = unquote(urlsplit(folder).path[1:]), path.partition("/")[2]
    name = (key if key.startswith(start) else path).removeprefix(start)
    name = re.sub("[*?{}]", "*", name)
    return folder + (quote(name, safe="/*=") if folder.startswith("http") else name)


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


def scalars(place: Place, kind: str, values: str) -> Iterator[tuple[Place, str, str]]:
    """Yields the place and type of each scalar in a type, with SQL for the array of its values.
    `values` is that array for the type itself. The keys of maps are left out."""
    shape = container_of(kind)
    if not shape.types:
        yield place, kind, values
    for n, each in enumerate(shape.types):
        item = f"_pipe_item{len(place)}"
        if shape.family == "Tuple":
            inner = f"arrayMap({item} -> tupleElement(assumeNotNull({item}), {n + 1}), {values})"
        elif n == len(shape.types) - 1:
            # A tuple keeps arrayFlatten from reaching into an inner array.
            elements = f"mapValues({item})" if shape.family == "Map" else item
            wrapped = f"arrayMap({item} -> arrayZip({elements}), {values})"
            inner = f"tupleElement(arrayFlatten({wrapped}), 1)"
        else:
            continue
        yield from scalars((*place, n), each, inner)


def with_texts(place: Place, kind: str, texts: Collection[Place]) -> str:
    """Returns the type with a text at each of the given places."""
    if place in texts:
        return "Nullable(String)"
    if not (shape := container_of(kind)).types:
        return kind
    types = tuple(with_texts((*place, n), each, texts) for n, each in enumerate(shape.types))
    own = str(replace(shape, types=types))
    return f"Nullable({own})" if is_nullable(kind) else own


def ambiguous_values_query(
    function: str, found: Mapping[Place, tuple[str, str]], hints: str, *, may_group: bool
) -> str:
    """Selects the positions in `found` of the scalars that have to stay texts: those that a strict
    pipe would reject, and codes such as 01067 or +4930123. With `may_group`, so does 1.200, unless
    another value shows a decimal point. `found` has the type and the SQL of `scalars`, and
    `hints` is a structure that reads them as texts."""
    kinds = [kind for kind, _ in found.values()]
    rejected = [
        f"has({[n for n, each in enumerate(kinds) if each == kind]}, _pipe_place)"
        f" AND {is_misread('_pipe_text', reader)}"
        for kind in dict.fromkeys(kinds)
        if (reader := text_reader(kind, "_pipe_text"))
    ]
    is_padded = (
        f"match(_pipe_text, '{PADDED}') AND NOT match(_pipe_text, '[0-9][-/.:][0-9]+[-/.:]')"
    )
    is_text = " OR ".join((is_padded, f"match(_pipe_text, '{IDENTIFIER}')", *rejected))
    is_grouped = f"match(_pipe_text, '{GROUPED}')"
    has_point = f"position(_pipe_text, '.') > 0 AND NOT {is_grouped}"
    groups = f" OR max({is_grouped}) AND NOT max({has_point})" * may_group
    texts = ", ".join(f"CAST({values}, 'Array(Nullable(String))')" for _, values in found.values())
    sample = f"SELECT [{texts}] AS _pipe_all FROM {function} LIMIT {SAMPLED_ROWS}"  # noqa: S608
    pair = f"arrayJoin(arrayZip(range({len(found)}), _pipe_all))"
    pairs = f"SELECT ({pair} AS pair).1 AS _pipe_place, arrayJoin(pair.2) AS _pipe_text"
    return (
        f"SELECT _pipe_place AS position FROM ({pairs} FROM ({sample})) GROUP BY _pipe_place"  # noqa: S608
        f" HAVING max(_pipe_text != '' AND ({is_text})){groups}"
        f" SETTINGS max_block_size = 1000, schema_inference_hints = {literal(hints)}"
    )


def columns_query(pipe: Pipe) -> str:
    """Selects the columns of an existing destination that an insert can fill."""
    place = pipe.destination
    return (
        "SELECT name, type, default_expression FROM system.columns"  # noqa: S608
        f" WHERE database = {literal(place.database)} AND table = {literal(place.table)}"
        " AND default_kind NOT IN ('MATERIALIZED', 'ALIAS') ORDER BY position"
    )
