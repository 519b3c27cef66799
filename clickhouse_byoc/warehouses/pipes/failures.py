"""Distinguishes transient errors from those that must stop a pipe.

An insert is not atomic across views. If one fails, the destination may keep the rows, while the
source delivers them again. That repeats for as long as the view fails.
"""

import re
from collections.abc import Collection, Sequence

from clickhouse_byoc.contract.pipes.model import LOCAL_DATABASE, Destination
from clickhouse_byoc.warehouses.pipes.reading import Problem

MAX_FAILED_INSERTS = 2
"""One more failed insert stops the pipe."""
MAX_ERROR_CHARS = 600
VIEW = re.compile(r"while pushing to view (\S+?)[:.]?(?:\s|$)")
CODE = re.compile(r"\(([A-Z][A-Z0-9_]{3,})\)")
BAD_RECORD, BAD_VALUE = "bad record", "Bad value: "
"""BAD_RECORD is followed by the path of a file and the cause, in hexadecimal."""
NAMED_FILE = re.compile(rf"{BAD_RECORD} ((?:[0-9A-F]{{2}})+) ((?:[0-9A-F]{{2}})+)")
READER_ERROR = re.compile(r"type: (?:parquet|avro)::\w+, e\.what\(\) = (?!IOError)")
"""The libraries that read these formats raise errors without a code."""
OMITTED = re.compile(r"Cannot insert NULL value into a column .*\(while reading header\)")
LACKING_FIELD = "lacking field"
"""It is followed by the name of the field, in hexadecimal."""
NAMED_FIELD = re.compile(rf"Exception: {LACKING_FIELD} ((?:[0-9A-F]{{2}})+)")
NOT_IN_SCHEMA = re.compile(
    r"Exception: (?:Column|Field) (.+?) (?:was )?not found in (?:parquet|Avro) schema"
)
LARGE_NUMBER = "a number of 2^53 or more needs the Avro type long in the field "
"""It is followed by the name of the field."""
REGISTRY_DOWN = "the schema registry does not answer, or refuses the login"
LACK_ADVICE = (
    "Correct the file, or map a renamed field in a new pipe. If files may lack a column, give it a"
    " DEFAULT; a Nullable one gets NULL"
)
HEADER_CAUSES = (
    "A field may have another name, the file another separator, or its first line is not the header"
)
MAY_BE_LOADED = "Delete any of its rows that the table and its views have, then run byoc pipe retry"
UNKNOWN_FIELD = "Unknown field found"
BLOB_ERROR = "AZURE_BLOB_STORAGE_ERROR"
INTERRUPTIONS = frozenset(
    {
        *("KEEPER_EXCEPTION", "NO_ZOOKEEPER", "TABLE_IS_READ_ONLY", "UNKNOWN_STATUS_OF_INSERT"),
        *("QUERY_WAS_CANCELLED", "ABORTED", "TABLE_IS_BEING_RESTARTED", "DEADLOCK_AVOIDED"),
        "TOO_FEW_LIVE_REPLICAS",
    }
)
"""These errors hit all tables of a replica alike, so no table keeps the rows."""
PRESSURE = frozenset(
    {
        *("TOO_MANY_PARTS", "MEMORY_LIMIT_EXCEEDED", "NOT_ENOUGH_SPACE", "S3_ERROR"),
        *("TIMEOUT_EXCEEDED", "SOCKET_TIMEOUT", "NETWORK_ERROR", "POCO_EXCEPTION"),
        *("TOO_MANY_SIMULTANEOUS_QUERIES", "CANNOT_SCHEDULE_TASK", "UNFINISHED", BLOB_ERROR),
    }
)
"""These errors are transient, but in a user's view they still duplicate rows."""
SURROUNDINGS = frozenset(
    {
        *("UNKNOWN_TABLE", "UNKNOWN_DATABASE", "NO_SUCH_COLUMN_IN_TABLE", "TABLE_IS_DROPPED"),
        *("NAMED_COLLECTION_DOESNT_EXIST", "ACCESS_DENIED", "SESSION_IS_LOCKED", "DNS_ERROR"),
        *("S3_OBJECT_CHANGED_DURING_READ", "FILE_DOESNT_EXIST", "UNKNOWN_SETTING", "AWS_ERROR"),
    }
)
"""These errors can occur while a file is read, and say nothing about its content."""


def find_failure(errors: Sequence[str]) -> Problem | None:
    """`errors` are the recent errors of all replicas, one for each attempt, the newest last."""
    lasting = [error for error in errors if is_lasting_insert_error(error)]
    if len(lasting) <= MAX_FAILED_INSERTS:
        return None
    if view := users_view(lasting[-1]):
        advice = f"view {view} fails, and every further attempt could repeat rows"
        return Problem(reason="ViewFailed", message=f"{advice}: {summary(lasting[-1])}")
    return Problem(reason="InsertFailed", message=summary(lasting[-1]))


def find_load_failure(errors: Sequence[str]) -> Problem | None:
    """`errors` are those of the latest inserts of a bucket pipe, which repeat no rows."""
    lasting = [error for error in errors if not is_passing(error)]
    if len(lasting) <= MAX_FAILED_INSERTS:
        return None
    if view := users_view(lasting[-1]):
        return Problem(reason="ViewFailed", message=f"view {view} fails: {summary(lasting[-1])}")
    return Problem(reason="InsertFailed", message=summary(lasting[-1]))


def find_mismatch(place: Destination, columns: Collection[str]) -> Problem | None:
    """`columns` are those of the table. A queue whose table is gone waits without an error."""
    table = f"{place.database}.{place.table}"
    if not columns:
        advice = "Rename it back, restore it or create it; loaded rows are not loaded again"
        return Problem(reason="NoTable", message=f"table {table} does not exist. {advice}")
    if missing := ", ".join(each.name for each in place.columns if each.name not in columns):
        message = f"table {table} lacks columns that the pipe fills: {missing}"
        return Problem(reason="NoColumn", message=f"{message}. Add them, or rename them back")
    return None


def is_lasting_insert_error(error: str) -> bool:
    if not is_insert_error(error):
        return False
    passing = INTERRUPTIONS if users_view(error) else INTERRUPTIONS | PRESSURE
    return code_of(error) not in passing


def is_insert_error(error: str) -> bool:
    if REGISTRY_DOWN in error.partition(": while")[0]:
        return False
    return bool(VIEW.search(error)) or code_of(error) in ("UNKNOWN_TABLE", "UNKNOWN_DATABASE")


def is_passing(error: str) -> bool:
    """Checks whether the error of a statement is transient."""
    return code_of(error) in INTERRUPTIONS | PRESSURE | {"", "AUTHENTICATION_FAILED"}


def is_fault_of_file(error: str) -> bool:
    """Checks whether reading files has failed because of what one of them contains."""
    is_damaged = not code_of(error) and READER_ERROR.search(error)
    return bool(is_damaged or NAMED_FILE.search(error)) or not (
        is_passing(error) or code_of(error) in SURROUNDINGS
    )


def is_too_large(error: str) -> bool:
    return code_of(error) == "MEMORY_LIMIT_EXCEEDED"


def lacking_field(error: str) -> str:
    """Returns the required field that the queue did not find in a file, or "" for other errors."""
    if found := NAMED_FIELD.search(error):
        return decode(found[1])
    return found[1] if (found := NOT_IN_SCHEMA.search(error)) else ""


def decode(digits: str) -> str:
    return bytes.fromhex(digits).decode(errors="replace")


def users_view(error: str) -> str:
    return next((name for name in VIEW.findall(error) if LOCAL_DATABASE not in name), "")


def code_of(error: str) -> str:
    """Errors of Microsoft's library have no code of their own."""
    text = error.partition("Stack trace")[0]
    found = [BLOB_ERROR] if "Azure::" in text else CODE.findall(text)
    return str(found[-1]) if found else ""


def summary(error: str) -> str:
    """Returns the message without the stack trace and the server's framing."""
    if found := NAMED_FILE.search(error):
        return decode(found[2])
    if REGISTRY_DOWN in error.partition(": while")[0]:
        return REGISTRY_DOWN
    if name := lacking_field(error):
        return f"the file lacks the field {name}, which may have another name. {LACK_ADVICE}"
    if OMITTED.search(error):
        return f"the header lacks a column. {HEADER_CAUSES}. {LACK_ADVICE}"
    text = re.split(r",? Stack trace| \(version ", error)[0].rpartition("DB::Exception: ")[2]
    return " ".join(READER_ERROR.split(text)[-1].split())[:MAX_ERROR_CHARS]
