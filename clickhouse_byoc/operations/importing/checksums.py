"""Queries whose results are equal if two tables have the same rows, however those are merged."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass

from clickhouse_byoc.operations.importing.catalog import WHOLE_TABLE, Column, Table, one_of
from clickhouse_byoc.operations.importing.conversion import clause, plain_type
from clickhouse_byoc.sql.definition import items
from clickhouse_byoc.sql.statement import unquote_text
from clickhouse_byoc.warehouses.server.statements import identifier, literal

DIRECT = re.compile(
    r"(LowCardinality\()?(U?Int(8|16|32|64)|Float(32|64)|String|FixedString\(\d+\)|Date"
    r"|DateTime(\('[^']*'\))?)\)?"
)
"""Types whose cityHash64 is the same in all versions. Others are hashed by their encoding."""
SELF_DESCRIBING = re.compile(r"\b(JSON|Dynamic|Object)\b")
"""The encoding of these depends on the part."""
STATE = re.compile(r"(Simple)?AggregateFunction\((\w+?)(?:If)?[(,)]")
SELECTING = ("min", "max", "any", "anyLast", "argMin", "argMax", "minMap", "maxMap")
COUNTING = ("count", "uniq", "uniqExact", "uniqCombined", "uniqCombined64", "groupBitmap")
ADDING = ("sum", "sumWithOverflow", "avg", "sumMap", "groupBitOr", "groupBitAnd", "groupBitXor")
TTL_ACTIONS = ("DELETE", "WHERE", "GROUP", "RECOMPRESS", "TO")


@dataclass(frozen=True)
class Checksum:
    rows: int = 0
    sum: int = 0

    def __add__(self, other: Checksum) -> Checksum:
        return Checksum(self.rows + other.rows, (self.sum + other.sum) % 2**64)


def hashed_rows(
    table: Table, within: Table, partitions: Collection[str], expired_at: int, *, keys_only: bool
) -> str:
    """The partition and a hash of each row of `within`, which is `table` or a copy of it. Rows that
    TTL may remove until the Unix time `expired_at` are left out."""
    left_out = uncompared_columns(table)
    values = [hashable(each) for each in table.columns if each.name not in left_out]
    if keys_only:
        key = re.sub(r" DESC\b", "", table.sorting_key)
        values = [f"formatRow('RowBinary', {key})"] if key else []
    conditions = [f"NOT ifNull({each}, 0)" for each in expiry(table, expired_at)]
    if not within.is_log:
        conditions.append(one_of("_partition_id", partitions))
    return (
        f"SELECT {literal(WHOLE_TABLE) if within.is_log else 'toString(_partition_id)'} AS byoc_id,"
        f" cityHash64({', '.join(values) or 0}) AS byoc_hash"
        f" FROM {within.quoted}{' FINAL' if table.merges_rows else ''}"
        f" WHERE {' AND '.join(conditions) or 1}"
    )


def totals(hashed: str) -> str:
    return (
        f"SELECT byoc_id, count() AS rows, sum(byoc_hash) AS sum FROM ({hashed}) GROUP BY byoc_id"
    )


def hashable(column: Column) -> str:
    name = identifier(column.name)
    if DIRECT.fullmatch(column.type):
        return name
    if column.type.startswith("AggregateFunction"):
        name = f"finalizeAggregation({name})"
    if SELF_DESCRIBING.search(column.type):
        name = f"toJSONString({name})"
    return f"formatRow('RowBinary', {name})"


def uncompared_columns(table: Table) -> list[str]:
    """Returns the columns whose values depend on when and in which order parts are merged."""
    expiring = columns_with_ttl(table)
    keys = {unquote_text(item.text) for item in items(table.sorting_key)}
    sums = table.family in ("SummingMergeTree", "GraphiteMergeTree")
    return [
        each.name
        for each in table.columns
        if each.name in expiring
        or (sums and "Float" in each.type and each.name not in keys)
        or not is_exact(table, plain_type(each.type))
    ]


def is_exact(table: Table, column_type: str) -> bool:
    state = STATE.search(column_type)
    if not state or (state[1] and not table.merges_rows):
        return True
    adds_exactly = state[2] in ADDING and "Float" not in column_type
    return state.start() == 0 and (state[2] in SELECTING + COUNTING or adds_exactly)


def columns_with_ttl(table: Table) -> set[str]:
    each = table.definition
    found, name = set(), ""
    for item in items(each.body[each.columns_at].text[1:-1]):
        name = "" if item.text == "," else name or item.text
        if item.text == "TTL":
            found.add(unquote_text(name))
    return found


def expiry(table: Table, moment: int) -> list[str]:
    """A condition for each TTL rule that deletes rows or rolls them up."""
    found = []
    for rule in clause(table.definition, "TTL"):
        words = [item.text for item in rule]
        if "TO" in words or "RECOMPRESS" in words:
            continue
        end = next((at for at, word in enumerate(words) if word in TTL_ACTIONS), len(words))
        due = f"toUInt32(toDateTime({table.definition.source_of(rule[:end])}, 'UTC')) <= {moment}"
        if "WHERE" in words and "GROUP" not in words:
            due += f" AND ({table.definition.source_of(rule[words.index('WHERE') + 1 :])})"
        found.append(due)
    return found
