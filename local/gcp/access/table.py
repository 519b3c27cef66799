"""The methods with which every service reads and changes IAM policies."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.access.evaluation import Need, is_allowed
from clickhouse_byoc.local.gcp.access.policies import get_iam_policy, set_iam_policy
from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.discovery import Document

WITH_POLICIES = (
    *("cloudkms.projects.locations.keyRings", "cloudkms.projects.locations.keyRings.cryptoKeys"),
    *("cloudresourcemanager.projects", "dns.managedZones", "iam.projects.serviceAccounts"),
    "iam.projects.locations.workloadIdentityPools",
    *("compute.subnetworks", "pubsub.projects.topics"),
)


def test_permissions(call: Call) -> Document:
    """Returns those of the requested permissions that the caller has."""
    name = f"{call.service}/{call.resource}"
    wanted = call.body.get("permissions", [])
    held = [
        p for p in wanted if is_allowed(call.store, call.caller, Need(permission=p, resource=name))
    ]
    return {"permissions": held} if held else {}


HANDLERS: dict[str, Handler] = {
    f"{collection}.{verb}": handler
    for collection in WITH_POLICIES
    for verb, handler in (
        ("getIamPolicy", get_iam_policy),
        ("setIamPolicy", set_iam_policy),
        ("testIamPermissions", test_permissions),
    )
}
