"""The parts of a status that report failed writes and lost parts."""

from clickhouse_byoc.contract.schemas.parts import record, text

WRITE_FAILURE = record(
    "Why inserts cannot be stored; absent while they can.",
    {
        "reason": text("Kind of the cause.", maxLength=128),
        "message": text("The cause and the next command.", maxLength=2048),
    },
    required=["reason", "message"],
)
