"""Gives a new warehouse an identity of its own, and frees those whose objects are all gone."""

import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import partial

from clickhouse_byoc.clouds.object_store import ObjectStore
from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.separation import account_prefix
from clickhouse_byoc.controller.backups.interfaces import BackupTools
from clickhouse_byoc.controller.cluster import Cluster, Ledger
from clickhouse_byoc.warehouses.identities import (
    UNKNOWN_HOLDER,
    accounts_in_use,
    choose_account,
    holder_of,
)

EVERY = timedelta(seconds=4)
"""A check reads only the cache, unless a review is due."""
REVIEW_INTERVAL = timedelta(minutes=10)
WRITING = threading.Lock()
"""Saves repeated attempts. It is the ledger's version that keeps two writers apart."""


def assign_identity(warehouse: Warehouse, cluster: Cluster, store: ObjectStore) -> str | None:
    """Records an account for the warehouse in the ledger, and returns it. Returns None if it cannot
    have one. Replicas that outlived an earlier object keep theirs, which reaches their data."""
    identities, deployment = cluster.identities, cluster.deployment()
    if not warehouse.service_account and (running := identities.account_of_replicas(warehouse)):
        return running
    with WRITING:
        ledger = identities.read(warehouse.namespace, fresh=True)
        holders = dict(ledger.holders) | accounts_in_use(ledger.holders, ledger.warehouses)
        choose = partial(choose_account, warehouse, deployment.identities, holders)
        while (account := choose(ledger.warehouses)) and account not in holders:
            is_usable = warehouse.service_account or is_empty(account, deployment, store)
            holders[account] = holder_of(warehouse) if is_usable else UNKNOWN_HOLDER
        identities.write(ledger, holders | ({account: holder_of(warehouse)} if account else {}))
    return account


def is_empty(account: str, deployment: Deployment, store: ObjectStore) -> bool:
    places = (
        Place(bucket=each, prefix=account_prefix(account))
        for each in deployment.identities[account]
    )
    return all(map(store.is_empty, places))


@dataclass(kw_only=True)
class IdentityReview:
    """Keeps the ledger current, so that commands can tell whether an identity is free."""

    cluster: Cluster
    tools: BackupTools
    namespace: str
    clock: Callable[[], datetime]
    last: tuple[datetime, object] | None = None
    """When the last review began, and the warehouses and backups that existed then."""

    def due(self) -> Mapping[str, Callable[[], None]]:
        return {"identities": self.check} if self.cluster.deployment().identities else {}

    def check(self) -> None:
        """Asks the buckets again when a warehouse, or a backup of a deleted one, is gone."""
        now, cached = self.clock(), self.cluster.identities.read(self.namespace, fresh=False)
        names = {each.name for each in cached.warehouses if each.finalizing}
        backups = self.tools.objects.backups(self.namespace)
        left = [each for each in backups if each.place and each.warehouse not in names]
        objects = ({each.uid for each in cached.warehouses}, len(left))
        if self.last is None or self.last[1] != objects or now - self.last[0] >= REVIEW_INTERVAL:
            self.review(self.cluster.identities.read(self.namespace, fresh=True))
            self.last = (now, objects)

    def review(self, ledger: Ledger) -> None:
        """Only the first review looks for objects of accounts that the ledger calls free."""
        deployment = self.cluster.deployment()
        holders = accounts_in_use(ledger.holders, ledger.warehouses)
        doubtful = deployment.identities if self.last is None else ledger.holders
        for account in [each for each in doubtful if each not in holders]:
            if account not in deployment.identities or not is_empty(
                account, deployment, self.tools.store
            ):
                holders[account] = ledger.holders.get(account, UNKNOWN_HOLDER)
        with WRITING:
            self.cluster.identities.write(ledger, holders)
