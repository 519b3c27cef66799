"""Turns deduplication on for an INSERT that asks for it, such as with a token.

ClickHouse has one switch for tokens and for equal content. It is off for users, and the server then
ignores a token: see decision 0179.
"""

from __future__ import annotations

from collections.abc import Mapping

from clickhouse_byoc.sql.mutations import own_settings
from clickhouse_byoc.sql.recognition import CLAUSE, MAX_HEAD_BYTES, is_insert, without_rows
from clickhouse_byoc.sql.statement import Statement, unquote

TOKEN, SWITCH = "insert_deduplication_token", "insert_deduplicate"
SWITCHES = {SWITCH: "1", "async_insert_deduplicate": "1"}
"""Unlike `deduplicate_insert`, these exist in every release, and yield to a user's `disable`."""
DEDUPLICATING = {**SWITCHES, "async_insert": "0"}
"""An asynchronous insert looks its token up in a cache, which can still have it after the first
attempt has failed with its replica."""
ON = ("1", "true")
ASSIGNMENT = rf"(?:{TOKEN}\s*+=(?!\s*+\x27\x27(?!\x27))|{SWITCH}\s*+=\s*+\x27?(?:1|true)\b)"
ASKING_INSERT = rf"INSERT\b(?:(?!{ASSIGNMENT})(?:,|{CLAUSE}))*+{ASSIGNMENT}"
"""The proxy's pattern for an INSERT that asks before its rows. The rows are never searched."""


def missing_settings(text: bytes, given: Mapping[str, object]) -> dict[str, str]:
    """Returns the settings to add to those that were `given` beside the statement."""
    settings = {**given, **insert_settings(text)}
    if not settings.get(TOKEN) and str(settings.get(SWITCH)).lower() not in ON:
        return {}
    return {name: value for name, value in DEDUPLICATING.items() if name not in settings}


def may_ask(text: bytes) -> bool:
    """Checks whether the text is worth parsing."""
    return TOKEN.encode() in text or SWITCH.encode() in text


def insert_settings(text: bytes) -> dict[str, str]:
    head = text[:MAX_HEAD_BYTES]
    if not may_ask(head) or not is_insert(head):
        return {}
    statement = Statement.parse(without_rows(head) or head)
    return {
        name: unquote(statement.text_at(index)).decode(errors="replace")
        for name, index in own_settings(statement)
    }
