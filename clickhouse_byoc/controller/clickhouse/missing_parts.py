"""Reads which parts one replica has set aside, lacks or has given up."""

from collections import defaultdict
from collections.abc import Mapping
from contextlib import suppress

from clickhouse_byoc.contract.loss import Loss
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Row, Sql
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.warehouses.loss import statements
from clickhouse_byoc.warehouses.loss.record import TableReport, part_in
from clickhouse_byoc.warehouses.server.parts import uncovered_parts

NO_LOSS = Loss()


def read_replica(sql: Sql, login: Login, address: str, loss: Loss) -> dict[str, TableReport]:
    """Reads the broken and lost parts of each table. A part that is given up meanwhile is either
    still missing or counted, and the names are at least as new as the counters."""
    broken, missing = read_missing(sql, login, address, loss)
    counts = sql.rows(login, address, statements.COUNTS)
    named = {each.uuid: each.counted - each.lost + len(each.parts) for each in loss.tables}
    empty: Mapping[str, list[str]] = {}
    logged: Mapping[str, list[str]] = {}
    if any(row["lost"] and row["lost"] != named.get(row["id"]) for row in counts):
        empty = names_by("id", sql.rows(login, address, statements.EMPTY_PARTS))
        with suppress(RejectedError):  # the log is created with its first row
            statement = statements.logged_losses(loss.logs_since)
            logged = names_by("table", sql.rows(login, address, statement))
    return {
        row["id"]: TableReport(
            database=row["database"],
            table=row["table"],
            path=row["path"],
            counted=row["lost"] if row["known"] else None,
            broken=broken.get(row["id"], {}),
            missing=missing.get(row["id"], ()),
            checking=bool(row["checking"]),
            empty=empty.get(row["id"], ()),
            logged=logged.get(f"{row['database']}.{row['table']}", ()),
        )
        for row in counts
    }


def read_missing(
    sql: Sql, login: Login, address: str, loss: Loss = NO_LOSS
) -> tuple[dict[str, dict[str, str]], dict[str, list[str]]]:
    """Returns, by table, the folder of each broken copy, and the parts that the replica lacks among
    these and the awaited ones."""
    folders = names_by("id", sql.rows(login, address, statements.BROKEN_PARTS))
    broken = {
        uuid: {part: each for each in names if (part := part_in(each))}
        for uuid, names in folders.items()
    }
    set_aside = {(uuid, part) for uuid, parts in broken.items() for part in parts}
    set_aside |= {(table.uuid, part) for table in loss.tables for part in table.awaited}
    queue = sql.rows(login, address, statements.WANTED_PARTS) if set_aside else []
    wanted = names_by("id", [row for row in queue if (row["id"], row["name"]) in set_aside])
    if not wanted:
        return broken, {}
    held = names_by("id", sql.rows(login, address, statements.PARTS_BESIDE_WANTED))
    missing = {uuid: uncovered_parts(parts, held[uuid]) for uuid, parts in wanted.items()}
    return broken, {uuid: parts for uuid, parts in missing.items() if parts}


def read_tables(sql: Sql, login: Login, address: str) -> dict[str, TableReport]:
    """Returns the names and paths of the replicated tables, without asking Keeper."""
    return {
        row["id"]: TableReport(database=row["database"], table=row["table"], path=row["path"])
        for row in sql.rows(login, address, statements.PATHS)
    }


def names_by(column: str, rows: list[Row]) -> defaultdict[str, list[str]]:
    names = defaultdict(list)
    for row in rows:
        names[row[column]].append(row["name"])
    return names
