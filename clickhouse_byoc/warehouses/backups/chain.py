"""Chains of full and incremental backups."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from itertools import pairwise

from clickhouse_byoc.contract.backup import Backup, RequestedType
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.warehouses.backups.limits import BackupLimits

MIN_BRANCH_GAP = timedelta(hours=10)
"""A branch of hourly backups is longer than this."""


def choose_base(
    backup: Backup, others: Iterable[Backup], place: Place, limits: BackupLimits, now: datetime
) -> Backup | None:
    """Returns None for a full backup: on request, if the chain is too old, if a part of it is to
    be deleted, or after a failed attempt, which the base may have caused."""
    if backup.requested_type is RequestedType.FULL or backup.attempt > 0:
        return None
    by_name = {other.name: other for other in others}
    usable = [b for b in by_name.values() if b.done and not b.deleting and b.finished_at]
    here = [b for b in usable if b.place == place and b.warehouse == backup.warehouse]
    if not here:
        return None
    newest = max(here, key=finish_order)
    below = bases(newest, by_name)
    root = below[-1] if below else newest
    lasting = all(base.done and not base.given_up for base in below)
    complete = len(below) == newest.chain - 1 and lasting
    young = root.started_at is not None and now - root.started_at < limits.full_every
    if not (complete and young):
        return None
    return newest if newest.chain < limits.longest_chain else branch_point([newest, *below], limits)


def branch_point(chain: Sequence[Backup], limits: BackupLimits) -> Backup:
    """Returns the base with which a chain that is too long continues: the last backup that began a
    branch itself, or the full one. So hourly backups need only one full backup a week."""
    for backup, base in pairwise(chain):
        began_branch = backup.created_at - base.created_at >= MIN_BRANCH_GAP
        if began_branch and backup.chain <= limits.longest_chain // 2:
            return backup
    return chain[-1]


def finish_order(backup: Backup) -> tuple[datetime, str]:
    return (backup.finished_at or backup.created_at, backup.name)


def bases(backup: Backup, by_name: Mapping[str, Backup]) -> list[Backup]:
    """Existing base backups that a restore also reads, nearest first."""
    found: list[Backup] = []
    seen = {backup.name}
    base = base_of(backup, by_name)
    while base is not None and base.name not in seen:
        seen.add(base.name)
        found.append(base)
        base = base_of(base, by_name)
    return found


def base_of(backup: Backup, by_name: Mapping[str, Backup]) -> Backup | None:
    """A base that was found in the bucket after another backup took its name is named after its
    folder."""
    named, started_at = by_name.get(backup.base), backup.started_at or backup.created_at
    if not backup.base or (named and named.place == backup.place and named.created_at < started_at):
        return named
    renamed = [
        each
        for each in by_name.values()
        if each.name == each.found_in
        and each.name.startswith(f"{backup.base}-")
        and (each.place, each.chain) == (backup.place, backup.chain - 1)
        and each.created_at <= started_at
    ]
    return max(renamed, key=finish_order, default=named)


def dependents(backup: Backup, backups: Iterable[Backup]) -> list[Backup]:
    """Returns the finished or running backups that depend on this one, directly or indirectly."""
    everything = list(backups)
    by_name = {each.name: each for each in everything}
    return [
        each
        for each in everything
        if (each.done or each.running) and any(b.name == backup.name for b in bases(each, by_name))
    ]
