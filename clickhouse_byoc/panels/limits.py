"""Values that alerts and panels share."""

MANY_PARTS = 1000
"""Of one partition. From here on, ClickHouse delays inserts."""
LONG_QUEUE = 500
"""Replication tasks that a replica has not done yet."""
LONG_LAG_S = 300
FULL_VOLUME = 0.85
FULL_SERVER_DISK = 0.9
SLOW_KEEPER_MS = 500
LEAST_NODE_MEMORY = 0.05
"""Available share, below which the kernel may kill any process."""
LEAST_CERTIFICATE_DAYS = 14
BACKUP_MAY_TAKE_S = 2 * 3600
FULL_INGRESS = 0.8
"""Share of the connections that an ingress pod accepts."""
FULL_MEMORY = 0.9
"""Share of the memory that Prometheus may use."""
