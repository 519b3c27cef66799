"""The volumes that the pods of a new deployment claim, on any cloud."""

from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.log_store import all_warehouses

ALERTMANAGER_GIB, STORE_GATEWAY_GIB = 5, 10
"""These repeat the components' sizes, because importing them would load the Kubernetes SDK."""


def volumes_gib(config: AnyConfig) -> int:
    warehouses = sum(
        warehouse.keeper.replicas * warehouse.keeper.volume_gib
        + sum(
            each.replicas * warehouse.volume.gib_for(each.memory_gib) for each in warehouse.services
        )
        for warehouse in all_warehouses(config)
    )
    monitoring = config.monitoring
    if not monitoring.enabled:
        return warehouses
    recent = monitoring.replicas * monitoring.volume_gib + ALERTMANAGER_GIB
    compactor = monitoring.compactor_volume_gib or 2 * monitoring.volume_gib
    return warehouses + recent + (STORE_GATEWAY_GIB + compactor if monitoring.long_term else 0)
