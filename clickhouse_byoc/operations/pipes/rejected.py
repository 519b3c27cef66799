"""Loads the messages in the error table of a Kafka pipe again."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import KafkaSource
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.pipes.discovery import Replica
from clickhouse_byoc.operations.pipes.rules import check_sql_fields
from clickhouse_byoc.sql.deduplication import DEDUPLICATING, TOKEN
from clickhouse_byoc.warehouses.pipes import connection, samples
from clickhouse_byoc.warehouses.pipes.failures import BAD_VALUE
from clickhouse_byoc.warehouses.pipes.fields import KAFKA_FIELDS, PROBLEM, Layout, by_name
from clickhouse_byoc.warehouses.pipes.formats import Settings
from clickhouse_byoc.warehouses.pipes.tables import Names
from clickhouse_byoc.warehouses.server.statements import identifier, literal

KEPT_FIELDS = ("_topic", "_partition", "_offset")
PAGE_ROWS = 200
KEY = "(topic, `partition`, `offset`, sipHash64(message))"
LIMITS = {"max_query_size": 1 << 30, "max_ast_elements": 10**7, "max_expanded_ast_elements": 10**8}


@dataclass(frozen=True, kw_only=True)
class Retried:
    loaded: int = 0
    rejected: int = 0
    error: str = ""
    """The error of one message that is still rejected."""


def retry_messages(replica: Replica, pipe: Pipe) -> Retried:
    """A page leaves the error table after its insert. If it is interrupted between the two, the
    next call sends the same page, which the table's deduplication drops."""
    assert isinstance(pipe.source, KafkaSource)
    check_sql_fields(pipe)
    names, layout = (
        Names(pipe),
        Layout(pipe=pipe, table=by_name(replica.rows(samples.columns_query(pipe)))),
    )
    if lost := [f.name for f in layout.fields if f.name in KAFKA_FIELDS.keys() - KEPT_FIELDS]:
        raise InvalidRequestError(
            f"Pipe {pipe.name} loads {lost[0]}, which the error table does not keep.",
            f"Send the messages in {names.error_table} to the topic again.",
        )
    settings = {
        **layout.settings,
        **connection.registry_query_settings(pipe.source, replica.credentials),
        **LIMITS,
    }
    own, columns = (
        f"pipe = {literal(pipe.name)}",
        ", ".join(identifier(f.column.name) for f in layout.fields),
    )
    replica.rows(f"SYSTEM SYNC REPLICA {names.error_table} LIGHTWEIGHT")
    loaded, rejected, error, after = 0, 0, "", "1"
    while page := replica.rows(page_query(names, f"{own} AND {after}")):
        errors = {key_of(row): find_error(replica, layout, row, settings) for row in page}
        good = [row for row in page if not errors[key_of(row)]]
        if good:
            rows = " UNION ALL ".join(f"SELECT * FROM {message_rows(layout, row)}" for row in good)  # noqa: S608
            keys = ", ".join(map(key_of, good))
            token = hashlib.sha256(f"{pipe.uid}{keys}".encode()).hexdigest()
            chosen: Settings = {
                **DEDUPLICATING,
                TOKEN: token,
                "async_insert": 0,
                "max_threads": 1,
            }
            replica.rows(
                f"INSERT INTO {names.destination} ({columns}) WITH {layout.aliases}"  # noqa: S608
                f" SELECT {', '.join(layout.values)} FROM ({rows}) AS source ORDER BY ALL",
                {**settings, **chosen},
            )
            deletion = f"ALTER TABLE {names.error_table} DELETE WHERE {own} AND {KEY} IN ({keys})"
            replica.rows(deletion, {"mutations_sync": 1})
        loaded, rejected = loaded + len(good), rejected + len(page) - len(good)
        error, after = error or max(errors.values()), f"{KEY} > {key_of(page[-1])}"
    return Retried(loaded=loaded, rejected=rejected, error=error)


def page_query(names: Names, where: str) -> str:
    """A failed batch may have delivered a message twice."""
    return (
        "SELECT DISTINCT topic, `partition`, `offset`, sipHash64(message) AS hash,"  # noqa: S608
        f" hex(message) AS hex, startsWith(error, '{BAD_VALUE}') AS is_json"
        f" FROM {names.error_table} WHERE {where} ORDER BY 1, 2, 3, 4 LIMIT {PAGE_ROWS}"
    )


def key_of(row: dict[str, Any]) -> str:
    return f"({literal(row['topic'])}, {row['partition']}, {row['offset']}, {row['hash']})"


def message_rows(layout: Layout, row: dict[str, Any]) -> str:
    read_as = "JSONEachRow" if row["is_json"] else layout.format
    return (
        f"(SELECT *, {literal(row['topic'])} AS _topic, toUInt64({row['partition']}) AS _partition,"  # noqa: S608
        f" toUInt64({row['offset']}) AS _offset"
        f" FROM format({read_as}, {literal(layout.structure)}, unhex('{row['hex']}')))"
    )


def find_error(replica: Replica, layout: Layout, row: dict[str, Any], settings: Settings) -> str:
    rows = message_rows(layout, row)
    query = f"WITH {layout.aliases} SELECT max({PROBLEM}) AS problem, count() AS rows"
    query += f" FROM {rows} AS source"
    try:
        [found] = replica.rows(query, settings)
    except InvalidRequestError as error:
        return error.problem.partition(": ")[2]
    return str(found["problem"]) if int(found["rows"]) else "the message has no row"
