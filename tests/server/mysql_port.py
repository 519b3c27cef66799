"""The facts of a deployment whose load balancers have the port for MySQL clients."""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress

from clickhouse_byoc.contract.mysql import MYSQL_FACT
from clickhouse_byoc.contract.names import FACTS, SYSTEM_NAMESPACE
from clickhouse_byoc.errors import AlreadyExistsError
from clickhouse_byoc.operations.cluster import CONFIG_MAP, Cluster


def mysql_port(cluster: Cluster) -> AbstractContextManager[None]:
    return deployment_fact(cluster, MYSQL_FACT, "true")


def remove_mysql_port(cluster: Cluster) -> None:
    """Tests of the platform may have left facts with it on the same API server."""
    if cluster.find(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE):
        cluster.patch(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE, {"data": {MYSQL_FACT: None}})


@contextmanager
def deployment_fact(cluster: Cluster, name: str, value: str) -> Iterator[None]:
    meta = {"name": FACTS, "namespace": SYSTEM_NAMESPACE}
    existed = cluster.find(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE) is not None
    with suppress(AlreadyExistsError):
        cluster.create(CONFIG_MAP, {"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta})
    cluster.patch(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE, {"data": {name: value}})
    try:
        yield
    finally:
        cluster.patch(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE, {"data": {name: None}})
        if not existed:
            cluster.delete(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE)
