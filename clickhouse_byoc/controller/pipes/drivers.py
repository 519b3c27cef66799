"""The driver of each kind of source."""

from collections.abc import Mapping
from contextlib import AbstractContextManager
from functools import partial

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.pipes.sources import SourceKind
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql
from clickhouse_byoc.controller.cluster import Cluster
from clickhouse_byoc.controller.host_names import find_addresses
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession, keeper_session
from clickhouse_byoc.controller.kubernetes.client import KubeClient
from clickhouse_byoc.controller.pipes.bucket import BucketDriver
from clickhouse_byoc.controller.pipes.kafka import KafkaDriver
from clickhouse_byoc.controller.pipes.postgres import CATALOG_TIMEOUT, PostgresDriver
from clickhouse_byoc.controller.pipes.source import SourceDriver
from clickhouse_byoc.controller.reconcile.keeper.definitions_copy import serving_address


def source_drivers(kube: KubeClient, cluster: Cluster) -> Mapping[SourceKind, SourceDriver]:
    sql, keeper = HttpSql(), partial(open_keeper, cluster)
    return {
        SourceKind.BUCKET: BucketDriver(sql=sql, keeper=keeper),
        SourceKind.KAFKA: KafkaDriver(sql=sql, resolve=find_addresses),
        SourceKind.POSTGRES: PostgresDriver(sql=HttpSql(query_timeout=CATALOG_TIMEOUT), kube=kube),
    }


def open_keeper(cluster: Cluster, warehouse: Warehouse) -> AbstractContextManager[KeeperSession]:
    observed = cluster.observe_warehouse(cluster.deployment(), warehouse)
    address = serving_address(warehouse, observed)
    if address is None:
        raise ClusterError(f"Keeper of {warehouse.name} has no majority")
    return keeper_session(address)
