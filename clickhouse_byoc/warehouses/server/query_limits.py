"""Default limits of queries: memory, threads and their number. Users can override them."""

from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.service_spec import Size

MEMORY_PERCENT = 80
"""Share of the replica's memory that one query may use."""
QUERIES_PER_CPU = 100
RESERVED_QUERIES = 20
"""These are kept for the controller, which treats a replica that refuses its probe as failed."""


def query_limits(size: Size) -> dict[str, int]:
    return {
        "max_memory_usage": size.memory_bytes * MEMORY_PERCENT // 100,
        "max_threads": size.cpus,
        "filesystem_prefetch_max_memory_usage": size.memory_bytes // 10,
        # An INSERT keeps the buffers of this many streams while their uploads run.
        "max_insert_delayed_streams_for_parallel_write": 50,
    }


def server_query_limit(size: Size) -> int:
    return QUERIES_PER_CPU * size.cpus + RESERVED_QUERIES


def user_query_limit(service: Service) -> int:
    """The number of running queries at which a replica refuses those of users; 0 means never.

    If users set the server's limit themselves, at most a tenth of it is reserved, rounded up.
    """
    own = service.replica_config.setting("max_concurrent_queries")
    if own is None:
        return QUERIES_PER_CPU * service.size.cpus
    limit = int(own) if own.strip().isdecimal() else 0
    return max(limit - RESERVED_QUERIES, limit * 9 // 10)
