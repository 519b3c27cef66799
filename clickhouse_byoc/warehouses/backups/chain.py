"""Chains of full and incremental backups."""

from collections.abc import Iterable, Mapping
from datetime import datetime

from clickhouse_byoc.contract.backup import Backup, Place, RequestedType
from clickhouse_byoc.warehouses.backups.limits import BackupLimits


def choose_base(
    backup: Backup, others: Iterable[Backup], place: Place, limits: BackupLimits, now: datetime
) -> Backup | None:
    """None for a full backup: on request, if the chain is too old or too long, or after a failed
    attempt, which the base may have caused."""
    if backup.requested_type is RequestedType.FULL or backup.attempt > 0:
        return None
    by_name = {other.name: other for other in others}
    usable = [b for b in by_name.values() if b.done and not b.deleting and b.finished_at]
    here = [b for b in usable if b.place == place and b.warehouse == backup.warehouse]
    if not here:
        return None
    newest = max(here, key=finish_order)
    if newest.chain >= limits.longest_chain:
        return None
    below = bases(newest, by_name)
    root = below[-1] if below else newest
    complete = len(below) == newest.chain - 1 and all(base.done for base in below)
    young = root.started_at is not None and now - root.started_at < limits.full_every
    return newest if complete and young else None


def finish_order(backup: Backup) -> tuple[datetime, str]:
    """Sort key for finished backups, by age."""
    return (backup.finished_at or backup.created_at, backup.name)


def bases(backup: Backup, by_name: Mapping[str, Backup]) -> list[Backup]:
    """Existing base backups that a restore also reads, nearest first."""
    found: list[Backup] = []
    seen = {backup.name}
    name = backup.base
    while name and name in by_name and name not in seen:
        seen.add(name)
        found.append(by_name[name])
        name = by_name[name].base
    return found


def dependents(backup: Backup, backups: Iterable[Backup]) -> list[Backup]:
    """Finished or running backups that depend on it, directly or indirectly."""
    everything = list(backups)
    by_name = {each.name: each for each in everything}
    return [
        each
        for each in everything
        if (each.done or each.running) and any(b.name == backup.name for b in bases(each, by_name))
    ]
