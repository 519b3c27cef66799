"""The configuration of a new deployment: plain values, and the ranges of an existing network."""

from collections.abc import Mapping
from ipaddress import IPv4Network
from secrets import token_hex

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.config.gcp.addresses import prefix_for
from clickhouse_byoc.infra.config.gcp.node_pools import DEFAULT_POOLS
from clickhouse_byoc.infra.config.stack import Cloud
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.gcp.google import GoogleError, google_in
from clickhouse_byoc.infra.site import NewVpc, OwnVpc, Site
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.phases import Phase

USUAL_PODS_PER_NODE = 32
GUESSED_PODS, GUESSED_SERVICES = "pods", "services"

OWN_CLUSTER = {"deletionProtection": False}
"""Whoever deletes the deployment by its program cannot switch this off first."""


def configuration(site: Site, environment: Environment) -> Document:
    """If the project cannot be read, the preflight reports why."""
    account = Scope(name=site.name, region=site.region, project=site.account).account_email(
        Phase.PROVISION.value
    )
    access = {"serviceAccount": account} if site.operators else {}
    if isinstance(site.network, NewVpc):
        network = new_network(site.network)
    else:
        network = own_network(site, site.network, environment, access.get("serviceAccount"))
    return {
        "cloud": Cloud.GCP.value,
        "name": site.name,
        "region": site.region,
        "project": site.account,
        "access": access,
        # Key rings outlive a deployment, so that of an earlier deployment may still exist.
        "encryption": {"keyRing": f"{site.name}-{site.region}-{token_hex(3)}"},
        "network": network,
        "cluster": dict(OWN_CLUSTER),
        "labels": dict(site.tags),
    }


def new_network(chosen: NewVpc) -> Document:
    zones = {"zones": list(chosen.zones)} if chosen.zones else {}
    return {**(ranges_in(chosen.cidr) if chosen.cidr else {}), **zones}


def ranges_in(cidr: str) -> Document:
    """Half of the addresses for pods, and a quarter each for nodes and Services."""
    try:
        whole = IPv4Network(cidr)
    except ValueError as error:
        raise InvalidRequestError(
            f"vpcCidrRange: {cidr!r} is not a valid network: {error}.", "Use one like 10.0.0.0/16."
        ) from None
    smallest = smallest_prefix()
    if whole.prefixlen > smallest:
        raise InvalidRequestError(
            f"vpcCidrRange: {cidr} has too few addresses for the pods of all nodes.",
            f"Use a /{smallest} or larger.",
        )
    first, pods = whole.subnets(1)
    nodes, services = first.subnets(1)
    return {"cidr": str(nodes), "podsCidr": str(pods), "servicesCidr": str(services)}


def smallest_prefix() -> int:
    nodes = sum(pool.max_nodes + pool.max_surge for pool in DEFAULT_POOLS)
    return prefix_for(nodes, USUAL_PODS_PER_NODE) - 1


def own_network(
    site: Site, own: OwnVpc, environment: Environment, service_account: str | None
) -> Document:
    if len(own.private_subnets) != 1 or own.public_subnets:
        raise InvalidRequestError(
            "privateSubnetIds: a deployment on Google Cloud has exactly one subnetwork.",
            "Name one in privateSubnetIds, and none in publicSubnetIds.",
        )
    [subnetwork] = own.private_subnets
    place = f"projects/{own.host_project or site.account}/regions/{site.region}"
    try:
        google = google_in(environment, service_account)
        found = google.find("compute", f"{place}/subnetworks/{subnetwork}") or {}
    except GoogleError:  # the preflight reports why
        found = {}
    ranges = {each["rangeName"]: each["ipCidrRange"] for each in found.get("secondaryIpRanges", ())}
    pods, services = chosen_ranges(own, ranges, exists=bool(found))
    cidrs = {
        "cidr": found.get("ipCidrRange"),
        "podsCidr": ranges.get(pods),
        "servicesCidr": ranges.get(services),
    }
    vpc = {
        "name": own.id,
        "subnetwork": subnetwork,
        "podsRange": pods,
        "servicesRange": services,
        "hostProject": own.host_project,
    }
    return {
        **{name: cidr for name, cidr in cidrs.items() if cidr},
        **({"zones": list(own.zones)} if own.zones else {}),
        "vpc": {name: value for name, value in vpc.items() if value},
    }


def chosen_ranges(own: OwnVpc, ranges: Mapping[str, str], *, exists: bool) -> tuple[str, str]:
    """The named range for pods, or the largest one; and the largest of the others for Services."""
    if len(own.pod_ranges) > 1:
        raise InvalidRequestError(
            f"gcpPodCidrRangeNames: {', '.join(own.pod_ranges)} are several ranges.",
            "Name the one for pods.",
        )
    by_size = sorted(ranges, key=lambda name: IPv4Network(ranges[name]).prefixlen)
    pods = next(iter((*own.pod_ranges, *by_size)), GUESSED_PODS)
    services = next((name for name in by_size if name != pods), GUESSED_SERVICES)
    if exists and services not in ranges:
        raise InvalidRequestError(
            f"privateSubnetIds: the subnetwork {own.private_subnets[0]} has"
            f" {len(ranges)} secondary ranges.",
            "Add one for pods and one for Services.",
        )
    return pods, services
