"""Checks whether a deployment can run in the customer's VPC. Changes nothing."""

from collections.abc import Iterator
from ipaddress import ip_network
from typing import Any

from clickhouse_byoc.components.aws.zone import is_zone_id
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.infra.aws.clients import ClientOf
from clickhouse_byoc.infra.config.aws.interface_endpoints import (
    InterfaceEndpoint,
    required_endpoints,
)
from clickhouse_byoc.infra.config.aws.own_vpc import OwnVpcConfig
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem, unknown
from clickhouse_byoc.permissions.names import PROVENANCE_TAG

AREA = "own VPC"
MIN_FREE_ADDRESSES, SMALLEST_PREFIX = 250, 23
"""Minimum for a private subnet, which needs an address for every node and pod."""
OWN_DNS = "AmazonProvidedDNS"
LOAD_BALANCER_TAGS = {
    "private": "kubernetes.io/role/internal-elb",
    "public": "kubernetes.io/role/elb",
}
OURS = {"Key": PROVENANCE_TAG, "Value": "true"}
DNS_FLAGS = ("enableDnsSupport", "enableDnsHostnames")
ANYWHERE = "0.0.0.0/0"
LIVE = frozenset({"available", "pending"})


def check_own_vpc(config: AwsStackConfig, client: ClientOf) -> Iterator[CheckResult]:
    own = config.network.vpc
    if own is None:
        return
    ec2 = client("ec2")
    vpcs = ec2.describe_vpcs(Filters=[{"Name": "vpc-id", "Values": [own.id]}])["Vpcs"]
    if not vpcs:
        yield problem(
            AREA, own.id, f"there is no such VPC in {config.region}", "correct network.vpc.id"
        )
        return
    yield addresses(config, own, vpcs[0])
    yield tag_of_vpc(own, vpcs[0])
    yield name_servers(ec2, vpcs[0])
    for flag in DNS_FLAGS:
        yield dns_flag(own.id, flag, ec2.describe_vpc_attribute(VpcId=own.id, Attribute=flag))
    tables = ec2.describe_route_tables(Filters=[{"Name": "vpc-id", "Values": [own.id]}])
    routes = RouteTables(tables["RouteTables"])
    endpoints = ec2.describe_vpc_endpoints(Filters=[{"Name": "vpc-id", "Values": [own.id]}])
    reached = private_dns_services(endpoints["VpcEndpoints"])
    missing = sorted(e for e in required_endpoints(config) if e not in reached)
    yield from subnets(own, ec2, routes, missing)
    yield s3_endpoint(config, own, routes, endpoints["VpcEndpoints"])


def addresses(config: AwsStackConfig, own: OwnVpcConfig, vpc: ReadOnlyDocument) -> CheckResult:
    blocks = [block["CidrBlock"] for block in vpc.get("CidrBlockAssociationSet", ())]
    if str(config.network.cidr) in {*blocks, vpc["CidrBlock"]}:
        return ok(AREA, own.id, f"has {config.network.cidr}")
    listed = ", ".join(dict.fromkeys([vpc["CidrBlock"], *blocks]))
    return problem(
        AREA,
        own.id,
        f"has {listed}, not network.cidr {config.network.cidr}",
        f"set network.cidr to {vpc['CidrBlock']}: firewall rules depend on it",
    )


def tag_of_vpc(own: OwnVpcConfig, vpc: ReadOnlyDocument) -> CheckResult:
    if OURS in vpc.get("Tags", []):
        return ok(AREA, f"tag of {own.id}", "there")
    return problem(
        AREA,
        f"tag of {own.id}",
        f"{PROVENANCE_TAG}=true is missing, and the access role can only create"
        " security groups in a VPC with it",
        tag_command(own.id, PROVENANCE_TAG, "true"),
    )


def tag_command(resource: str, key: str, value: str) -> str:
    return f"aws ec2 create-tags --resources {resource} --tags Key={key},Value={value}"


def name_servers(ec2: Any, vpc: ReadOnlyDocument) -> CheckResult:
    """This check cannot see what custom name servers answer."""
    id_ = vpc.get("DhcpOptionsId", "default")
    filters = [{"Name": "dhcp-options-id", "Values": [id_]}]
    found = ec2.describe_dhcp_options(Filters=filters)["DhcpOptions"]
    servers = [
        value["Value"]
        for options in found
        for configuration in options["DhcpConfigurations"]
        if configuration["Key"] == "domain-name-servers"
        for value in configuration["Values"]
    ]
    if set(servers) <= {OWN_DNS}:
        return ok(AREA, "name servers", "the VPC's own")
    return unknown(
        AREA,
        "name servers",
        f"{id_} names {', '.join(servers)}",
        "make sure that they forward amazonaws.com to the VPC's own resolver,"
        " because nodes look up the cluster there",
    )


def private_dns_services(endpoints: list[ReadOnlyDocument]) -> frozenset[str]:
    """AWS services with a private address under their usual DNS names."""
    return frozenset(
        ".".join(endpoint["ServiceName"].split(".")[3:])
        for endpoint in endpoints
        if endpoint["VpcEndpointType"] == "Interface"
        and endpoint["State"].lower() in LIVE
        and endpoint.get("PrivateDnsEnabled")
    )


def dns_flag(vpc_id: str, flag: str, answer: ReadOnlyDocument) -> CheckResult:
    if answer[flag[0].upper() + flag[1:]]["Value"]:
        return ok(AREA, flag, "on")
    return problem(
        AREA,
        flag,
        "off: the DNS name of the cluster's API server does not resolve",
        f"aws ec2 modify-vpc-attribute --vpc-id {vpc_id} --{to_kebab_case(flag)}",
    )


def to_kebab_case(flag: str) -> str:
    return "".join(f"-{letter.lower()}" if letter.isupper() else letter for letter in flag)


class RouteTables:
    """The route table of a subnet: its own, or the VPC's main one."""

    def __init__(self, tables: list[ReadOnlyDocument]) -> None:
        self.by_subnet: dict[str, ReadOnlyDocument] = {}
        self.main: ReadOnlyDocument = {"RouteTableId": "", "Routes": []}
        for table in tables:
            for association in table["Associations"]:
                if association.get("Main"):
                    self.main = table
                elif subnet := association.get("SubnetId"):
                    self.by_subnet[subnet] = table

    def table_of(self, subnet: str) -> ReadOnlyDocument:
        return self.by_subnet.get(subnet, self.main)

    def default_route(self, subnet: str) -> ReadOnlyDocument | None:
        routes = self.table_of(subnet)["Routes"]
        return next((r for r in routes if r.get("DestinationCidrBlock") == ANYWHERE), None)


def subnets(
    own: OwnVpcConfig, ec2: Any, routes: RouteTables, missing: list[InterfaceEndpoint]
) -> Iterator[CheckResult]:
    wanted = {
        subnet: (kind, zone)
        for kind, by_zone in (("private", own.private_subnets), ("public", own.public_subnets))
        for zone, subnet in by_zone.items()
    }
    filters = [{"Name": "subnet-id", "Values": sorted(wanted)}]
    found = {s["SubnetId"]: s for s in ec2.describe_subnets(Filters=filters)["Subnets"]}
    for subnet, (kind, zone) in wanted.items():
        wrongs = list(subnet_problems(own, kind, zone, found.get(subnet), routes, missing))
        subject = f"{kind} subnet {subnet}"
        for what, remedy in wrongs:
            yield problem(AREA, subject, what, remedy)
        if not wrongs:
            free = found[subnet]["AvailableIpAddressCount"]
            yield ok(AREA, subject, f"{zone}, {found[subnet]['CidrBlock']}, {free} free addresses")


def subnet_problems(
    own: OwnVpcConfig,
    kind: str,
    zone: str,
    subnet: ReadOnlyDocument | None,
    routes: RouteTables,
    missing: list[InterfaceEndpoint],
) -> Iterator[tuple[str, str]]:
    """Each problem of the subnet, with its remedy."""
    if subnet is None:
        yield "there is no such subnet", f"correct network.vpc.{kind}Subnets.{zone}"
        return
    name = subnet["SubnetId"]
    if subnet["VpcId"] != own.id:
        yield f"belongs to {subnet['VpcId']}", f"use a subnet of {own.id}"
        return
    place = subnet["AvailabilityZoneId" if is_zone_id(zone) else "AvailabilityZone"]
    if place != zone:
        yield f"is in {place}", f"use a subnet in {zone}"
    yield from tag_problems(kind, subnet)
    yield from route_problems(kind, name, routes, missing)
    if kind == "private":
        yield from size_problems(subnet)


def tag_problems(kind: str, subnet: ReadOnlyDocument) -> Iterator[tuple[str, str]]:
    name, tags, role = subnet["SubnetId"], subnet.get("Tags", []), LOAD_BALANCER_TAGS[kind]
    if {"Key": role, "Value": "1"} not in tags:
        yield (
            f"the tag {role}=1 is missing, so load balancers cannot find it",
            tag_command(name, role, "1"),
        )
    if OURS not in tags:
        yield (
            (f"the tag {PROVENANCE_TAG}=true is missing, which marks it as the deployment's"),
            tag_command(name, PROVENANCE_TAG, "true"),
        )


def size_problems(subnet: ReadOnlyDocument) -> Iterator[tuple[str, str]]:
    size, free = ip_network(subnet["CidrBlock"]).prefixlen, subnet["AvailableIpAddressCount"]
    larger = f"use a larger subnet, /{SMALLEST_PREFIX} or more"
    if size > SMALLEST_PREFIX:
        yield (
            (f"is a /{size} with {free} free addresses, which is too small for nodes and pods"),
            larger,
        )
    elif free < MIN_FREE_ADDRESSES:
        yield f"has {free} free addresses; nodes and pods need {MIN_FREE_ADDRESSES}", larger


def route_problems(
    kind: str, subnet: str, routes: RouteTables, missing: list[InterfaceEndpoint]
) -> Iterator[tuple[str, str]]:
    default_route, table = routes.default_route(subnet), routes.table_of(subnet)["RouteTableId"]
    to_internet = default_route is not None and str(default_route.get("GatewayId", "")).startswith(
        "igw-"
    )
    if default_route is not None and default_route.get("State") == "blackhole":
        yield f"its default route in {table} has no working target", "fix the target of the route"
    elif kind == "public" and not to_internet:
        yield (
            f"has no route to an internet gateway in {table}",
            "add a route for 0.0.0.0/0 to an internet gateway",
        )
    elif kind == "private" and to_internet:
        yield (
            f"is public: {table} has a route to an internet gateway",
            "route 0.0.0.0/0 to a NAT or transit gateway, or use a private subnet",
        )
    elif kind == "private" and default_route is None and missing:
        yield (
            (
                f"has no default route in {table} and no endpoints for AWS services: nodes"
                " cannot pull images or join the cluster"
            ),
            (
                "route 0.0.0.0/0 to a NAT or transit gateway, or create interface endpoints"
                f" with private DNS for {', '.join(missing)}"
            ),
        )


def s3_endpoint(
    config: AwsStackConfig,
    own: OwnVpcConfig,
    routes: RouteTables,
    endpoints: list[ReadOnlyDocument],
) -> CheckResult:
    service = f"com.amazonaws.{config.region}.s3"
    served = {
        table
        for endpoint in endpoints
        if endpoint["ServiceName"] == service
        and endpoint["VpcEndpointType"] == "Gateway"
        and endpoint["State"].lower() in LIVE
        for table in endpoint.get("RouteTableIds", ())
    }
    needed = {routes.table_of(subnet)["RouteTableId"] for subnet in own.private_subnets.values()}
    if needed <= served:
        return ok(AREA, "S3 gateway endpoint", "in the route tables of all private subnets")
    missing = ", ".join(sorted(needed - served))
    return problem(
        AREA,
        "S3 gateway endpoint",
        f"missing from {missing}: all data would go through the NAT gateway, at extra cost",
        f"aws ec2 create-vpc-endpoint --vpc-id {own.id} --service-name {service}"
        f" --route-table-ids {missing.replace(',', '')}",
    )
