"""Checks the availability zones, and the instance types that they offer."""

from collections.abc import Iterator, Mapping

from clickhouse_byoc.components.aws.eks_releases import CLOSED_ZONE_IDS
from clickhouse_byoc.components.aws.zone import is_zone_id
from clickhouse_byoc.infra.aws.clients import ClientOf
from clickhouse_byoc.infra.config.aws.node_pools import NodePoolConfig
from clickhouse_byoc.infra.config.aws.regions import ZONES_WITH_EKS
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem

AREA = "zones"


def check_zones(config: AwsStackConfig, client: ClientOf) -> Iterator[CheckResult]:
    found = client("ec2").describe_availability_zones(AllAvailabilityZones=True)
    zones = {zone["ZoneName"]: zone for zone in found["AvailabilityZones"]}
    by_id = {zone["ZoneId"]: zone for zone in found["AvailabilityZones"]}
    for wanted in config.network.zones:
        yield zone_result(wanted, by_id if is_zone_id(wanted) else zones)


def zone_result(wanted: str, zones: Mapping[str, Mapping[str, str]]) -> CheckResult:
    with_eks = {n for n, z in zones.items() if z["ZoneId"] not in CLOSED_ZONE_IDS}
    available = [n for n in with_eks if zones[n]["State"] == "available"]
    if wanted in available:
        zone = zones[wanted]
        told = f"zone {zone['ZoneName']}" if is_zone_id(wanted) else f"zone id {zone['ZoneId']}"
        return ok(AREA, wanted, told)
    found = "it is not available"
    if wanted not in zones:
        found = "this account does not have it"
    elif wanted not in with_eks:
        found = f"it is {zones[wanted]['ZoneId']}, which EKS does not support"
    return problem(
        AREA,
        wanted,
        found,
        f"use {', '.join(sorted(available)) or 'the zones of another region'}",
    )


def check_interface_endpoints(config: AwsStackConfig, client: ClientOf) -> Iterator[CheckResult]:
    """An endpoint needs its AWS service in every zone, but AWS does not offer every service in
    every zone."""
    wanted = {
        f"com.amazonaws.{config.region}.{endpoint.value}": endpoint.value
        for endpoint in config.network.interface_endpoints
    }
    if not wanted:
        return
    ec2 = client("ec2")
    zones = ec2.describe_availability_zones(AllAvailabilityZones=True)["AvailabilityZones"]
    names = {zone["ZoneId"]: zone["ZoneName"] for zone in zones}
    found = ec2.describe_vpc_endpoint_services(ServiceNames=sorted(wanted))["ServiceDetails"]
    offered = {each["ServiceName"]: set(each["AvailabilityZones"]) for each in found}
    for service, name in wanted.items():
        there = offered.get(service, set())
        missing = [z for z in config.network.zones if names.get(z, z) not in there]
        if missing:
            yield problem(
                AREA,
                f"endpoint {name}",
                f"AWS does not offer it in {', '.join(missing)}",
                f"remove {name} from network.interfaceEndpoints, or use other zones",
            )
        else:
            yield ok(AREA, f"endpoint {name}", "available in every zone")


def may_be_closed(config: AwsStackConfig) -> bool:
    """Whether zones are chosen by letter in a region that has a zone without EKS. The letters
    differ between accounts."""
    by_letter = not any(map(is_zone_id, config.network.zones))
    return by_letter and config.region in ZONES_WITH_EKS


def check_instance_types(config: AwsStackConfig, client: ClientOf) -> Iterator[CheckResult]:
    types = sorted({t for pool in config.cluster.node_pools for t in pool.instance_types})
    offered: dict[str, set[str]] = {zone: set() for zone in config.network.zones}
    pages = (
        client("ec2")
        .get_paginator("describe_instance_type_offerings")
        .paginate(
            LocationType=location_type(config.network.zones),
            Filters=[{"Name": "instance-type", "Values": types}],
        )
    )
    for page in pages:
        for offering in page["InstanceTypeOfferings"]:
            offered.setdefault(offering["Location"], set()).add(offering["InstanceType"])
    for pool in config.cluster.node_pools:
        yield pool_offers(pool, pool.zones or config.network.zones, offered)


def location_type(zones: tuple[str, ...]) -> str:
    return "availability-zone-id" if any(map(is_zone_id, zones)) else "availability-zone"


def pool_offers(
    pool: NodePoolConfig, zones: tuple[str, ...], offered: Mapping[str, set[str]]
) -> CheckResult:
    subject = f"node pool {pool.name}"
    wanted = set(pool.instance_types)
    without = [zone for zone in zones if not wanted & offered.get(zone, set())]
    if without:
        return problem(
            AREA,
            subject,
            f"{', '.join(without)} has none of {', '.join(pool.instance_types)}",
            "add an instance type that every zone offers, or use other zones",
        )
    partly = [zone for zone in zones if wanted - offered.get(zone, set())]
    if partly:
        return ok(
            AREA, subject, f"some of its instance types are not available in {', '.join(partly)}"
        )
    return ok(AREA, subject, "all instance types are available in all zones")
