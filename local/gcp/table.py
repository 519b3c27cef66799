"""Every method that the local Google Cloud answers, by its id in the discovery documents."""

from __future__ import annotations

from local.gcp import pubsub
from local.gcp.access import table as access
from local.gcp.buckets import buckets, objects
from local.gcp.call import Handler
from local.gcp.compute import table as compute
from local.gcp.container import table as container
from local.gcp.dns import records, zones
from local.gcp.iam import roles, service_accounts, workload_identity
from local.gcp.kms import keys, use
from local.gcp.project import resource_manager, services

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
