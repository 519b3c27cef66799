"""The warehouse in which the deployment keeps its logs."""

from clickhouse_byoc.contract.limits import MIN_PRIMARY_REPLICAS
from clickhouse_byoc.contract.names import LOG_STORE
from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.config.logs import LogsConfig
from clickhouse_byoc.infra.config.warehouses import ServiceConfig, WarehouseConfig

NOBODY = "127.0.0.1/32"
"""When this is the only allowed network, clients cannot connect through the load balancers."""
VOLUME_GIB = 20
"""The volume holds metadata and cache; the log lines are in object storage."""


def all_warehouses(config: AnyConfig) -> tuple[WarehouseConfig, ...]:
    """Returns the stack file's warehouses, and the log store if logs are collected."""
    logs = config.monitoring.logs
    return (*config.warehouses, log_store(logs)) if logs.enabled else config.warehouses


def log_store(logs: LogsConfig) -> WarehouseConfig:
    service = {
        "name": LOG_STORE,
        "role": "primary",
        "replicas": MIN_PRIMARY_REPLICAS,
        "memoryGib": logs.memory_gib,
        "allowedCidrs": [NOBODY],
        "zoneSafeInserts": False,  # logs must also arrive while one of the two replicas is down
        "routing": "spread",  # its clients are inside the cluster
    }
    warehouse = WarehouseConfig.model_validate(
        {
            "name": LOG_STORE,
            "keeper": {"replicas": 1, "memoryGib": 1},
            "volumeGib": VOLUME_GIB,
            "services": [service],
        }
    )
    # Only what the user has written counts as declared.
    written = logs.model_fields_set & {"memory_gib"}
    services = (ServiceConfig.model_construct(written, **dict(warehouse.services[0])),)
    fields = dict(warehouse)
    fields["services"] = services
    return WarehouseConfig.model_construct(set(), **fields)
