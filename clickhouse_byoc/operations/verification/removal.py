"""Removes the objects of runs, with their data and backups."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass

from clickhouse_byoc.contract.names import NAMESPACE, WAREHOUSE_LABEL
from clickhouse_byoc.contract.verification import DATA_LEFT, copy_of, is_named_after
from clickhouse_byoc.errors import NotFoundError, OperationError
from clickhouse_byoc.operations.cluster import CLAIM, CONFIG_MAP, EVENT, POD, Cluster
from clickhouse_byoc.operations.verification.ownership import RunCluster, find_owned
from clickhouse_byoc.operations.verification.polling import Poller


@dataclass(frozen=True, kw_only=True)
class Removal:
    left: tuple[str, ...] = ()
    """Objects in the cluster that still exist, or why that is not known."""
    data_left: tuple[str, ...] = ()
    """Folders in the data bucket that the controller could not erase, and why."""

    @property
    def is_complete(self) -> bool:
        return not self.left and not self.data_left


def remove_run(cluster: Cluster, run: str, poller: Poller) -> Removal:
    """Safe to repeat. Once the objects are deleted, the controller continues on its own."""
    own = RunCluster(cluster, run)
    try:
        left = poller.settle(
            lambda: delete(own, run, poller), lambda left: not left, poller.timeout
        )
        events = cluster.list(EVENT, NAMESPACE, fields={"reason": DATA_LEFT})
        if not left:
            with suppress(NotFoundError):
                own.delete(CONFIG_MAP, run, NAMESPACE)
    except OperationError as error:
        return Removal(left=(f"objects of {run} ({error.problem})",))
    told = {e["message"] for e in events if is_named_after(run, e["involvedObject"]["name"])}
    return Removal(left=tuple(left), data_left=tuple(sorted(told)))


def delete(cluster: Cluster, run: str, poller: Poller) -> list[str]:
    """Returns what still exists. The heartbeat stays until the end, for the next run to find."""
    found = [each for each in find_owned(cluster, run) if each.kind != CONFIG_MAP]
    for each in found:
        if "deletionTimestamp" not in each.document["metadata"]:
            with suppress(NotFoundError):
                cluster.delete(each.kind, each.name, NAMESPACE)
    left = [str(each) for each in found] or [
        f"{kind.name} {document['metadata']['name']}"
        for kind in (POD, CLAIM)
        for warehouse in (run, copy_of(run))
        for document in cluster.list(kind, NAMESPACE, labels={WAREHOUSE_LABEL: warehouse})
    ]
    if left:
        poller.show(f"waiting for {', '.join(left)}")
    return left
