"""The configuration of a new deployment: plain values, and the zones and subnets of its account."""

from collections.abc import Mapping, Sequence

from clickhouse_byoc.components.aws.eks_releases import CLOSED_ZONE_IDS
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.aws.clients import ClientOf, clients
from clickhouse_byoc.infra.aws.preflight.identity import enter
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.config.aws.regions import zone_names
from clickhouse_byoc.infra.config.aws.zones import MIN_ZONES
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.site import NewVpc, OwnVpc, Site
from clickhouse_byoc.permissions.aws.names import Scope, partition_of
from clickhouse_byoc.permissions.aws.operator.access_roles import phase_roles
from clickhouse_byoc.permissions.phases import Phase


def configuration(site: Site, environment: Environment) -> Document:
    """If the account cannot be read, it gets the usual zones, and the preflight reports why."""
    from botocore.exceptions import BotoCoreError, ClientError

    usual = zone_names(site.region)
    guess = document(site, network(site.network, usual, {}))
    if isinstance(site.network, NewVpc) and site.network.zones:
        return guess
    config = parse(guess)
    assert isinstance(config, AwsStackConfig)
    client = client_in_account(config, environment)
    if client is None:
        return guess
    try:
        return document(site, find_network(site, client))
    except BotoCoreError, ClientError:  # the preflight reports why
        return guess


def document(site: Site, network: Document) -> Document:
    access = {
        "operatorAccount": site.operator_account,
        "externalId": site.external_id,
        "roleName": site.role_name,
        "roleArn": site.role_arn or (site.external_id and provisioning_role(site)),
    }
    return {
        "name": site.name,
        "region": site.region,
        "account": site.account,
        "access": {name: value for name, value in access.items() if value},
        "network": network,
        "tags": dict(site.tags),
    }


def provisioning_role(site: Site) -> str:
    """Returns the ARN of the provisioning role that onboarding creates."""
    scope = Scope(
        name=site.name,
        region=site.region,
        account=site.account,
        partition=partition_of(site.region),
        access_role=site.role_name or Scope.access_role,
    )
    return next(role.arn for role in phase_roles(scope) if role.phase is Phase.PROVISION)


def client_in_account(config: AwsStackConfig, environment: Environment) -> ClientOf | None:
    own = clients(config.region, environment)
    entry = enter(config, own)
    if not entry.admitted:
        return None
    return own if entry.key is None else clients(config.region, environment, entry.key)


def find_network(site: Site, client: ClientOf) -> Document:
    ec2 = client("ec2")
    if isinstance(site.network, NewVpc):
        found = ec2.describe_availability_zones()["AvailabilityZones"]
        usable = [
            zone["ZoneName"]
            for zone in found
            if zone["State"] == "available" and zone["ZoneId"] not in CLOSED_ZONE_IDS
        ]
        return network(site.network, sorted(usable), {})
    own = site.network
    wanted = [*own.private_subnets, *own.public_subnets]
    subnets = ec2.describe_subnets(Filters=[{"Name": "subnet-id", "Values": wanted}])["Subnets"]
    zones = {subnet["SubnetId"]: subnet["AvailabilityZone"] for subnet in subnets}
    found = network(own, zone_names(site.region), zones)
    for vpc in ec2.describe_vpcs(Filters=[{"Name": "vpc-id", "Values": [own.id]}])["Vpcs"]:
        found["cidr"] = vpc["CidrBlock"]
    return found


def network(chosen: NewVpc | OwnVpc, usable: Sequence[str], zones: Mapping[str, str]) -> Document:
    """`zones` has the zone of each subnet that exists."""
    if isinstance(chosen, NewVpc):
        cidr = {"cidr": chosen.cidr} if chosen.cidr else {}
        return {**cidr, "zones": list(chosen.zones or usable[:MIN_ZONES])}
    private = by_zone(chosen.private_subnets, usable, zones)
    return {
        "zones": sorted(private),
        "egress": "own",
        "flowLogs": "none",
        "vpc": {
            "id": chosen.id,
            "privateSubnets": private,
            "publicSubnets": by_zone(chosen.public_subnets, usable, zones),
        },
    }


def by_zone(
    subnets: Sequence[str], usable: Sequence[str], zones: Mapping[str, str]
) -> dict[str, str]:
    """Subnets that do not exist get the remaining zones, so that the preflight reports them."""
    found: dict[str, str] = {}
    for subnet in subnets:
        if zone := zones.get(subnet):
            if zone in found:
                raise InvalidRequestError(
                    f"The subnets {found[zone]} and {subnet} are both in {zone}.",
                    "Choose one private and at most one public subnet in each zone.",
                )
            found[zone] = subnet
    remaining = (zone for zone in usable if zone not in found)
    missing = (subnet for subnet in subnets if subnet not in zones)
    return {**found, **dict(zip(remaining, missing, strict=False))}
