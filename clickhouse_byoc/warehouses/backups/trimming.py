"""Shortens the table statistics in the status of older hourly backups.

A warehouse has some 200 of them, which would fill etcd and the controller's memory. A restore reads
the whole statistics from the backup's record in the bucket.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from itertools import pairwise

from clickhouse_byoc.contract.backup import Backup, Trigger
from clickhouse_byoc.warehouses.backups.chain import finish_order

TRIM_AFTER = timedelta(hours=8)
MAX_GAP = timedelta(hours=5)
"""A backup whose successor is further away is one of few."""
MAX_UNTRIMMED_TABLES = 20


def trimmed_backups(backups: Sequence[Backup], now: datetime) -> Iterator[Backup]:
    """Yields the backups to trim, oldest first. Each keeps the tables that its successor lacks, so
    that the last backup of a dropped table can be found."""
    done = sorted((each for each in backups if each.done and not each.deleting), key=finish_order)
    for backup, successor in pairwise(done):
        is_large = len(backup.tables) > MAX_UNTRIMMED_TABLES and not backup.trimmed_tables
        is_recorded = backup.trigger is Trigger.SCHEDULE and not backup.finalizing
        is_one_of_many = successor.created_at - backup.created_at <= MAX_GAP
        is_old = now - backup.created_at >= TRIM_AFTER
        if not (is_large and is_recorded and is_one_of_many and is_old) or successor.trimmed_tables:
            continue
        later = {(each.database, each.table) for each in successor.tables}
        listed_again = [each for each in backup.tables if (each.database, each.table) in later]
        if listed_again:
            yield replace(
                backup,
                tables=tuple(t for t in backup.tables if (t.database, t.table) not in later),
                trimmed_tables=len(listed_again),
                trimmed_rows=sum(each.rows for each in listed_again),
            )
