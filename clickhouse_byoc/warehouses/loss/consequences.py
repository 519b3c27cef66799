"""Effects of an open data loss on the warehouse's condition, its backups and its replicas."""

from collections.abc import Iterable
from datetime import datetime, timedelta

from clickhouse_byoc.contract.backup import Backup
from clickhouse_byoc.contract.loss import TableLoss
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.warehouses.backups.chain import finish_order
from clickhouse_byoc.warehouses.lifecycle.status import Condition

MAX_TABLES_SHOWN, MAX_PARTITIONS_SHOWN = 5, 3
MAX_NOTICE_DELAY = timedelta(minutes=15)
"""A backup that ended this shortly before a loss was noticed may already lack the rows."""


def loss_conditions(warehouse: Warehouse) -> list[Condition]:
    """Returns a condition only while a loss is open."""
    loss, name = warehouse.loss, warehouse.name
    tables = sorted(loss.open_tables, key=lambda table: (not table.lacks_rows, table.name))
    if not tables:
        return []
    found = "; ".join(map(describe_table, tables[:MAX_TABLES_SHOWN]))[:1400]
    if len(tables) > MAX_TABLES_SHOWN:
        found += f"; and {len(tables) - MAX_TABLES_SHOWN} more tables"
    accept = f"`byoc warehouse acknowledge-loss {name}`"
    if not any(table.lacks_rows for table in tables):
        reason, advice = "PartsRestored", f"Check the rows, then run {accept}."
    elif not any(table.lost for table in tables):
        reason = "PartsUnavailable"
        advice = how_parts_return(name) if loss.id else why_parts_stay(tables[0])
    elif loss.holders:
        reason = "PartsLost"
        advice = (
            f"When the bucket has their objects, `byoc warehouse restore-parts {name}` brings the"
            f" rows back. Otherwise load them again or restore a backup, then run {accept}."
        )
    else:
        reason = "PartsLost"
        advice = f"Load the rows again or restore a backup, then run {accept}."
    if any(table.lacks_rows for table in tables):
        advice = f"Reads and mutations are refused while rows are missing. {advice}"
    return [Condition(type="DataIntact", holds=False, reason=reason, message=f"{found}. {advice}")]


def why_parts_stay(table: TableLoss) -> str:
    """A read-only replica never merges. If it has the sources of a merged part that the others have
    lost, all of them wait for each other."""
    alter = f"ALTER TABLE {table.name}"
    return (
        "ClickHouse gives the parts up within a minute, unless another replica has their rows. Then"
        " start the services that do not run: `byoc service list` shows them. If all run, let"
        f" read-only replicas merge with {alter} MODIFY SETTING always_fetch_merged_part = 0, and"
        f" afterwards run {alter} RESET SETTING always_fetch_merged_part."
    )


def how_parts_return(warehouse: str) -> str:
    return (
        "The parts return by themselves when the bucket serves their objects, and a service that"
        f" writes runs. `byoc warehouse undo-sweep {warehouse} --missing` restores deleted objects."
        f" If they are gone for good, `byoc warehouse acknowledge-loss {warehouse}` gives the parts"
        " up."
    )


def describe_table(table: TableLoss) -> str:
    if table.dropped:
        return (
            f"Table {table.name} vanished from every running replica, as after a refused DROP"
            " DATABASE, and returns empty unless a stopped replica has its rows"
        )
    names = (*(part.name for part in table.parts), *table.awaited)
    partitions = sorted({name.partition("_")[0] for name in names})
    where = ", ".join(partitions[:MAX_PARTITIONS_SHOWN])
    if len(partitions) > MAX_PARTITIONS_SHOWN:
        where += f" and {len(partitions) - MAX_PARTITIONS_SHOWN} more"
    where = f"partition ID {where}" if partitions else "an unknown partition"
    if not table.lost:
        return f"Table {table.name} lacks parts in {where} that could not be read"
    restored = sum(part.restored for part in table.parts)
    count = f"{table.lost} part{'s' if table.lost > 1 else ''}"
    return f"Table {table.name} lost {count} in {where}" + (
        f" ({restored} restored)" if restored else ""
    )


def missing_from_backups(warehouse: Warehouse | None) -> list[str]:
    tables = warehouse.loss.tables if warehouse else ()
    return [
        f"the lost {'rows' if table.dropped else 'parts'} of {table.name}"
        for table in tables
        if table.lacks_rows
    ]


def last_complete_backup(backups: Iterable[Backup], lost_since: datetime | None) -> list[str]:
    """Names the newest backup that certainly has the lost rows, if there is one."""
    if lost_since is None:
        return []
    before = lost_since - MAX_NOTICE_DELAY
    whole = [b for b in backups if b.good and b.finished_at and b.finished_at <= before]
    return [max(whole, key=finish_order).name] if whole else []


def why_replica_stays(warehouse: Warehouse | None, rid: str) -> str:
    """Returns an empty string if the replica may be removed."""
    if warehouse is None or rid not in warehouse.loss.holders:
        return ""
    return (
        "it has broken parts of tables that lack rows. The condition DataIntact in `byoc status`"
        " says how they return, and how to give them up"
    )
