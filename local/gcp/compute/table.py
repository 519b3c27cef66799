"""Every method of Compute that the local Google Cloud answers."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.call import Handler
from clickhouse_byoc.local.gcp.compute import operations, regions
from clickhouse_byoc.local.gcp.compute.addresses import ADDRESSES, GLOBAL_ADDRESSES
from clickhouse_byoc.local.gcp.compute.behind_clusters import DISKS, ENDPOINT_GROUPS
from clickhouse_byoc.local.gcp.compute.networks import NETWORKS, PEERING_HANDLERS
from clickhouse_byoc.local.gcp.compute.private_service_connect import (
    BACKEND_SERVICES,
    FORWARDING_RULES,
    GLOBAL_FORWARDING_RULES,
    HEALTH_CHECKS,
    REGION_HEALTH_CHECKS,
    SERVICE_ATTACHMENTS,
)
from clickhouse_byoc.local.gcp.compute.routers import ROUTERS
from clickhouse_byoc.local.gcp.compute.subnetworks import RANGE_HANDLERS, SUBNETWORKS
from clickhouse_byoc.local.gcp.compute.traffic import FIREWALLS, ROUTES

KINDS = (
    GLOBAL_FORWARDING_RULES,
    *(ADDRESSES, BACKEND_SERVICES, FIREWALLS, FORWARDING_RULES, GLOBAL_ADDRESSES, NETWORKS),
    *(
        DISKS,
        ENDPOINT_GROUPS,
        HEALTH_CHECKS,
        REGION_HEALTH_CHECKS,
        ROUTERS,
        ROUTES,
        SERVICE_ATTACHMENTS,
        SUBNETWORKS,
    ),
)

HANDLERS: dict[str, Handler] = {
    **{method: handler for kind in KINDS for method, handler in kind.handlers().items()},
    **PEERING_HANDLERS,
    **RANGE_HANDLERS,
    **regions.HANDLERS,
    **{
        f"compute.{scope}Operations.{verb}": handler
        for scope in ("global", "region", "zone")
        for verb, handler in (("get", operations.get), ("wait", operations.wait))
    },
}
