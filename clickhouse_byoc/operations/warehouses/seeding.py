"""The recorded results of seeding's contract test, and what they mean for a warehouse."""

from __future__ import annotations

from clickhouse_byoc.contract.documents import UNKNOWN
from clickhouse_byoc.contract.names import SYSTEM_NAMESPACE
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.errors import AlreadyExistsError
from clickhouse_byoc.operations.cluster import CONFIG_MAP, Cluster
from clickhouse_byoc.operations.services.services import Services
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses
from clickhouse_byoc.seeding.contract_results import (
    RESULTS,
    Pair,
    Result,
    Results,
    result_entry,
    results_from,
)
from clickhouse_byoc.seeding.sources import why_not_seeded


def read_results(cluster: Cluster) -> Results:
    found = cluster.find(CONFIG_MAP, RESULTS, SYSTEM_NAMESPACE) or {}
    return results_from(found.get("data") or {})


def record_result(cluster: Cluster, pair: Pair, result: Result) -> None:
    """Replaces an earlier result of the same two versions, and keeps all others."""
    entry = {"data": result_entry(pair, result)}
    try:
        meta = {"name": RESULTS, "namespace": SYSTEM_NAMESPACE}
        cluster.create(CONFIG_MAP, {"metadata": meta, **entry})
    except AlreadyExistsError:
        cluster.patch(CONFIG_MAP, RESULTS, SYSTEM_NAMESPACE, entry)


def seeding_obstacle(warehouses: Warehouses, name: str) -> str:
    """Returns why new replicas of the current version would copy the data.

    Returns "" if they would not, or if the warehouse has no version yet.
    """
    services = Services(cluster=warehouses.cluster, namespace=warehouses.namespace).all()
    reported = [each.version for each in services if each.warehouse == name]
    versions = [each for each in (*reported, warehouses.get(name).version) if each != UNKNOWN]
    if not versions:
        return ""
    version = versions[0].partition(",")[0]  # there are two during an upgrade
    pair = Pair(source=version, target=version)
    warehouse = requested_warehouse(warehouses.document(name))
    return why_not_seeded(warehouse, pair, read_results(warehouses.cluster))
