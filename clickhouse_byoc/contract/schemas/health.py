"""The parts of a status that report failed writes and lost parts."""

from clickhouse_byoc.contract.schemas.parts import Schema, integer, moment, record, switch, text

WRITE_FAILURE = record(
    "Why inserts cannot be stored; absent while they can.",
    {
        "reason": text("Kind of the cause.", maxLength=128),
        "message": text("The cause and the next command.", maxLength=2048),
    },
    required=["reason", "message"],
)


def array(description: str, item: Schema) -> Schema:
    return {"type": "array", "description": description, "items": item}


LOST_PART = record(
    "One part.",
    {
        "name": text("Name of the part, which begins with the ID of its partition."),
        "replica": text("Replica whose broken copy is or was attached."),
        "restored": switch("Whether the table has its rows again."),
    },
    required=["name"],
)

TABLE_LOSS = record(
    "One table.",
    {
        "uuid": text("UUID of the table."),
        "name": text("Its database and name."),
        "counted": integer("Last value of lost_part_count in system.replicas."),
        "lost": integer("Number of lost parts that nobody has acknowledged."),
        "parts": array("Those of them whose names are known.", LOST_PART),
        "awaited": array("Some broken parts that no running replica has.", {"type": "string"}),
        "acknowledged": array("Parts of the last acknowledgement.", {"type": "string"}),
    },
    required=["uuid", "name"],
)

LOSS = record(
    "Parts that ClickHouse has given up.",
    {
        "tables": array("Tables that have ever lost parts.", TABLE_LOSS),
        "since": moment("Time at which the open loss was noticed."),
        "holders": array("Replicas that stay for their broken parts.", {"type": "string"}),
        "acknowledgedAt": moment("Time of the last acknowledgement."),
        "logsSince": moment("Time of the one before. Earlier entries of the logs are ignored."),
        "restoreSeen": text("Last request to restore parts that was handled."),
        "restoreNotes": array("Why it left parts out.", {"type": "string"}),
    },
)
