"""Resources of a deployment in its project that are not in its state."""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.gcp.google import Google, GoogleError
from clickhouse_byoc.infra.gcp.scope import makes_accounts, scope
from clickhouse_byoc.infra.orphans.scan import Orphan, Scan, Unknown
from clickhouse_byoc.permissions.gcp.deployment import DEPLOYMENT_ACCOUNTS
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG

Item = Mapping[str, Any]
OF_CLUSTER = "goog-k8s-cluster-name"
"""Label that GKE gives to the disks of a cluster's volumes."""


def is_labelled(item: Item, of: Scope) -> str | None:
    same = (item.get("labels") or {}).get(DEPLOYMENT_TAG) == of.name
    return f"has the label {DEPLOYMENT_TAG}={of.name}" if same else None


def is_volume(item: Item, of: Scope) -> str | None:
    same = (item.get("labels") or {}).get(OF_CLUSTER) == of.cluster_name
    return f"was a volume of {of.cluster_name}" if same else None


def is_named(item: Item, of: Scope) -> str | None:
    name = str(item["name"])
    return "has the deployment's name" if name == of.prefix else None


def is_in_network(item: Item, of: Scope) -> str | None:
    """GKE creates firewall rules and load balancers for Services, and deletes them with these."""
    network = str(item.get("network", "")).rpartition("/")[2]
    return "is in the deployment's network" if network == of.prefix else None


def is_extra_pool(item: Item, of: Scope) -> str | None:
    return f"is a node pool of {of.cluster_name} that the deployment does not use"


def is_cluster(item: Item, of: Scope) -> str | None:
    return "has the deployment's name" if item["name"] == of.cluster_name else None


def is_account(item: Item, of: Scope) -> str | None:
    """Matches only accounts of nodes, pods and warehouses. The onboarding's accounts have the same
    prefix."""
    suffixes = "|".join(account.suffix for account in DEPLOYMENT_ACCOUNTS)
    own = re.match(rf"{of.name}-({suffixes}|wh-[a-z2-7]{{6}})@", item["email"])
    return "has the deployment's name" if own else None


@dataclass(frozen=True, kw_only=True)
class LeftoverKind:
    """`items` is the list in the answer, or in each place of an aggregated answer."""

    name: str
    service: str
    path: str
    items: str
    why: Callable[[Item, Scope], str | None]
    remove: str
    """Command that deletes it; {name} and {region} are filled in."""
    permission: str
    aggregated: bool = False
    in_cluster: bool = False
    """Whether such resources exist only while the cluster does."""


KINDS = (
    LeftoverKind(
        name="node pool",
        service="container",
        items="nodePools",
        in_cluster=True,
        path="{place}/locations/{region}/clusters/{cluster}/nodePools",
        why=is_extra_pool,
        permission="container.clusters.get",
        remove="gcloud container node-pools delete {name} --cluster={cluster} --region={region}",
    ),
    LeftoverKind(
        name="cluster",
        service="container",
        path="{place}/locations/-/clusters",
        items="clusters",
        why=is_cluster,
        permission="container.clusters.list",
        remove="gcloud container clusters delete {name} --region={region}",
    ),
    LeftoverKind(
        name="disk",
        service="compute",
        path="{place}/aggregated/disks",
        items="disks",
        why=is_volume,
        permission="compute.disks.list",
        aggregated=True,
        remove="gcloud compute disks delete {name} --zone={zone}",
    ),
    LeftoverKind(
        name="service attachment",
        service="compute",
        path="{place}/regions/{region}/serviceAttachments",
        items="items",
        why=is_named,
        permission="compute.serviceAttachments.list",
        remove="gcloud compute service-attachments delete {name} --region={region}",
    ),
    LeftoverKind(
        name="load balancer",
        service="compute",
        path="{place}/regions/{region}/forwardingRules",
        items="items",
        why=is_in_network,
        permission="compute.forwardingRules.list",
        remove="gcloud compute forwarding-rules delete {name} --region={region}",
    ),
    LeftoverKind(
        name="endpoint group",
        service="compute",
        path="{place}/aggregated/networkEndpointGroups",
        items="networkEndpointGroups",
        why=is_in_network,
        aggregated=True,
        permission="compute.networkEndpointGroups.list",
        remove="gcloud compute network-endpoint-groups delete {name} --zone={zone}",
    ),
    LeftoverKind(
        name="router",
        service="compute",
        path="{place}/regions/{region}/routers",
        items="items",
        why=is_named,
        permission="compute.routers.list",
        remove="gcloud compute routers delete {name} --region={region}",
    ),
    LeftoverKind(
        name="address",
        service="compute",
        path="{place}/regions/{region}/addresses",
        items="items",
        why=is_labelled,
        permission="compute.addresses.list",
        remove="gcloud compute addresses delete {name} --region={region}",
    ),
    LeftoverKind(
        name="firewall rule",
        service="compute",
        path="{place}/global/firewalls",
        items="items",
        why=is_in_network,
        permission="compute.firewalls.list",
        remove="gcloud compute firewall-rules delete {name}",
    ),
    LeftoverKind(
        name="subnetwork",
        service="compute",
        path="{place}/regions/{region}/subnetworks",
        items="items",
        why=is_in_network,
        permission="compute.subnetworks.list",
        remove="gcloud compute networks subnets delete {name} --region={region}",
    ),
    LeftoverKind(
        name="network",
        service="compute",
        path="{place}/global/networks",
        items="items",
        why=is_named,
        permission="compute.networks.list",
        remove="gcloud compute networks delete {name}",
    ),
    LeftoverKind(
        name="bucket",
        service="storage",
        path="b?project={project}",
        items="items",
        why=is_labelled,
        permission="storage.buckets.list",
        remove="gcloud storage rm --recursive gs://{name}",
    ),
    LeftoverKind(
        name="service account",
        service="iam",
        path="{place}/serviceAccounts",
        items="accounts",
        why=is_account,
        permission="iam.serviceAccounts.list",
        remove="gcloud iam service-accounts delete {name}",
    ),
)
"""The kinds are listed in the order of deletion: Google refuses to delete what another resource
uses."""


def scan(config: GcpStackConfig, google: Google, standing: Sequence[Mapping[str, Any]]) -> Scan:
    """Accounts of an onboarding stack belong to its own state, so they are left out."""
    of, known = scope(config), set(known_names(standing))
    if not makes_accounts(config):
        known |= {of.account_email(account.suffix) for account in DEPLOYMENT_ACCOUNTS}
    orphans: list[Orphan] = []
    unknown: list[Unknown] = []
    for kind in KINDS:
        try:
            orphans += (each for each in find_orphans(kind, of, google) if each.id not in known)
        except GoogleError as error:
            unknown.append(Unknown(kind=kind.name, why=str(error)))
    return Scan(orphans=tuple(orphans), unknown=tuple(unknown))


def find_orphans(kind: LeftoverKind, of: Scope, google: Google) -> Iterator[Orphan]:
    for item in list_items(kind, of, google):
        if why := kind.why(item, of):
            name = str(item.get("email") or item["name"])
            zone = str(item.get("zone", "")).rpartition("/")[2]
            remove = kind.remove.format(
                name=name, region=of.region, zone=zone, cluster=of.cluster_name
            )
            yield Orphan(
                kind=kind.name, id=name, why=why, remove=f"{remove} --project={of.project}"
            )


def list_items(kind: LeftoverKind, of: Scope, google: Google) -> Iterator[Item]:
    path = kind.path.format(
        place=f"projects/{of.project}",
        project=of.project,
        region=of.region,
        cluster=of.cluster_name,
    )
    page: dict[str, str] = {}
    while True:
        look = google.find if kind.in_cluster else google.get
        answer = look(kind.service, path, **page)
        if answer is None:
            return
        places = answer.get("items", {}).values() if kind.aggregated else (answer,)
        for place in places:
            yield from place.get(kind.items, ())
        if not answer.get("nextPageToken"):
            return
        page = {"pageToken": answer["nextPageToken"]}


def known_names(standing: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    for resource in standing:
        props = {**(resource.get("inputs") or {}), **(resource.get("outputs") or {})}
        yield from (str(props[key]) for key in ("name", "email") if props.get(key))


def rights() -> dict[str, Any]:
    """The permissions that the search needs, for a custom role."""
    return {"includedPermissions": sorted({kind.permission for kind in KINDS})}
