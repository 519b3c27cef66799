"""Default limits of one query: memory and threads. A service's own settings override them."""

from clickhouse_byoc.contract.model import Size

MEMORY_PERCENT = 80
"""Share of the replica's memory that one query may use."""


def query_limits(size: Size) -> dict[str, int]:
    return {
        "max_memory_usage": size.memory_bytes * MEMORY_PERCENT // 100,
        "max_threads": size.cpus,
    }
