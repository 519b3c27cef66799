"""Every method that the local Google Cloud answers, by its id in the discovery documents."""

from __future__ import annotations

from clickhouse_byoc.local.gcp import pubsub
from clickhouse_byoc.local.gcp.access import table as access
from clickhouse_byoc.local.gcp.buckets import buckets, objects
from clickhouse_byoc.local.gcp.call import Handler
from clickhouse_byoc.local.gcp.compute import table as compute
from clickhouse_byoc.local.gcp.container import table as container
from clickhouse_byoc.local.gcp.dns import records, zones
from clickhouse_byoc.local.gcp.iam import roles, service_accounts, workload_identity
from clickhouse_byoc.local.gcp.kms import keys, use
from clickhouse_byoc.local.gcp.project import resource_manager, services

HANDLERS: dict[str, Handler] = {
    **access.HANDLERS,
    **buckets.HANDLERS,
    **compute.HANDLERS,
    **container.HANDLERS,
    **keys.HANDLERS,
    **objects.HANDLERS,
    **pubsub.HANDLERS,
    **records.HANDLERS,
    **resource_manager.HANDLERS,
    **roles.HANDLERS,
    **service_accounts.HANDLERS,
    **services.HANDLERS,
    **use.HANDLERS,
    **workload_identity.HANDLERS,
    **zones.HANDLERS,
}
