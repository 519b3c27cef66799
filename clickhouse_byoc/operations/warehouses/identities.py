"""Tells whether a deployment has an identity for another warehouse, and which ones share one."""

from contextlib import suppress

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.objects import deployment_from, requested_warehouse
from clickhouse_byoc.contract.server_cloud import ServerCloud
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.contract.verification import copy_of, is_named_after
from clickhouse_byoc.errors import MissingPermissionError, OperationError
from clickhouse_byoc.operations.cluster import CONFIG_MAP, WAREHOUSE, Cluster
from clickhouse_byoc.operations.facts import find_facts
from clickhouse_byoc.warehouses.identities import (
    LEDGER,
    Holders,
    awaits_identity,
    count_free,
    describe_shortage,
    groups_that_share,
    remedy_for,
)


def find_deployment(cluster: Cluster) -> Deployment:
    return deployment_from(find_facts(cluster), ServerCloud())


def free_identities(cluster: Cluster, deployment: Deployment, namespace: str = NAMESPACE) -> int:
    """Returns an upper bound if the caller may not read the ledger."""
    holders = read_holders(cluster, namespace)
    return count_free(deployment, holders, list_warehouses(cluster, namespace))


def read_holders(cluster: Cluster, namespace: str) -> Holders:
    with suppress(MissingPermissionError):  # the controller still refuses what cannot be given
        return (cluster.find(CONFIG_MAP, LEDGER, namespace) or {}).get("data") or {}
    return {}


def explain_shortage(cluster: Cluster, namespace: str = NAMESPACE) -> str:
    return describe_shortage(read_holders(cluster, namespace), list_warehouses(cluster, namespace))


def list_warehouses(cluster: Cluster, namespace: str = NAMESPACE) -> list[Warehouse]:
    return list(parse_readable(requested_warehouse, cluster.list(WAREHOUSE, namespace)))


def describe_identities(cluster: Cluster) -> list[str]:
    """Returns a line for each identity that warehouses share, and one if none is free."""
    deployment = find_deployment(cluster)
    remedy = (
        "To separate one, restore its backup into a new warehouse"
        if deployment.identities
        else "See what this cluster allows"
    )
    lines = [
        f"{', '.join(names)} share one identity, so an administrator of one can reach the data of"
        f" the others. {remedy}: docs/security.md#between-warehouses"
        for names in groups_that_share(deployment, list_warehouses(cluster))
    ]
    if deployment.identities and free_identities(cluster, deployment) < 1:
        shortage = explain_shortage(cluster)
        lines.append(f"{shortage} A new warehouse or a restore needs one. {remedy_for(deployment)}")
    return lines


def refuse_without_identity(cluster: Cluster, document: ReadOnlyDocument) -> None:
    """Raises OperationError if the new warehouse would wait. The controller has the last word."""
    try:
        deployment, warehouse = find_deployment(cluster), requested_warehouse(document)
    except MissingPermissionError:  # creating a warehouse needs no right to read the facts
        return
    needs_one = awaits_identity(deployment, warehouse) and not warehouse.service_account
    # The labels of `byoc verify` are added later.
    is_scratch = is_named_after(warehouse.name.removesuffix(copy_of("")), warehouse.name)
    if (
        needs_one
        and not is_scratch
        and free_identities(cluster, deployment, warehouse.namespace) < 1
    ):
        raise OperationError(explain_shortage(cluster, warehouse.namespace), remedy_for(deployment))
