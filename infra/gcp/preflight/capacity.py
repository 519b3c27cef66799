"""Whether region, network and keys have room for a deployment."""

from collections.abc import Iterator

from control.operations.deployments.account_check import CheckResult
from infra.config.gcp.machine_types import MACHINE_TYPE, DiskType
from infra.config.gcp.network import zones_of
from infra.config.gcp.node_pools import NodePoolConfig, disk_type
from infra.config.gcp.stack import GcpStackConfig
from infra.gcp.google import Google
from infra.gcp.scope import scope
from infra.preflight.finding import ok, problem, unknown

CPU_QUOTAS = {"c3": "C3_CPUS", "e2": "CPUS", "n2": "N2_CPUS", "n2d": "N2D_CPUS",
              "t2a": "T2A_CPUS", "t2d": "T2D_CPUS"}  # fmt: skip
"""Families with a quota of their own in a region's list. Newer ones share another list."""
DISK_QUOTAS = {DiskType.HYPERDISK: "HDB_TOTAL_GB", DiskType.PERSISTENT_DISK: "SSD_TOTAL_GB"}


def check_machine_types(config: GcpStackConfig, google: Google) -> Iterator[CheckResult]:
    for pool in config.cluster.node_pools:
        zones = (f"projects/{config.project}/zones/{z}" for z in pool.zones or zones_of(config))
        kind = f"machineTypes/{pool.machine_type}"
        absent = [
            zone.rpartition("/")[2]
            for zone in zones
            if google.find("compute", f"{zone}/{kind}") is None
        ]
        if absent:
            found = f"{pool.machine_type} is not offered in {', '.join(absent)}"
            yield problem("machine types", pool.name, found, "choose other zones or another type")
        else:
            yield ok("machine types", pool.name, f"{pool.machine_type} in all zones")


def check_quotas(config: GcpStackConfig, google: Google) -> Iterator[CheckResult]:
    region = google.get("compute", f"projects/{config.project}/regions/{config.region}")
    free = {q["metric"]: q["limit"] - q.get("usage", 0) for q in region.get("quotas", ())}
    pools = config.cluster.node_pools
    for metric, needed in needs(pools).items():
        if metric not in free:
            remedy = f"see the quota for {config.region} in the console, under Quotas"
            yield unknown("quotas", metric, f"needs {needed}; the region does not list it", remedy)
        elif free[metric] < needed:
            found = f"{free[metric]:g} left in {config.region}, but the node pools need {needed}"
            yield problem("quotas", metric, found, "request more, or use fewer nodes")
        else:
            yield ok("quotas", metric, f"{free[metric]:g} left, {needed} needed")


def needs(pools: tuple[NodePoolConfig, ...]) -> dict[str, int]:
    """By quota, for the smallest size of the pools, which the deployment starts with."""
    needed: dict[str, int] = {}
    disks = disk_type(pools)
    for pool in pools:
        match = MACHINE_TYPE.fullmatch(pool.machine_type)
        assert match is not None
        family = match["family"]
        metric = CPU_QUOTAS.get(family, f"{family.upper()} CPUs")
        needed[metric] = needed.get(metric, 0) + pool.min_nodes * pool.shape.cpus
        if disks is not None:
            space = DISK_QUOTAS[disks]
            needed[space] = needed.get(space, 0) + pool.min_nodes * pool.volume_gib
    return needed


def check_own_network(config: GcpStackConfig, google: Google) -> Iterator[CheckResult]:
    """An existing subnetwork must have the ranges that the configuration describes."""
    own, network = config.network.vpc, config.network
    if own is None:
        return
    place = f"projects/{own.host_project or config.project}/regions/{config.region}"
    found = google.find("compute", f"{place}/subnetworks/{own.subnetwork}")
    if found is None:
        remedy = "correct byoc:network.vpc.subnetwork, or hostProject"
        yield problem("network", own.subnetwork, f"does not exist in {config.region}", remedy)
        return
    ranges = {r["rangeName"]: r["ipCidrRange"] for r in found.get("secondaryIpRanges", ())}
    for key, wanted, held in (
        ("cidr", network.cidr, found.get("ipCidrRange")),
        ("podsCidr", network.pods_cidr, ranges.get(own.pods_range)),
        ("servicesCidr", network.services_cidr, ranges.get(own.services_range)),
    ):
        if held == str(wanted):
            yield ok("network", key, str(held))
        else:
            said = f"is {wanted}, but the subnetwork has {held or 'no such range'}"
            yield problem("network", key, said, f"correct byoc:network.{key} or network.vpc")
    if not found.get("privateIpGoogleAccess"):
        remedy = "enable Private Google Access, so that backups do not pass through NAT"
        yield problem("network", "Private Google Access", "is off", remedy)


def check_key_ring(config: GcpStackConfig, google: Google) -> Iterator[CheckResult]:
    """Google never deletes key rings, so one from an earlier deployment causes a conflict."""
    if len(config.encryption.own_keys) == len(config.encryption.purposes):
        return
    of = scope(config)
    place = f"projects/{config.project}/locations/{config.region}"
    name = config.encryption.key_ring or of.prefix
    if google.find("cloudkms", f"{place}/keyRings/{name}") is None:
        yield ok("encryption", "key ring", f"{name} is free")
    elif google.find("container", f"{place}/clusters/{of.cluster_name}") is not None:
        yield ok("encryption", "key ring", f"{name} belongs to this deployment")
    else:
        found = f"{name} exists from an earlier deployment"
        yield problem("encryption", "key ring", found, "set byoc:encryption.keyRing to a new name")
