"""The ConfigMap that describes a deployment, on an API server that tests share."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager

from clickhouse_byoc.contract.names import FACTS, SYSTEM_NAMESPACE
from clickhouse_byoc.operations.cluster import CONFIG_MAP, Cluster


@contextmanager
def deployment_facts(cluster: Cluster, facts: Mapping[str, str]) -> Iterator[None]:
    """Adds these facts, and restores the earlier ones afterwards."""
    with cluster.http() as client:  # refused if it exists
        client.post("/api/v1/namespaces", json={"metadata": {"name": SYSTEM_NAMESPACE}})
    before = cluster.find(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE)
    if before is None:
        cluster.create(CONFIG_MAP, {"metadata": {"name": FACTS, "namespace": SYSTEM_NAMESPACE}})
    cluster.patch(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE, {"data": dict(facts)})
    try:
        yield
    finally:
        if before is None:
            cluster.delete(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE)
        else:
            earlier = {name: (before.get("data") or {}).get(name) for name in facts}
            cluster.patch(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE, {"data": earlier})
