"""The ConfigMap in which `byoc up` describes the deployment."""

from clickhouse_byoc.contract.names import FACTS, SYSTEM_NAMESPACE
from clickhouse_byoc.operations.cluster import CONFIG_MAP, Cluster


def find_facts(cluster: Cluster) -> dict[str, str]:
    return (cluster.find(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE) or {}).get("data") or {}
