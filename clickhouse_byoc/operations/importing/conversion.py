"""Turns a definition of the source into one for the warehouse."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import replace

from clickhouse_byoc.operations.importing.catalog import Table
from clickhouse_byoc.operations.importing.time_zones import Zoned, column_types, with_zoned_calls
from clickhouse_byoc.sql.definition import Definition, Item, plain_items
from clickhouse_byoc.sql.forms import Form
from clickhouse_byoc.sql.refusals import with_shared_engine
from clickhouse_byoc.warehouses.server.statements import literal

CLAUSES = ("SETTINGS", "COMMENT", "AS", "DEFINER", "SQL")
"""The clauses that can follow TTL."""
STORAGE_SETTINGS = ("storage_policy", "disk", "table_disk", "allow_remote_fs_zero_copy_replication")
ZONELESS = re.compile(r"DateTime(?:64\((\d+)\)|(?![\w(]))")
STATE_VERSION = re.compile(r"(?<=AggregateFunction\()\d+, ")


def zoned_expressions(table: Table, others: Iterable[Table], time_zone: str) -> Zoned:
    """Adds the time zone to the expressions in the table's definition.

    Leaves a view unchanged if a column is named after its expression, which would lose that column.
    """
    each = table.definition
    if not time_zone:
        return Zoned(each.text, is_complete=True)
    zoned = with_zoned_calls(each.text, time_zone, column_types(table, others))
    columns = each.body[each.columns_at].text if each.query and each.columns_at >= 0 else ""
    if zoned.text != each.text and re.search(r"`[^` ,]*\w\(", columns):
        return Zoned(each.text, is_complete=False)
    return zoned


def convert(each: Definition, time_zone: str) -> Definition:
    """`time_zone` is that of the source, or empty if the warehouse has the same."""
    if each.columns_at >= 0 and each.kind != "DICTIONARY":
        columns = each.body[each.columns_at]
        each = splice(each, columns.start, columns.end, with_time_zone(columns.text, time_zone))
    if each.kind == "TABLE" and each.engine == "Distributed":
        return on_warehouse_cluster(each)
    if each.kind not in ("TABLE", "MATERIALIZED VIEW") or not each.engine:
        return each
    each = keep_in_clause(each, "TTL", [rule for rule in clause(each, "TTL") if not moves(rule)])
    settings = [rule for rule in clause(each, "SETTINGS") if rule[0].text not in STORAGE_SETTINGS]
    each = keep_in_clause(each, "SETTINGS", settings)
    return replace(each, text=with_shared_engine(Form(each.text.encode())).text.decode())


def on_warehouse_cluster(each: Definition) -> Definition:
    """A warehouse is one shard, so the table needs no sharding key, and never queues rows."""
    _, database, table, *_ = each.arguments
    arguments = f"('default', {literal(database or each.database)}, {literal(table or '')})"
    return splice(each, each.storage[3].start, each.storage[3].end, arguments)


def clause(each: Definition, word: str) -> list[list[Item]]:
    """The rules of a table's TTL or SETTINGS. The assignments of a TTL rule belong to it."""
    own = [item for item in each.storage if not each.query or item.end < each.query[0].start]
    words = [item.text for item in own]
    if word not in words:
        return []
    rules: list[list[Item]] = [[]]
    for item in own[words.index(word) + 1 :]:
        if item.text in CLAUSES:
            break
        if item.text == ",":
            rules.append([])
        else:
            rules[-1].append(item)
    joined = rules[:1]
    for rule in rules[1:]:
        if word == "TTL" and continues_rollup(joined[-1], rule):
            joined[-1] = joined[-1] + rule
        else:
            joined.append(rule)
    return joined


def continues_rollup(previous: list[Item], rule: list[Item]) -> bool:
    """Whether a comma is within `GROUP BY a, b SET x = ..., y = ...`."""
    before, words = [item.text for item in previous], [item.text for item in rule]
    if "GROUP" not in before or {"GROUP", "TO", "RECOMPRESS", "WHERE", "+"} & set(words[:3]):
        return False
    return "SET" not in before or words[1:2] == ["="]


def moves(rule: list[Item]) -> bool:
    """Returns whether a TTL rule moves data to a disk or a volume, which the warehouse lacks."""
    return any(item.text == "TO" for item in rule)


def keep_in_clause(each: Definition, word: str, kept: list[list[Item]]) -> Definition:
    rules = clause(each, word)
    if kept == rules:
        return each
    start = each.text.rindex(f" {word} ", 0, rules[0][0].start)
    text = f" {word} " + ", ".join(map(each.source_of, kept)) if kept else ""
    return splice(each, start, rules[-1][-1].end, text)


def splice(each: Definition, start: int, end: int, text: str) -> Definition:
    return replace(each, text=each.text[:start] + text + each.text[end:])


def with_time_zone(text: str, time_zone: str) -> str:
    """Adds the zone to each DateTime type without one.

    Otherwise the same timestamp could fall on another day, and its row in another partition.
    """
    if not time_zone:
        return text
    for token in reversed(plain_items(text)):
        if text[token.start - 1 : token.start] != "." and (
            found := ZONELESS.match(text, token.start)
        ):
            precision = f"64({found[1]}, " if found[1] else "("
            zoned = f"DateTime{precision}{literal(time_zone)})"
            text = text[: found.start()] + zoned + text[found.end() :]
    return text


def difference(source: Table, target: Table, time_zone: str) -> str:
    """Returns why the rows of `source` do not fit `target`, or "" if they do."""
    theirs = {
        each.name: plain_type(with_time_zone(each.type, time_zone)) for each in source.columns
    }
    ours = {each.name: plain_type(each.type) for each in target.columns}
    types = column_types(source, ())

    def key(text: str, present: str) -> str:
        """Earlier releases have created the table without the zone."""
        return text if text == present else with_zoned_calls(text, time_zone, types).text

    facts = [
        ("the engine", source.family, target.family),
        ("PARTITION BY", key(source.partition_key, target.partition_key), target.partition_key),
        ("ORDER BY", key(source.sorting_key, target.sorting_key), target.sorting_key),
        *((f"column {name}", theirs.get(name, ""), ours.get(name, "")) for name in theirs | ours),
    ]
    return "; ".join(
        f"{what} is {there or 'missing'} in the source and {here or 'missing'} in the warehouse"
        for what, there, here in facts
        if re.sub(r"[\s()`]", "", there) != re.sub(r"[\s()`]", "", here)
    )


def plain_type(name: str) -> str:
    """Strips the version from an aggregate state type, because it depends on the server."""
    return STATE_VERSION.sub("", name)
