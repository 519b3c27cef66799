"""Whether existing networks fit the deployment, and whether this machine can reach it."""

from collections.abc import Iterator
from ipaddress import IPv4Network

from clickhouse_byoc.components.azure.cloud import private_address
from clickhouse_byoc.infra.azure.arm import Document
from clickhouse_byoc.infra.azure.subscription import CLUSTERS, Subscription, is_emulated
from clickhouse_byoc.infra.config.azure.network import Egress, used_ranges
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem, unknown
from clickhouse_byoc.infra.preflight.reach import is_placeholder

AREA = "network"
SECURITY_RULES = (
    "AKS does not change it. It must admit nodes to the API server on 443 and 4443, Azure's load"
    " balancer to it on 9988, nodes and pods to each other, and your clients to the nodes"
)
Flaws = Iterator[tuple[str, str]]
"""What is wrong, and the options of `az network vnet subnet update` that fix it."""


def check_own_subnets(seen: Subscription) -> Iterator[CheckResult]:
    network, link = seen.config.network, seen.config.endpoints.private_link
    if network.vpc is None:
        return
    subnets = [
        (network.vpc.nodes_subnet, "network.cidr", network.cidr, nodes_flaws),
        (network.vpc.api_subnet, "network.apiCidr", network.api_cidr, api_flaws),
    ]
    if link and link.subnet:
        subnets.append((link.subnet, "endpoints.privateLink.cidr", link.cidr, link_flaws))
    for id_, key, cidr, flaws in subnets:
        name, found = id_.rpartition("/")[2], seen.arm.find(id_)
        if found is None:
            yield problem(AREA, name, f"{id_} does not exist", "correct its resource ID")
            continue
        subnet = found["properties"]
        wrong = [
            problem(AREA, name, flaw, f"run `az network vnet subnet update --ids {id_} {options}`")
            for flaw, options in flaws(subnet, seen)
        ]
        if str(cidr) not in (held := prefixes(subnet)):
            said = f"has {', '.join(held)}, but byoc:{key} is {cidr}"
            wrong.append(problem(AREA, name, said, f"correct byoc:{key}"))
        yield from wrong or [ok(AREA, name, str(cidr))]
        if subnet.get("networkSecurityGroup"):
            yield unknown(AREA, name, "its security group is not evaluated", SECURITY_RULES)


def check_private_address(seen: Subscription) -> Iterator[CheckResult]:
    """Skips the check once the cluster exists, because the cluster may be using the address
    itself."""
    network, endpoints = seen.config.network, seen.config.endpoints
    if network.vpc is None or endpoints.domain is None or not endpoints.private or seen.cluster:
        return
    address = private_address(network.cidr)
    path = f"{network.vpc.network}/CheckIPAddressAvailability"
    if seen.arm.get(path, {"ipAddress": address}).get("available"):
        yield ok(AREA, address, "is free for the private load balancer")
    else:
        remedy = "free the last address of the nodes' subnet, or use another subnet"
        yield problem(AREA, address, "is in use, but the private load balancer needs it", remedy)


def prefixes(space: Document) -> list[str]:
    """Returns the IPv4 prefixes of a subnet or an address space."""
    listed = space.get("addressPrefixes") or [space.get("addressPrefix")]
    return [each for each in listed if each and ":" not in each]


def nodes_flaws(subnet: Document, seen: Subscription) -> Flaws:
    config = seen.config
    held = [each["service"] for each in subnet.get("serviceEndpoints") or ()]
    has_keys = config.encryption.created_keys and config.encryption.allowed_cidrs
    wanted = ["Microsoft.Storage", *(["Microsoft.KeyVault"] if has_keys else [])]
    if missing := [name for name in wanted if not any(each.startswith(name) for each in held)]:
        options = f"--service-endpoints {' '.join([*held, *missing])}"
        yield f"lacks the service endpoint {' and '.join(missing)}", options
    if delegations(subnet):
        yield "is delegated, which a subnet for nodes cannot be", "--remove delegations"
    by_table = config.network.vpc is not None and config.network.vpc.egress is Egress.ROUTE_TABLE
    if by_table and not subnet.get("routeTable"):
        yield "has no route table, so nodes cannot start", "--route-table ID"
    if not by_table and not subnet.get("natGateway"):
        yield "has no NAT gateway, so nodes cannot start", "--nat-gateway ID"


def api_flaws(subnet: Document, _: Subscription) -> Flaws:
    if CLUSTERS.lower() not in delegations(subnet):
        yield "is not delegated to AKS", f"--delegations {CLUSTERS}"


def link_flaws(subnet: Document, _: Subscription) -> Flaws:
    if subnet.get("privateLinkServiceNetworkPolicies") != "Disabled":
        options = "--private-link-service-network-policies Disabled"
        yield "has network policies for Private Link services", options


def delegations(subnet: Document) -> list[str]:
    return [each["properties"]["serviceName"].lower() for each in subnet.get("delegations") or ()]


def check_ranges(seen: Subscription) -> Iterator[CheckResult]:
    """Compares the ranges with whole networks, of which the stack file names only parts."""
    config = seen.config
    own = config.network.vpc
    keys = ("podsCidr", "servicesCidr") if own else None
    ours = [
        (cidr, ".".join(map(str, path)))
        for cidr, path, _ in used_ranges(config)
        if path[0] in ("network", "endpoints") and (keys is None or path[-1] in keys)
    ]
    for id_ in [own.network] if own else [each.network for each in config.peering]:
        name, found = id_.rpartition("/")[2], seen.arm.find(id_)
        if found is None:
            yield problem(AREA, name, f"{id_} does not exist", "correct its resource ID")
            continue
        if own and found["location"] != config.region:
            said = f"is in {found['location']}, not in {config.region}"
            yield problem(AREA, name, said, "use a network in the deployment's region")
        if own and (found["properties"].get("encryption") or {}).get("enabled"):
            said = "is encrypted, and AKS refuses an API server in such a network"
            yield problem(AREA, name, said, "use a network without virtual network encryption")
        wrong = [
            problem(AREA, key, f"{cidr} overlaps {other} of {whose}", f"change byoc:{key}")
            for whose, other in reachable_ranges(name, found["properties"], with_peers=bool(own))
            for cidr, key in ours
            if cidr.overlaps(IPv4Network(other))
        ]
        yield from wrong or [ok(AREA, name, "no range overlaps")]


def reachable_ranges(name: str, network: Document, *, with_peers: bool) -> list[tuple[str, str]]:
    found = [(name, each) for each in prefixes(network["addressSpace"])]
    for peering in (network.get("virtualNetworkPeerings") or ()) if with_peers else ():
        space = peering["properties"].get("remoteAddressSpace") or {}
        found += [(f"the peering {peering['name']}", each) for each in prefixes(space)]
    return found


def check_reach(seen: Subscription) -> Iterator[CheckResult]:
    """An API server that cannot be reached would only show after AKS has created the cluster. The
    public address of this machine is not looked up, because only a third party knows it."""
    config, subject = seen.config, "API server"
    allowed = config.cluster.api_allowed_cidrs
    remedy = "list the public networks that you connect from in cluster.apiAllowedCidrs"
    if is_emulated(seen.environment):
        yield ok("cluster", subject, "on this machine")
    elif allowed and all(map(is_placeholder, allowed)):
        found = "cluster.apiAllowedCidrs has only networks that are reserved for documentation"
        yield problem("cluster", subject, found, remedy)
    elif allowed:
        yield ok("cluster", subject, f"reachable from {', '.join(map(str, allowed))}")
    elif seen.cluster:
        yield ok("cluster", subject, "the cluster exists")
    elif config.network.vpc or config.peering:
        found = "whether this machine can resolve and reach its private address"
        yield unknown("cluster", subject, found, f"run `byoc up` in that network, or {remedy}")
    else:
        found = "it has no public endpoint, and no other network is connected to the new one"
        yield problem("cluster", subject, found, remedy)
