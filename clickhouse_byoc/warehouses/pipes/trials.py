"""SQL that shows whether a new pipe can work. None of it writes."""

import re

from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE, Destination, Pipe
from clickhouse_byoc.warehouses.pipes.tables import Names, function_name, structure
from clickhouse_byoc.warehouses.server.statements import identifier, literal

DATABASES = (
    "SELECT name, engine FROM system.databases WHERE engine != 'Overlay'"  # noqa: S608 - a constant
    f" AND lower(name) NOT IN ('system', 'information_schema', '{LOCAL_DATABASE}') ORDER BY name"
)
BEYOND_EXPRESSION = re.compile(r"(?is)\s(ASC|DESC|DELETE|TO|RECOMPRESS|GROUP\s+BY|WHERE)\b")
LIMITS = "max_block_size = 1, max_threads = 1, max_execution_time = 60, s3_retry_attempts = 2"


def engine_query(place: Destination) -> str:
    return (
        "SELECT engine FROM system.tables"  # noqa: S608 - quoted
        f" WHERE database = {literal(place.database)} AND name = {literal(place.table)}"
    )


def definition_query(place: Destination) -> str:
    """Makes the server resolve the types and keys of a table, without creating it. A key with a
    direction and a TTL with an action are not expressions, so they are left out."""
    table, names = place.definition, {each.name for each in place.columns}
    keys = (*table.sorting_key, table.partition_by, table.primary_key, table.ttl)
    selected = ["1", *(k for k in keys if k and k not in names and not BEYOND_EXPRESSION.search(k))]
    selected += map(identifier, filter(None, (table.version_column, *table.summed_columns)))
    return f"SELECT {', '.join(selected)} FROM null({literal(structure(place.columns))})"  # noqa: S608


def first_file_query(pipe: Pipe) -> str:
    """The format One lists the files without reading them."""
    return f"SELECT _path FROM {files_as(pipe, 'One')} LIMIT 1 SETTINGS {LIMITS}"  # noqa: S608


def first_byte_query(pipe: Pipe) -> str:
    return f"SELECT dummy FROM {files_as(pipe, 'RowBinary')} LIMIT 1 SETTINGS {LIMITS}"  # noqa: S608


def files_as(pipe: Pipe, file_format: str) -> str:
    collection = identifier(Names(pipe).collection())
    return (
        f"{function_name(pipe)}({collection}, format = '{file_format}', structure = 'dummy UInt8')"
    )
