"""The schema of the status of a restore into a running warehouse."""

from clickhouse_byoc.contract.schemas.parts import (
    choice,
    integer,
    listing,
    moment,
    record,
    switch,
    text,
    values_of,
)
from clickhouse_byoc.contract.table_restore import MAX_OBJECTS, Step

NAME = {"type": "string"}
TABLE_RESTORE_STATUS = record(
    "The last restore of a table or a database into this warehouse.",
    {
        "request": text("What was asked for, as JSON."),
        "step": choice("Current step.", values_of(Step)),
        "message": text("Details of the step, or why it has failed."),
        "waitingFor": text("What keeps the step from being taken."),
        "statementSent": switch("The replica has accepted the RESTORE of this step."),
        "attempt": integer("Number of the attempt to copy the rows."),
        "replica": text("Replica that reads the backup."),
        "tables": listing("Tables with rows, as the backup names them.", NAME, MAX_OBJECTS),
        "views": listing("Views, dictionaries and tables without rows.", NAME, MAX_OBJECTS),
        "skipped": listing("Objects that are not restored, and why.", NAME, MAX_OBJECTS),
        "readBytes": integer("Bytes read so far.", format="int64"),
        "totalBytes": integer("Size of the tables; 0 if it is not known.", format="int64"),
        "rows": integer("Rows restored.", format="int64"),
        "startedAt": moment("Start time."),
        "finishedAt": moment("End time."),
    },
)
