"""The first phase of `byoc destroy`: deletes pipes, services, warehouses and backups while their
controller still runs and can remove their finalizers.

The engine knows only the ones created with the deployment. Any other would block the deletion of
the namespace forever. The files of backups stay in their bucket.
"""

from __future__ import annotations

import time
from collections.abc import Collection
from contextlib import suppress
from typing import TYPE_CHECKING

from clickhouse_byoc.contract.names import KEEP_FILES, NAMESPACE, SKIP_LAST_BACKUP
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.contract.outline import outline_from
from clickhouse_byoc.contract.service_status import BACKED_UP
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.errors import KubeconfigError, NoClusterError, NotFoundError, OperationError
from clickhouse_byoc.operations import waiting
from clickhouse_byoc.operations.deployments.last_backups import LastBackup, last_backups
from clickhouse_byoc.operations.deployments.listener import Listener
from clickhouse_byoc.operations.services.state import WITHOUT_LAST_BACKUP
from clickhouse_byoc.scaling.steps import Reason

if TYPE_CHECKING:
    from clickhouse_byoc.contract.documents import Document
    from clickhouse_byoc.operations.cluster import Cluster, Kind
    from clickhouse_byoc.operations.deployments.deployment import Deployment

SYSTEM, CONTROLLER = "byoc-system", "controller"
REMOVAL_TIMEOUT_S = 20 * 60.0
"""The time limit for services, which may wait for running queries and for a last backup."""
RELEASE_TIMEOUT_S = 60.0
FORGET_CLUSTER = "PULUMI_K8S_DELETE_UNREACHABLE"
"""With this variable, the engine takes the objects of an unreachable cluster for deleted."""


def delete_services(
    deployment: Deployment,
    listener: Listener,
    *,
    last_backup: bool = True,
    doomed_buckets: Collection[str] = (),
) -> None:
    """Can be repeated at any time. Does nothing without a cluster. A warehouse gets no last backup
    if that would be deleted with one of the `doomed_buckets`."""
    from clickhouse_byoc.operations.cluster import BACKUP, PIPE, SERVICE, WAREHOUSE

    cluster = reachable_cluster(deployment, listener)
    if cluster is None:
        return
    # A replication slot that nobody reads fills the disk of its database.
    with_slot = [
        each for each in list_objects(cluster, PIPE) if "postgres" in each["spec"]["source"]
    ]
    remove(cluster, PIPE, names(with_slot), listener)
    services = list_objects(cluster, SERVICE)
    found = parse_readable(outline_from, services)
    pointless = backed_up_to(cluster, doomed_buckets)
    for each in found:
        if each.is_primary and (not last_backup or each.warehouse in pointless):
            with suppress(NotFoundError):
                cluster.patch(SERVICE, each.name, NAMESPACE, WITHOUT_LAST_BACKUP)
    remove(cluster, SERVICE, sorted(each.name for each in found if not each.is_primary), listener)
    for kind in (SERVICE, WAREHOUSE, PIPE):
        remove(cluster, kind, names(list_objects(cluster, kind)), listener)
    # The others are deleted with the namespace. Before that, the controller would rediscover them.
    held = [each for each in list_objects(cluster, BACKUP) if each["metadata"].get("finalizers")]
    remove(cluster, BACKUP, names(held), listener)


def backed_up_to(cluster: Cluster, buckets: Collection[str]) -> set[str]:
    """Returns the warehouses whose backups go to one of the buckets. On Azure, the state names an
    account, and a warehouse names ACCOUNT.CONTAINER."""
    from clickhouse_byoc.operations.cluster import WAREHOUSE
    from clickhouse_byoc.operations.warehouses.identities import find_deployment

    if not buckets:
        return set()
    deployment = find_deployment(cluster)
    return {
        each.name
        for each in parse_readable(requested_warehouse, list_objects(cluster, WAREHOUSE))
        if (name := deployment.backup_bucket_of(each))
        and (name in buckets or name.partition(".")[0] in buckets)
    }


def warehouses_in_cluster(deployment: Deployment) -> list[str] | None:
    """Returns None if the deployment has a cluster whose warehouses are unknown."""
    from clickhouse_byoc.operations.cluster import WAREHOUSE

    try:
        return names(list_objects(deployment.cluster(), WAREHOUSE))
    except NoClusterError:
        return []
    except OperationError:  # the caller treats unknown warehouses as data
        return None


def backups_in_cluster(deployment: Deployment) -> dict[str, LastBackup] | None:
    """Returns None if the cluster does not respond."""
    from clickhouse_byoc.operations.cluster import BACKUP

    try:
        return last_backups(deployment.cluster().list(BACKUP, NAMESPACE))
    except OperationError:  # the last backups are shown as unknown
        return None


def reachable_cluster(deployment: Deployment, listener: Listener) -> Cluster | None:
    """Returns None if there is no cluster to connect to. One that merely fails to answer stops the
    destroy, because the engine would leave its services and their replication slots behind."""
    try:
        cluster = deployment.cluster()
    except (NoClusterError, KubeconfigError) as error:
        listener.tell(f"Cannot reach the cluster, so the engine deletes the services: {error}")
        return None
    try:
        cluster.version()
    except OperationError as error:
        if deployment.environment.get(FORGET_CLUSTER) == "true":
            listener.tell(f"Cannot reach the cluster, so it counts as deleted: {error}")
            return None
        raise OperationError(
            f"{error.problem}\nThe services of the cluster are unknown. Nothing was deleted.",
            f"Try again. If the cluster no longer exists, set {FORGET_CLUSTER}=true.",
        ) from error
    return cluster


def list_objects(cluster: Cluster, kind: Kind) -> list[Document]:
    try:
        return cluster.list(kind, NAMESPACE)
    except NotFoundError:  # the CRD is already deleted
        return []


def names(documents: list[Document]) -> list[str]:
    return sorted(each["metadata"]["name"] for each in documents)


def remove(cluster: Cluster, kind: Kind, wanted: list[str], listener: Listener) -> None:
    from clickhouse_byoc.operations.cluster import BACKUP

    if not wanted:
        return
    listener.tell(f"Deleting {kind.plural}: {', '.join(wanted)} ...")
    for name in wanted:
        try:
            if kind is BACKUP:
                keep = {"metadata": {"annotations": {KEEP_FILES: ""}}}
                cluster.patch(kind, name, NAMESPACE, keep)
            cluster.delete(kind, name, NAMESPACE)
        except NotFoundError:
            continue
    limit_s = RELEASE_TIMEOUT_S if kind is BACKUP else REMOVAL_TIMEOUT_S
    left = wait_until_gone(cluster, kind, set(wanted), limit_s)
    if not left:
        return
    if kind is BACKUP or not controller_exists(cluster):
        remove_finalizers(cluster, kind, left, listener)
        return
    raise OperationError(
        f"These {kind.plural} still exist after {limit_s / 60:.0f} minutes: {', '.join(left)}.",
        f"Check `byoc {kind.name.lower()} show {left[0]}`, then run `byoc destroy` to continue.",
    )


def wait_until_gone(cluster: Cluster, kind: Kind, wanted: set[str], limit_s: float) -> list[str]:
    """The objects that still exist. Stops early without a controller to remove finalizers."""
    started_s = time.monotonic()
    while left := [each for each in list_objects(cluster, kind) if names([each])[0] in wanted]:
        spent_s = time.monotonic() - started_s
        if spent_s > limit_s or not controller_exists(cluster):
            break
        for each in left:
            refuse_failed_backup(each)
        time.sleep(waiting.POLL_INTERVAL_S)
    return names(left)


def refuse_failed_backup(document: Document) -> None:
    if (document["metadata"].get("annotations") or {}).get(SKIP_LAST_BACKUP) == "true":
        return
    for each in (document.get("status") or {}).get("conditions") or ():
        if each["type"] == BACKED_UP and each.get("reason") == Reason.LAST_BACKUP_FAILED:
            raise OperationError(
                f"{each['message']}.",
                "Run `byoc destroy` again when there is a backup, or with --no-last-backup.",
            )


def controller_exists(cluster: Cluster) -> bool:
    from clickhouse_byoc.operations.cluster import DEPLOYMENT

    found = cluster.find(DEPLOYMENT, CONTROLLER, SYSTEM)
    return bool(found and (found.get("spec") or {}).get("replicas", 1))


def remove_finalizers(cluster: Cluster, kind: Kind, left: list[str], listener: Listener) -> None:
    listener.tell(f"No controller can clean up {', '.join(left)}. Removing their finalizers.")
    for name in left:
        try:
            cluster.patch(kind, name, NAMESPACE, {"metadata": {"finalizers": None}})
        except NotFoundError:
            continue
