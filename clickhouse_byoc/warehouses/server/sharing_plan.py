"""Checks whether the local tables of one or more replicas can become one replicated database."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from clickhouse_byoc.warehouses.server.sharing_statements import INNER, MOVING

HIDDEN = "[HIDDEN]"


class NotShareableError(Exception):
    """The database cannot be shared; the message says why."""


class NotYetError(NotShareableError):
    """The obstacle is temporary and needs no action from a user."""


@dataclass(frozen=True, kw_only=True)
class LocalTable:
    rid: str
    database: str
    stored_as: str
    engine: str
    uuid: str
    definition: str
    """The definition as it would be in the replicated database."""
    rows: int = 0
    changing: bool = False
    """The table has unfinished mutations, which its parts do not show yet."""
    patched: bool = False
    path: str = ""
    """The table's path in Keeper, if it is replicated."""
    replicas: int = 0

    @property
    def name(self) -> str:
        return MOVING.sub("", self.stored_as)

    @property
    def is_moving(self) -> bool:
        return self.name != self.stored_as


@dataclass(frozen=True, kw_only=True)
class PartSeen:
    name: str
    partition: str
    active: bool
    hash: str


def check_tables(tables: Sequence[LocalTable], shared: Mapping[str, str], *, begun: bool) -> None:
    """`shared` has the definitions in the replicated database, if that exists. Once sharing has
    `begun`, they may be those of these tables."""
    first: dict[str, LocalTable] = {}
    for table in tables:
        name, other = table.name, first.setdefault(table.name, table)
        if HIDDEN in table.definition:
            raise NotShareableError(f"ClickHouse does not reveal the secret in table {name}")
        if table.patched:
            raise NotShareableError(f"table {name} has lightweight updates: run APPLY PATCHES")
        if table.changing:
            raise NotYetError(f"table {name} has an unfinished mutation")
        if table.is_moving or name.startswith("."):
            continue
        if not other.is_moving and other.definition != table.definition:
            raise NotShareableError(f"replica {table.rid} has its own table {name}")
        if name in shared and not begun and (table.rows or shared[name] != table.definition):
            raise NotShareableError(f"the warehouse has another table {name}: rename or drop one")
    for copies in copies_of(tables):
        check_copies(copies)
    filled = [copies[0] for copies in copies_of(tables) if any(one.rows for one in copies)]
    for table in filled:
        twin = next(one for one in filled if one.name == table.name)
        if twin is not table:
            raise NotShareableError(f"replica {table.rid} has its own table {table.name}")


def check_copies(copies: Sequence[LocalTable]) -> None:
    """A replica that is left out may have rows that the others lack, and would keep the old
    ones."""
    table = copies[0]
    if table.path and table.replicas != len(copies):
        raise NotYetError(
            f"table {table.name} has {table.replicas} replicas, of which {len(copies)} respond"
        )


def copies_of(tables: Iterable[LocalTable]) -> list[list[LocalTable]]:
    """Tables that have the same rows, because they replicate each other."""
    groups: dict[tuple[str, ...], list[LocalTable]] = defaultdict(list)
    for table in tables:
        place = (table.path,) if table.path else (table.rid, table.database)
        groups[table.name, *place].append(table)
    return list(groups.values())


def source_of(copies: Sequence[LocalTable], writers: Sequence[str]) -> LocalTable:
    """The copy whose parts are moved. After an interruption it is the same one."""
    marks = [MOVING.search(table.stored_as) for table in copies]
    begun = [mark[1] for mark in marks if mark and mark[1]]
    for rid in begun[:1] or writers:
        for table in copies:
            if table.rid == rid:
                return table
    raise NotYetError(f"no replica that can write has table {copies[0].name}")


def target_of(table: LocalTable, old: Iterable[LocalTable], new: Mapping[str, str]) -> str:
    """Inner tables are named after the UUID of their view. `new` has the UUIDs by name."""
    for view in old:
        if table.name == INNER + view.uuid and view.name in new:
            return INNER + new[view.name]
    if table.name not in new:
        raise NotShareableError(f"table {table.name} has no counterpart in the shared database")
    return table.name


def partitions_left(name: str, source: Iterable[PartSeen], target: Sequence[PartSeen]) -> list[str]:
    """Returns the partitions still to attach after an interruption. A partition is attached in one
    step, and its parts keep their hash. The target forgets them some minutes after merging them."""
    wanted: dict[str, Counter[str]] = defaultdict(Counter)
    for part in source:
        if part.active:
            wanted[part.partition][part.hash] += 1
    left = []
    for partition, hashes in wanted.items():
        there = [part for part in target if part.partition == partition]
        found = Counter(part.hash for part in there)
        if hashes <= found:
            continue
        if hashes & found or not all(part.name.endswith("_0") for part in there):
            raise NotShareableError(
                f"moving table {name} was interrupted: compare its rows with the shared database,"
                " then drop it"
            )
        left.append(partition)
    return left
