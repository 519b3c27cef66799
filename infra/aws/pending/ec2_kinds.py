"""How to find created EC2 resources. Most have no name, and are identified by their tags."""

import zlib
from collections.abc import Callable, Iterator

from clickhouse_byoc.components.aws.inventory import (
    ADDRESS,
    ENDPOINT_SERVICE,
    FLOW_LOG,
    INTERNET_GATEWAY,
    LAUNCH_TEMPLATE,
    NAT_GATEWAY,
    ROUTE_TABLE,
    SECURITY_GROUP,
    SUBNET,
    TRANSIT_ATTACHMENT,
    VPC,
    VPC_ENDPOINT,
    VPC_PEERING,
    ResourceType,
)
from clickhouse_byoc.infra.aws.listing import entries, pairs
from clickhouse_byoc.infra.aws.pending.candidate import (
    Candidate,
    Look,
    PendingKind,
    Place,
    Props,
    moment,
    name_of,
    own_tags,
    state_mapper,
)

DELETED_STATES = ("deleted", "deleting", "terminated", "rejected", "expired")


def state(raw: Props) -> str:
    """Finds the ID under the name that the type uses."""
    found = raw.get("State") or raw.get("ServiceState") or raw.get("Status") or ""
    return str(found.get("Code", "") if isinstance(found, dict) else found).lower()


MOMENTS = ("CreateTime", "CreationTime", "CreationTimestamp")
Use = Callable[[Place, Props], str]


def no_usage(place: Place, raw: Props) -> str:
    return ""


def attachment_usage(place: Place, raw: Props) -> str:
    return "is attached to a VPC" if raw.get("Attachments") else ""


def association_usage(place: Place, raw: Props) -> str:
    return "is associated" if raw.get("AssociationId") else ""


def with_subnets(place: Place, raw: Props) -> str:
    same = filters(vpc_id=raw["VpcId"])
    subnets = paginate(place, "describe_subnets", "Subnets", Filters=same)
    return "has subnets" if any(subnets) else ""


def with_interfaces(place: Place, raw: Props) -> str:
    same = filters(group_id=raw["GroupId"])
    interfaces = paginate(place, "describe_network_interfaces", "NetworkInterfaces", Filters=same)
    return "has network interfaces" if any(interfaces) else ""


def filters(**wanted: str) -> list[dict[str, object]]:
    return [{"Name": name.replace("_", "-"), "Values": [value]} for name, value in wanted.items()]


def by_tags(
    resource: ResourceType,
    *,
    rights: tuple[str, ...] = (),
    making: tuple[str, ...] = ("pending",),
    failed: tuple[str, ...] = ("failed",),
    argument: str = "Filters",
    use: Use = no_usage,
    **same: str,
) -> PendingKind:
    """`same` maps filter names to the properties with their values; reading the usage needs
    `rights`."""
    how = resource.listed

    def look(place: Place, inputs: Props) -> Iterator[Candidate]:
        wanted = own_tags(place, inputs)
        asked = [
            *({"Name": f"tag:{tag}", "Values": [value]} for tag, value in wanted.items()),
            *filters(**{name: str(inputs[prop]) for name, prop in same.items()}),
        ]
        for raw in paginate(place, how.operation, how.key, **{argument: asked}):
            tags = pairs(raw.get("Tags"))
            if state(raw) not in DELETED_STATES and wanted.items() <= tags.items():
                yield Candidate(
                    id=raw[how.id],
                    tags=tags,
                    life=state_mapper(making, failed)(state(raw)),
                    made_at=next((moment(raw[key]) for key in MOMENTS if key in raw), None),
                    in_use=use(place, raw),
                )

    return PendingKind(type=resource.type, look=look, rights=(how.right, *rights))


def paginate(place: Place, operation: str, key: str, **asked: object) -> Iterator[Props]:
    return entries(place.client("ec2"), operation, key, **asked)


def by_group_name(place: Place, inputs: Props) -> Iterator[Candidate]:
    same = filters(group_name=inputs["name"], vpc_id=inputs["vpcId"])
    for raw in paginate(place, "describe_security_groups", "SecurityGroups", Filters=same):
        tags = pairs(raw.get("Tags"))
        yield Candidate(id=raw["GroupId"], tags=tags, in_use=with_interfaces(place, raw))


def by_template_name(place: Place, inputs: Props) -> Iterator[Candidate]:
    same = filters(launch_template_name=inputs["name"])
    for raw in paginate(place, "describe_launch_templates", "LaunchTemplates", Filters=same):
        tags, made_at = pairs(raw.get("Tags")), moment(raw.get("CreateTime"))
        yield Candidate(id=raw["LaunchTemplateId"], tags=tags, made_at=made_at)


DESTINATIONS = {
    "destinationCidrBlock": "DestinationCidrBlock",
    "destinationIpv6CidrBlock": "DestinationIpv6CidrBlock",
    "destinationPrefixListId": "DestinationPrefixListId",
}


def by_destination(place: Place, inputs: Props) -> Iterator[Candidate]:
    table = inputs["routeTableId"]
    same = filters(route_table_id=table)
    for found in paginate(place, "describe_route_tables", "RouteTables", Filters=same):
        for route in found["Routes"]:
            for prop, field in DESTINATIONS.items():
                wanted = inputs.get(prop)
                if wanted and route.get(field) == wanted and route.get("GatewayId") != "local":
                    number = zlib.crc32(wanted.encode())
                    yield Candidate(id=f"{table}_{wanted}", also=(f"r-{table}{number}",))


def by_place(place: Place, inputs: Props) -> Iterator[Candidate]:
    table = inputs["routeTableId"]
    held = inputs.get("subnetId") or inputs.get("gatewayId")
    same = filters(route_table_id=table)
    for found in paginate(place, "describe_route_tables", "RouteTables", Filters=same):
        for each in found.get("Associations", []):
            if held in (each.get("SubnetId"), each.get("GatewayId")):
                yield Candidate(id=f"{held}/{table}", also=(each["RouteTableAssociationId"],))


def by_connection(place: Place, inputs: Props) -> Iterator[Candidate]:
    service, endpoint = inputs["vpcEndpointServiceId"], inputs["vpcEndpointId"]
    same = filters(service_id=service, vpc_endpoint_id=endpoint)
    found = paginate(
        place, "describe_vpc_endpoint_connections", "VpcEndpointConnections", Filters=same
    )
    for raw in found:
        if raw["VpcEndpointState"] in ("available", "pending"):
            yield Candidate(id=f"{service}_{endpoint}")


RULE = {"fromPort": "FromPort", "toPort": "ToPort", "cidrIpv4": "CidrIpv4"}


def by_rule(direction: str) -> Look:
    """Searches only in the same group and direction, because rules in different groups can have the
    same name."""

    def look(place: Place, inputs: Props) -> Iterator[Candidate]:
        same = filters(group_id=inputs["securityGroupId"])
        found = paginate(place, "describe_security_group_rules", "SecurityGroupRules", Filters=same)
        for raw in found:
            tags = pairs(raw.get("Tags"))
            told = "egress" if raw["IsEgress"] else "ingress"
            alike = all(raw.get(f) == inputs[p] for p, f in RULE.items() if p in inputs)
            if alike and told == direction and tags.get("Name") == name_of(inputs):
                yield Candidate(id=raw["SecurityGroupRuleId"], tags=tags)

    return look


EC2_KINDS = (
    by_tags(ADDRESS, use=association_usage),
    by_tags(FLOW_LOG, argument="Filter"),
    by_tags(INTERNET_GATEWAY, use=attachment_usage),
    PendingKind(
        type=LAUNCH_TEMPLATE.type,
        look=by_template_name,
        rights=("ec2:DescribeLaunchTemplates",),
    ),
    by_tags(NAT_GATEWAY, argument="Filter"),
    PendingKind(
        type="aws:ec2/route:Route",
        look=by_destination,
        rights=("ec2:DescribeRouteTables",),
    ),
    by_tags(ROUTE_TABLE, vpc_id="vpcId"),
    PendingKind(
        type="aws:ec2/routeTableAssociation:RouteTableAssociation",
        look=by_place,
        rights=("ec2:DescribeRouteTables",),
    ),
    PendingKind(
        type=SECURITY_GROUP.type,
        look=by_group_name,
        rights=("ec2:DescribeSecurityGroups", "ec2:DescribeNetworkInterfaces"),
    ),
    by_tags(SUBNET, vpc_id="vpcId"),
    by_tags(VPC, use=with_subnets, rights=("ec2:DescribeSubnets",)),
    by_tags(VPC_ENDPOINT, vpc_id="vpcId"),
    PendingKind(
        type="aws:ec2/vpcEndpointConnectionAccepter:VpcEndpointConnectionAccepter",
        look=by_connection,
        rights=("ec2:DescribeVpcEndpointConnections",),
    ),
    by_tags(ENDPOINT_SERVICE),
    by_tags(VPC_PEERING, making=("initiating-request", "provisioning")),
    by_tags(TRANSIT_ATTACHMENT),
    PendingKind(
        type="aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule",
        look=by_rule("egress"),
        rights=("ec2:DescribeSecurityGroupRules",),
    ),
    PendingKind(
        type="aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
        look=by_rule("ingress"),
        rights=("ec2:DescribeSecurityGroupRules",),
    ),
)
