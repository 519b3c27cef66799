"""The permissions that a call needs: those of Google's documentation, and what that leaves out."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from clickhouse_byoc.local.gcp.access.evaluation import Need
from clickhouse_byoc.local.gcp.access.permissions import of_method
from clickhouse_byoc.local.gcp.access.policies import changed_roles, policy
from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.compute.links import path_of

NETWORK_POLICY = "compute.networks.updatePolicy"
POOLS = "iam.projects.locations.workloadIdentityPools"
POOL_PERMISSION = "iam.googleapis.com/workloadIdentityPool"
INSTEAD = {
    "compute.addresses.delete": ("compute.addresses.delete",),
    "compute.addresses.insert": ("compute.addresses.create",),
    "compute.globalAddresses.delete": ("compute.globalAddresses.delete",),
    "compute.globalAddresses.insert": ("compute.globalAddresses.create",),
    f"{POOLS}.getIamPolicy": (f"{POOL_PERMISSION}s.getIamPolicy",),
    f"{POOLS}.listAttestationRules": (f"{POOL_PERMISSION}s.getAttestationRules",),
    f"{POOLS}.patch": (f"{POOL_PERMISSION}s.update",),
    f"{POOLS}.providers.patch": (f"{POOL_PERMISSION}Providers.update",),
    f"{POOLS}.setIamPolicy": (f"{POOL_PERMISSION}s.setIamPolicy",),
    "pubsub.projects.subscriptions.acknowledge": ("pubsub.subscriptions.consume",),
    "pubsub.projects.subscriptions.pull": ("pubsub.subscriptions.consume",),
    "storage.buckets.get": ("storage.buckets.get",),
    "storage.buckets.getStorageLayout": ("storage.objects.list",),
    "storage.buckets.list": ("storage.buckets.list",),
    "storage.buckets.patch": ("storage.buckets.update",),
    "storage.buckets.update": ("storage.buckets.update",),
    "storage.managedFolders.list": ("storage.managedFolders.list",),
    "storage.objects.get": ("storage.objects.get",),
    "storage.objects.insert": ("storage.objects.create",),
    "storage.objects.list": ("storage.objects.list",),
    "storage.projects.serviceAccount.get": ("resourcemanager.projects.get",),
}
"""Methods whose documentation lists what only some of their calls need, or nothing."""

BESIDES = {
    **dict.fromkeys(
        (
            f"compute.{kind}.{verb}"
            for kind in ("firewalls", "routers", "routes", "subnetworks")
            for verb in ("delete", "insert", "patch", "update")
        ),
        (NETWORK_POLICY,),
    ),
    "compute.subnetworks.expandIpCidrRange": (NETWORK_POLICY,),
}
LIMIT_GRANTS = frozenset({"cloudkms", "cloudresourcemanager", "compute", "iam", "storage"})
"""The services that know which roles a request grants. The others refuse an administrator whose
condition names roles. https://cloud.google.com/iam/docs/conditions-attribute-reference"""
IN_PROJECT = frozenset(
    {
        *(NETWORK_POLICY, "resourcemanager.projects.get", "storage.buckets.create"),
        "storage.buckets.list",
    }
)


def needs(call: Call) -> Iterator[Need]:
    method = call.method.id
    permissions = INSTEAD.get(method) or of_method(method)
    attributes = {}
    if method.endswith(".setIamPolicy"):
        given = call.body.get("policy", call.body)
        old = policy(call.store, f"{call.service}/{call.resource}")
        roles = changed_roles(old, given) if call.service in LIMIT_GRANTS else ["unknown"]
        attributes = {"iam.googleapis.com/modifiedGrantsByRole": roles}
    for permission in dict.fromkeys([*permissions, *BESIDES.get(method, ()), *extra(call)]):
        yield Need(
            permission=permission, resource=resource(call, permission), attributes=attributes
        )
    yield from accounts(call)
    yield from used_resources(call)


def resource(call: Call, permission: str) -> str:
    if permission in IN_PROJECT or not call.resource:
        return f"cloudresourcemanager/projects/{call.project}"
    return f"{call.service}/{call.resource}"


def extra(call: Call) -> Iterable[str]:
    return (*internal(call), *record_sets(call))


def internal(call: Call) -> Iterable[str]:
    """Addresses within a network need more than external ones."""
    collection, verb = call.method.collection, call.method.verb
    if collection not in ("compute.addresses", "compute.globalAddresses"):
        return ()
    found = call.entry() if verb == "delete" else None
    document = found.document if found else call.body
    if document.get("addressType") != "INTERNAL" or verb not in ("insert", "delete"):
        return ()
    done = "create" if verb == "insert" else "delete"
    return (f"{collection}.{done}Internal",)


def record_sets(call: Call) -> Iterator[str]:
    """A change of DNS records needs a permission for what it does.
    https://cloud.google.com/dns/docs/access-control"""
    if call.method.id == "dns.changes.create":
        made, gone = call.body.get("additions"), call.body.get("deletions")
        verb = "update" if made and gone else "create" if made else "delete"
        yield f"dns.resourceRecordSets.{verb}"


def accounts(call: Call) -> Iterator[Need]:
    """Whoever gives nodes a service account must be allowed to act as it."""
    if call.service != "container":
        return
    cluster = call.body.get("cluster") or {}
    pools = [call.body.get("nodePool") or {}, *(cluster.get("nodePools") or ())]
    configs = [cluster.get("nodeConfig") or {}, *(pool.get("config") or {} for pool in pools)]
    for email in dict.fromkeys(config.get("serviceAccount") for config in configs):
        if email and email != "default":
            project = email.partition("@")[2].partition(".")[0]
            name = f"iam/projects/{project}/serviceAccounts/{email}"
            yield Need(permission="iam.serviceAccounts.actAs", resource=name)


def used_resources(call: Call) -> Iterator[Need]:
    """A resource of Compute that refers to another one needs the permission to use it."""
    body = call.body
    match call.method.collection:
        case "compute.addresses":
            links = [body.get("subnetwork")]
        case "compute.routers":
            links = [link for nat in body.get("nats") or () for link in nat.get("natIps") or ()]
        case "compute.serviceAttachments":
            links = [body.get("targetService"), *(body.get("natSubnets") or ())]
        case _:
            links = []
    for link in links:
        if link and "projects/" in link:
            path = path_of(link)
            yield Need(permission=f"compute.{path.split('/')[-2]}.use", resource=f"compute/{path}")
