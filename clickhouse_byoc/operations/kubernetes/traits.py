"""The traits of operations on an existing Kubernetes cluster."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from clickhouse_byoc.operations.cloud_traits import CloudTraits

if TYPE_CHECKING:
    from clickhouse_byoc.clouds.data_bucket import DataBucket
    from clickhouse_byoc.operations.cluster import Cluster
    from clickhouse_byoc.operations.deployments.audit_log import AuditLog


def audit_log(environment: Mapping[str, str]) -> AuditLog:
    from clickhouse_byoc.operations.deployments.audit_log import Who

    return lambda resource: Who(why="see the audit log of your cluster")


def open_bucket(cluster: Cluster, name: str) -> DataBucket:
    from clickhouse_byoc.operations.kubernetes.hosting import open_own_bucket

    return open_own_bucket(cluster, name)


def limits(cluster: Cluster) -> list[str]:
    from clickhouse_byoc.operations.kubernetes.hosting import find_limits

    return find_limits(cluster)


TRAITS = CloudTraits(
    name="kubernetes",
    region_pattern="(?!)",  # matches no region
    key_type=None,
    cluster_type=None,
    bucket_type=None,
    expiries=lambda type_, inputs: iter(()),
    audit_log=audit_log,
    open_bucket=open_bucket,
    limits=limits,
    identity_remedy="Check the keys in byoc:storage.keysSecret, or the role that"
    " byoc:storage.serviceAccountAnnotations names: `byoc preflight`.",
)
