"""Values that alerts and panels share."""

MAX_PARTS = 1000
"""ClickHouse delays inserts once a partition has this many parts."""
MAX_QUEUE_LENGTH = 500
"""Replication tasks that a replica has not done yet."""
MAX_LAG_S = 300
MAX_VOLUME_RATIO = 0.85
MAX_SERVER_DISK_RATIO = 0.9
MAX_KEEPER_LATENCY_MS = 500
MIN_FREE_NODE_MEMORY_RATIO = 0.05
"""Available share, below which the kernel may kill any process."""
MIN_CERTIFICATE_DAYS = 14
MAX_BACKUP_DURATION_S = 2 * 3600
MAX_INGRESS_RATIO = 0.8
"""Share of the connections that an ingress pod accepts."""
MAX_MEMORY_RATIO = 0.9
"""Share of the memory that Prometheus may use."""
