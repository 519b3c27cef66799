"""The notes in which a pipe records what it has learned about its fields."""

import json

from clickhouse_byoc.contract.pipes.model import Pipe

REQUIRED_NOTE = "requiresFields"
"""Strict pipes of earlier releases lack this note until a user starts them again."""
SPARSE_NOTE = "fieldsThatRecordsOmit"
"""This note has the fields that JSON records may leave out, as a JSON array."""
LONG_NOTE = "fieldsWithLargeIntegers"
"""This note has the Avro fields whose integers a Float64 would round, as a JSON array."""
CONVERTED_NOTE = "fieldsWithOtherNumbers"
"""This note of a load has the paths whose numbers the file's reader would round or wrap."""


def names_noted(pipe: Pipe, note: str) -> list[str]:
    return list(json.loads(pipe.status.notes.get(note, "[]")))
