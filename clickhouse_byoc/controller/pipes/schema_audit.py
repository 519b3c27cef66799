"""Compares the recorded schemas and keys of messages with the columns of their pipe."""

import json
from dataclasses import dataclass, field

from clickhouse_byoc.contract.pipes.sources import KafkaSource
from clickhouse_byoc.controller.clickhouse.sql_client import SqlError
from clickhouse_byoc.controller.pipes.queue_tables import QueueTables
from clickhouse_byoc.controller.pipes.recent import Recent
from clickhouse_byoc.warehouses.pipes import file_schemas, kafka, message_schemas
from clickhouse_byoc.warehouses.pipes.connection import drop_collection
from clickhouse_byoc.warehouses.pipes.decision import RENEWAL_INTERVAL
from clickhouse_byoc.warehouses.pipes.failures import decode, summary
from clickhouse_byoc.warehouses.pipes.file_schemas import Schema
from clickhouse_byoc.warehouses.pipes.new_fields import ignored_note
from clickhouse_byoc.warehouses.pipes.reading import Problem, Reading
from clickhouse_byoc.warehouses.pipes.tables import LISTENER, UNKNOWN_SCHEMA
from clickhouse_byoc.warehouses.server.statements import identifier


@dataclass(frozen=True, kw_only=True)
class SchemaAudit:
    schemas: dict[str, dict[str, Schema]] = field(default_factory=dict)
    """The schemas of each pipe, by header. One that is invalid or unknown is empty."""
    sweeps: Recent[None] = field(default_factory=Recent)

    def check(self, queues: QueueTables) -> Reading:
        """Returns a failure for a schema that changes values, and trouble if it cannot tell."""
        pipe = queues.site.pipe
        is_wanted = not (pipe.deleting or pipe.stop_wanted or pipe.has_ended)
        if not (is_wanted and message_schemas.is_recorded(pipe)):
            return Reading()
        layout, known = queues.read_layout(), self.schemas.setdefault(pipe.uid, {})
        if not layout.table:  # nothing is loaded without a replica and a table
            return Reading()

        def forget_empty() -> None:
            for header in [header for header, schema in known.items() if not schema]:
                del known[header]

        self.sweeps.of(pipe.uid, queues.digest, queues.site.now, RENEWAL_INTERVAL, forget_empty)
        unknown, names = listener_trouble(queues), dict[str, str]()
        try:
            rows = queues.rows(queues.answering_replica(), message_schemas.headers_query(pipe))
        except SqlError as error:  # it is reported once the pipe reads, and so has the table
            rows, unknown = [], summary(str(error))
        if layout.format not in message_schemas.HEADERS:
            rows, names = [], {decode(row["header"]): "" for row in rows}
        if len(rows) > message_schemas.MAX_SCHEMAS:
            unknown = f"the messages have more than {message_schemas.MAX_SCHEMAS} schemas"
        for row in rows:
            try:
                if row["header"] not in known and not unknown:
                    known[row["header"]] = read_schema(queues, row["header"])
            except SqlError as error:  # it is reported, and the next pass tries again
                unknown = f"the schema registry cannot be read: {summary(str(error))}"
            names.update(schema := known.get(row["header"], {}))
            if pipe.strict and (fault := next(file_schemas.wrong_conversions(layout, schema), "")):
                message = (
                    f"{fault}, first seen in {row['place']}. Rows with wrong values may already be"
                    " in the table. See docs/pipes.md#avro-schemas"
                )
                return Reading(failure=Problem(reason="SchemaMismatch", message=message))
        message = f"new fields and changed Avro types would go unnoticed: {unknown}"
        return Reading(
            trouble=Problem(reason="SchemaNotChecked", message=message) if unknown else None,
            notes={} if unknown else ignored_note(pipe, file_schemas.unmatched(layout, names)[0]),
        )

    def forget(self, uid: str) -> None:
        self.schemas.pop(uid, None)
        self.sweeps.forget(uid)


def listener_trouble(queues: QueueTables) -> str:
    query = kafka.consumers_query(queues.site.pipe, LISTENER)
    rows = [row for peer in queues.readers for row in queues.rows(peer, query)]
    trouble = kafka.find_trouble([kafka.consumer_from(row) for row in rows])
    return trouble.message if trouble else ""


def read_schema(queues: QueueTables, header: str) -> Schema:
    """The messages of an invalid schema, or of one that the registry lacks, are rejected anyway."""
    source, peer = queues.site.pipe.source, queues.answering_replica()
    assert isinstance(source, KafkaSource)
    if source.format == "Avro":
        try:
            return file_schemas.schema_from(queues.read_layout(), [header])
        except ValueError, LookupError, TypeError, StopIteration:
            return {}
    name = queues.names.collection(f"{queues.digest}_schema_{header}")
    values = message_schemas.registry_connection(source, queues.site.credentials, header)
    queues.add_collection(name, values)
    try:
        query = f"SELECT answer FROM url({identifier(name)})"  # noqa: S608 - quoted
        query += " SETTINGS http_max_tries = 1, http_make_head_request = 0"
        [row] = queues.rows(peer, query)
        answer = json.loads(row["answer"])
        is_avro = answer.get("schemaType", "AVRO") == "AVRO"
        return file_schemas.avro_fields(answer["schema"]) if is_avro else {}
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise SqlError("its answer is not a schema") from error
    except SqlError as error:
        if UNKNOWN_SCHEMA not in str(error):
            raise
        return {}
    finally:
        queues.sql.run(queues.login, peer.address, drop_collection(name))
