"""Looks for resources whose creation was interrupted. The program names each one, so they can be
read by path."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from clickhouse_byoc.infra.gcp.google import Google, GoogleError
from clickhouse_byoc.infra.pending.plan import LookupResult, LookupStatus, Pending, is_older
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG

Found = Mapping[str, Any]
CREATION_TIME_FIELDS = ("creationTimestamp", "createTime", "timeCreated")
IN_PROJECT = "projects/{project}"
IN_REGION = f"{IN_PROJECT}/regions/{{region}}"
GKE = f"{IN_PROJECT}/locations/{{location}}/clusters"
POOL = f"{IN_PROJECT}/locations/global/workloadIdentityPools/{{workloadIdentityPoolId}}"


@dataclass(frozen=True, kw_only=True)
class PendingKind:
    """Paths are filled in from the inputs."""

    type: str
    service: str
    path: str
    right: str = ""
    """The permission that reading it needs: a row of the operator's permissions. Empty for what the
    project's owner creates for the operator."""
    id: str = ""
    """The ID that the provider expects for an import, if it is not the path."""
    recorded: str = ""
    """The ID that the provider records, if it differs."""
    within: str = ""
    """The list that contains the resource, if the API only exposes it as part of another."""
    labels: str = "labels"
    is_reusable: bool = False
    """Whether a resource left by an earlier stack is adopted too, because it cannot be deleted and
    its content is checked separately."""


KINDS = {
    kind.type: kind
    for kind in (
        PendingKind(type="gcp:compute/address:Address", service="compute",
                    path=f"{IN_REGION}/addresses/{{name}}", right="compute.addresses.get"),
        PendingKind(type="gcp:compute/firewall:Firewall", service="compute",
                    path=f"{IN_PROJECT}/global/firewalls/{{name}}", right="compute.firewalls.get"),
        PendingKind(type="gcp:compute/network:Network", service="compute",
                    path=f"{IN_PROJECT}/global/networks/{{name}}", right="compute.networks.get"),
        PendingKind(type="gcp:compute/networkPeering:NetworkPeering", service="compute",
                    path="{network}", within="peerings", right="compute.networks.get",
                    id="{network_project}/{network_name}/{name}",
                    recorded="{network_name}/{name}"),
        PendingKind(type="gcp:compute/router:Router", service="compute",
                    path=f"{IN_REGION}/routers/{{name}}", right="compute.routers.get"),
        PendingKind(type="gcp:compute/routerNat:RouterNat", service="compute",
                    path=f"{IN_REGION}/routers/{{router}}", within="nats",
                    right="compute.routers.get", id="{project}/{region}/{router}/{name}"),
        PendingKind(type="gcp:compute/serviceAttachment:ServiceAttachment", service="compute",
                    path=f"{IN_REGION}/serviceAttachments/{{name}}",
                    right="compute.serviceAttachments.get"),
        PendingKind(type="gcp:compute/subnetwork:Subnetwork", service="compute",
                    path=f"{IN_REGION}/subnetworks/{{name}}", right="compute.subnetworks.get"),
        PendingKind(type="gcp:container/cluster:Cluster", service="container",
                    path=f"{GKE}/{{name}}", labels="resourceLabels",
                    right="container.clusters.get"),
        PendingKind(type="gcp:container/nodePool:NodePool", service="container",
                    path=f"{GKE}/{{cluster}}/nodePools/{{name}}", right="container.clusters.get"),
        PendingKind(type="gcp:dns/recordSet:RecordSet", service="dns",
                    path=f"{IN_PROJECT}/managedZones/{{managedZone}}/rrsets/{{name}}/{{type}}",
                    right="dns.resourceRecordSets.get"),
        PendingKind(type="gcp:iam/workloadIdentityPool:WorkloadIdentityPool", service="iam",
                    path=POOL),
        PendingKind(type="gcp:iam/workloadIdentityPoolProvider:WorkloadIdentityPoolProvider",
                    service="iam", path=f"{POOL}/providers/{{workloadIdentityPoolProviderId}}"),
        PendingKind(type="gcp:projects/iAMCustomRole:IAMCustomRole", service="iam",
                    path=f"{IN_PROJECT}/roles/{{roleId}}"),
        PendingKind(type="gcp:kms/cryptoKey:CryptoKey", service="cloudkms",
                    path="{keyRing}/cryptoKeys/{name}", right="cloudkms.cryptoKeys.get"),
        PendingKind(type="gcp:kms/keyRing:KeyRing", service="cloudkms",
                    path=f"{IN_PROJECT}/locations/{{location}}/keyRings/{{name}}",
                    right="cloudkms.keyRings.get", is_reusable=True),
        PendingKind(type="gcp:serviceaccount/account:Account", service="iam",
                    path=f"{IN_PROJECT}/serviceAccounts/"
                         "{accountId}@{project}.iam.gserviceaccount.com",
                    right="iam.serviceAccounts.get"),
        PendingKind(type="gcp:storage/bucket:Bucket", service="storage", path="b/{name}",
                    id="{name}", right="storage.buckets.get"),
    )
}  # fmt: skip

IDEMPOTENT_TYPES = frozenset(
    {
        "gcp:dns/dnsManagedZoneIamMember:DnsManagedZoneIamMember",
        "gcp:kms/cryptoKeyIAMMember:CryptoKeyIAMMember",
        "gcp:projects/iAMMember:IAMMember",
        "gcp:projects/service:Service",
        "gcp:serviceaccount/iAMMember:IAMMember",
        "gcp:storage/bucketIAMMember:BucketIAMMember",
    }
)
"""Granting a role or enabling a service a second time changes nothing."""
CREATING_STATES = frozenset({"PROVISIONING"})
FAILED_STATES = frozenset({"ERROR"})


def look_up_pending(
    creates: Sequence[Pending], deployment: str, google: Google
) -> dict[str, LookupResult]:
    told = {}
    for each in creates:
        if each.type in IDEMPOTENT_TYPES:
            told[each.urn] = LookupResult(fate=LookupStatus.AGAIN)
        elif each.type in KINDS:
            told[each.urn] = find_pending(KINDS[each.type], each, deployment, google)
    return told


def find_pending(
    kind: PendingKind, pending: Pending, deployment: str, google: Google
) -> LookupResult:
    try:
        names = normalize_inputs(pending)
        path, id_ = kind.path.format(**names), (kind.id or kind.path).format(**names)
        if {id_, kind.recorded.format(**names)} & pending.recorded:
            return LookupResult(fate=LookupStatus.ABSENT)
        seen = google.find(kind.service, path)
    except KeyError as error:
        return LookupResult(fate=LookupStatus.UNKNOWN, why=f"its {error.args[0]} is unknown")
    except GoogleError as error:
        return LookupResult(fate=LookupStatus.UNKNOWN, why=str(error))
    if seen is not None and kind.within:
        seen = find_by_name(seen.get(kind.within) or (), str(names["name"]))
    if seen is None or seen.get("deleted") or seen.get("state") == "DELETED":
        return LookupResult(fate=LookupStatus.ABSENT)
    return classify_resource(kind, pending, deployment, seen, id_)


def normalize_inputs(pending: Pending) -> dict[str, Any]:
    """Returns the inputs with networks and key rings as paths, and other links as plain names."""
    names = {**{k: v for k, v in pending.provider.items() if v}, **pending.inputs}
    for name, value in pending.inputs.items():
        if isinstance(value, str) and "projects/" in value:
            path = value[value.index("projects/") :]
            whole = name in ("network", "keyRing")
            names[name] = path if whole else path.rpartition("/")[2]
    parts = str(names.get("network", "")).split("/")
    if parts[0] == "projects":
        names |= {"network_project": parts[1], "network_name": parts[-1]}
    return names


def find_by_name(items: Iterable[Found], name: str) -> Found | None:
    return next((item for item in items if item["name"] == name), None)


def classify_resource(
    kind: PendingKind, pending: Pending, deployment: str, seen: Found, id_: str
) -> LookupResult:
    """Resource names contain the deployment's name, as do labels where they exist. `not_before` is
    set if the engine has no record of the creation: then another stack has the same name."""
    label = (seen.get(kind.labels) or {}).get(DEPLOYMENT_TAG, deployment)
    if label != deployment:
        return LookupResult(
            fate=LookupStatus.FOREIGN, id=id_, why=f"{id_} belongs to deployment {label}"
        )
    made_at = next((moment(seen[key]) for key in CREATION_TIME_FIELDS if key in seen), None)
    if is_older(made_at, pending.not_before) and not kind.is_reusable:
        why = f"{id_} was created at {made_at:%Y-%m-%d %H:%M} UTC, before this stack asked for it"
        return LookupResult(fate=LookupStatus.FOREIGN, id=id_, why=why)
    state = seen.get("status")
    if state in CREATING_STATES:
        return LookupResult(fate=LookupStatus.MAKING, id=id_)
    return LookupResult(
        fate=LookupStatus.FAILED if state in FAILED_STATES else LookupStatus.THERE, id=id_
    )


def moment(text: str) -> datetime:
    return datetime.fromisoformat(text)
