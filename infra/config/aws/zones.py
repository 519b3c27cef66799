"""Availability zones of a deployment, by name or by ID."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from clickhouse_byoc.components.aws.eks_releases import CLOSED_ZONE_IDS
from clickhouse_byoc.components.aws.zone import is_zone_id
from clickhouse_byoc.infra.config.aws.regions import (
    REGION_ZONES,
    ZONES_WITH_EKS,
    zone_id_prefix,
    zone_names,
    zones_per_account,
)
from clickhouse_byoc.infra.config.section import Finding

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

MIN_ZONES, MAX_ZONES = 3, 6


def check_zones(config: AwsStackConfig) -> Iterator[Finding]:
    zones, region = config.network.zones, config.region
    if config.is_onboarding or region not in REGION_ZONES:
        return
    path, also = ("network", "zones"), (("region",),)
    offered = zone_names(region)
    if zones_per_account(region) < MIN_ZONES:
        yield Finding(
            ("region",),
            f"has {zones_per_account(region)} zones per account, but a deployment needs three",
            "Use a region with three zones or more",
        )
        return
    if not zones:
        yield Finding(path, "", f"Set three zones or more, such as {', '.join(offered[:3])}", also)
        return
    yield from count_findings(zones, offered, region)
    for index, zone in enumerate(zones):
        if not is_of_region(zone, region):
            right = f"Use one of {', '.join(offered)}, or IDs such as {zone_id_prefix(region)}-az1"
            yield Finding((*path, index), f"is not a zone of {region}", right, also)
        elif zone in CLOSED_ZONE_IDS:
            open_ids = f"Use another ID of {region}; `byoc preflight` lists them"
            yield Finding((*path, index), "is a zone that EKS does not support", open_ids, also)
        elif zone in zones[:index]:
            yield Finding((*path, index), "is listed twice", "List each zone once", also)
    ids = [zone for zone in zones if is_zone_id(zone)]
    if ids and len(ids) < len(zones):
        yield Finding(
            path,
            "mixes zone IDs and names, which could refer to the same zone",
            "Use only IDs or only names",
            also,
        )


def count_findings(
    zones: tuple[str, ...], offered: tuple[str, ...], region: str
) -> Iterator[Finding]:
    path, also = ("network", "zones"), (("region",),)
    distinct = len(set(zones))
    if distinct < MIN_ZONES:
        kept = [*dict.fromkeys(zone for zone in zones if is_of_region(zone, region))]
        missing = [zone for zone in offered if zone not in zones]
        example = [*kept, *missing][:3] if not any(map(is_zone_id, kept)) else offered[:3]
        yield Finding(
            path,
            "has fewer than three zones",
            f"Use three zones or more, such as {', '.join(example)}",
            also,
        )
    if distinct > MAX_ZONES:
        yield Finding(path, "has more than six zones", "Use three to six zones", also)
    elif distinct > (most := ZONES_WITH_EKS.get(region, MAX_ZONES)):
        yield Finding(
            path,
            f"includes a zone that EKS does not support; {region} has {most} others",
            f"Use {most} zones or fewer; `byoc preflight` shows which one to remove",
            also,
        )


def is_of_region(zone: str, region: str) -> bool:
    """Only AWS knows which IDs an account has; the preflight checks that."""
    if is_zone_id(zone):
        return zone.partition("-")[0] == zone_id_prefix(region)
    return zone in zone_names(region)
