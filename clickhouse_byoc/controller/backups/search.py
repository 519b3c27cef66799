"""Searches the buckets for backups without an object: at startup, hourly, and when an object
disappears."""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from functools import partial

import structlog

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.contract.separation import SHARED_PREFIX
from clickhouse_byoc.controller.backups.interfaces import keys_of
from clickhouse_byoc.controller.backups.records import BackupRecords
from clickhouse_byoc.warehouses.backups.bucket_record import bucket_roots

CHECK_INTERVAL = timedelta(seconds=5)
"""A check reads only the cache, unless a search is due."""
SEARCH_INTERVAL = timedelta(hours=1)
RETRY_INTERVAL = timedelta(minutes=1)

log = structlog.get_logger("controller")


@dataclass(kw_only=True)
class BackupSearch:
    records: BackupRecords
    clock: Callable[[], datetime]
    places: dict[str, Place] = field(default_factory=dict)
    """Places of the backups at the last check, by UID."""
    roots: dict[Place, datetime] = field(default_factory=dict)
    """When each bucket is listed next."""
    due: dict[Place, datetime] = field(default_factory=dict)
    """Folders of warehouses that have yet to be searched."""

    def check(self) -> None:
        now, records = self.clock(), self.records
        objects, namespace = records.tools.objects, records.namespace
        places = {b.uid: b.place for b in objects.backups(namespace) if b.place is not None}
        self.due |= {place: now for uid, place in self.places.items() if uid not in places}
        self.places = places
        roots = bucket_roots(records.cluster.deployment(), objects.warehouses(namespace))
        self.roots = {root: self.roots.get(root, now) for root in roots}
        for root in [root for root, moment in self.roots.items() if moment <= now]:
            is_listed = succeeds(partial(self.list_root, now=now), root)
            self.roots[root] = now + (SEARCH_INTERVAL if is_listed else RETRY_INTERVAL)
        for place in [place for place, moment in self.due.items() if moment <= now]:
            self.due[place] = now + RETRY_INTERVAL
            if succeeds(records.find_in, place):
                del self.due[place]

    def list_root(self, root: Place, now: datetime) -> None:
        tools = self.records.tools
        keys = keys_of(tools, self.records.namespace, root)
        for folder in tools.store.folders(root, keys, SHARED_PREFIX):
            self.due[replace(root, prefix=f"{root.prefix}{folder}/backups/")] = now


def succeeds(search: Callable[[Place], object], place: Place) -> bool:
    try:
        search(place)
    except ClusterError as error:
        log.warning("cannot search for backups", bucket=place.bucket, error=str(error))
        return False
    return True


async def search_forever(search: BackupSearch, may_act: Callable[[], bool]) -> None:
    while True:
        try:
            if may_act():
                await asyncio.to_thread(search.check)
        except ClusterError as error:
            log.warning("cannot search for backups", error=str(error))
        except Exception:
            log.exception("unexpected error while searching for backups")
        await asyncio.sleep(CHECK_INTERVAL.total_seconds())
