"""Chooses the broken copies that return under their own names, and has the SQL for it.

ATTACH gives a part a new name, so mutations that are under way would skip it, and its rows would
replace newer ones in a ReplacingMergeTree. So the attached copy is detached again at once, and the
server's own log entry is repeated with the old name.
"""

import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.loss import TableLoss
from clickhouse_byoc.warehouses.loss.record import TableReport
from clickhouse_byoc.warehouses.server.parts import part_from
from clickhouse_byoc.warehouses.server.sharing_statements import table_in
from clickhouse_byoc.warehouses.server.statements import literal

ATTACH_ENTRY = re.compile(
    r"^source replica: (?P<replica>.*)\nblock_id: .*\nattach\n(?P<part>.+)$", re.MULTILINE
)
MERGE_LIMIT = "max_replicated_merges_in_queue"
DROPS = frozenset({"DROP_RANGE", "DROP_PART", "REPLACE_RANGE"})


@dataclass(frozen=True, kw_only=True)
class Return:
    """The way of one copy. It is stored in Keeper before each step that cannot be repeated."""

    uuid: str
    rid: str
    part: str
    folder: str
    after_entry: str
    """The newest entry of the table's replication log before the ATTACH."""
    entry: str = ""
    """The text of the entry that the ATTACH has written."""
    is_detached: bool = False
    is_announced: bool = False

    @property
    def id(self) -> str:
        return f"{self.uuid}-{self.rid}-{self.part}"

    @property
    def attached_as(self) -> str:
        found = ATTACH_ENTRY.search(self.entry)
        return found["part"] if found else ""

    @property
    def announcement(self) -> str:
        """Each replica then attaches a detached part with this checksum, or fetches the part."""
        return self.entry.replace(f"\nattach\n{self.attached_as}\n", f"\nattach\n{self.part}\n")

    def find_entry(self, entries: Iterable[str]) -> str:
        """Returns the entry of the ATTACH, or an empty string unless exactly one can be it."""
        partition = part_from(self.part).partition
        own = [
            entry
            for entry in entries
            if (found := ATTACH_ENTRY.search(entry))
            and (found["replica"], part_from(found["part"]).partition) == (self.rid, partition)
        ]
        return own[0] if len(own) == 1 else ""

    def was_detached(self, entries: Iterable[str]) -> bool:
        return bool(self.entry) and any(f"\ndetach\n{self.attached_as}\n" in e for e in entries)


def copies_to_return(table: TableLoss, report: TableReport) -> dict[str, str]:
    """Returns the folder of each copy. Once ClickHouse has given up a part, a copy may be the empty
    part that it has put in its place."""
    parts = set(table.awaited).intersection(report.missing, report.broken) - {*table.acknowledged}
    folders = {} if table.lost else {part: report.broken[part] for part in sorted(parts)}
    return {part: name for part, name in folders.items() if not name.startswith("attaching_")}


def fetches_in(queue: Iterable[Mapping[str, Any]]) -> set[str]:
    return {row["name"] for row in queue if row["type"] == "GET_PART"}


def may_announce(queue: Collection[Mapping[str, Any]], part: str) -> bool:
    """A replica forgets the fetch of a part when it carries out a drop that covers it."""
    return part in fetches_in(queue) and not any(row["type"] in DROPS for row in queue)


def of_table(database: str, table: str) -> str:
    return f"database = {literal(database)} AND table = {literal(table)}"


def read_queue(database: str, table: str) -> str:
    where = of_table(database, table)
    return f"SELECT type, new_part_name AS name FROM system.replication_queue WHERE {where}"  # noqa: S608 - quoted


def read_parts(database: str, table: str) -> str:
    return f"SELECT name FROM system.parts WHERE active AND {of_table(database, table)}"  # noqa: S608 - quoted


def read_detached(database: str, table: str) -> str:
    return f"SELECT name FROM system.detached_parts WHERE {of_table(database, table)}"  # noqa: S608 - quoted


def read_renames(database: str, table: str) -> str:
    """An attached part counts as having the present column names, and would lose the values."""
    return (
        f"SELECT mutation_id FROM system.mutations WHERE {of_table(database, table)}"  # noqa: S608 - quoted
        " AND NOT is_done AND match(command, '^[(]?RENAME COLUMN')"
    )


def read_running(name: str) -> str:
    return f"SELECT query_id FROM system.processes WHERE query_id = {literal(name)}"  # noqa: S608 - quoted


def read_merge_limit(database: str, table: str) -> str:
    """The value is empty unless the table has its own."""
    return (
        f"SELECT extract(engine_full, ' {MERGE_LIMIT} = [^0-9]?([0-9]+)') AS value"  # noqa: S608 - quoted
        f" FROM system.tables WHERE database = {literal(database)} AND name = {literal(table)}"
    )


def set_merge_limit(database: str, table: str, limit: str) -> str:
    """With 0, no replica assigns merges. SYSTEM STOP MERGES would only keep them from running."""
    change = f"MODIFY SETTING {MERGE_LIMIT} = {limit}" if limit else f"RESET SETTING {MERGE_LIMIT}"
    return f"ALTER TABLE {table_in(database, table)} {change}"


def set_sends(database: str, table: str, *, stopped: bool) -> str:
    return f"SYSTEM {'STOP' if stopped else 'START'} REPLICATED SENDS {table_in(database, table)}"


def detach(database: str, table: str, part: str) -> str:
    return f"ALTER TABLE {table_in(database, table)} DETACH PART {literal(part)}"


def check_part(database: str, table: str, part: str) -> str:
    """The server sets the part aside again if it cannot read all of it."""
    return f"CHECK TABLE {table_in(database, table)} PART {literal(part)}"
