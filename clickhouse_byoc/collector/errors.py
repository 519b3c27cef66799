"""The error that ends a pass."""

from clickhouse_byoc.common.cluster_error import ClusterError


class CollectorError(ClusterError):
    """An answer is incomplete or cannot be trusted, so nothing may be concluded from it."""
