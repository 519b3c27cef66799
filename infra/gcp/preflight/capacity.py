"""Whether region, network and keys have room for a deployment."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.infra.config.gcp.network import zones_of
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.gcp.google import Google
from clickhouse_byoc.infra.gcp.scope import scope
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG

DESTROYED_STATES = ("DESTROY_SCHEDULED", "DESTROYED")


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
    """The provider never deletes key rings and keys, so those of a deleted deployment cause a
    conflict. An interrupted deployment has a ring too, with usable keys or none yet."""
    encryption, of = config.encryption, scope(config)
    created = [purpose for purpose in encryption.purposes if purpose not in encryption.own_keys]
    if not created:
        return
    place = f"projects/{config.project}/locations/{config.region}"
    name = encryption.key_ring or of.prefix
    if google.find("cloudkms", f"{place}/keyRings/{name}") is None:
        yield ok("encryption", "key ring", f"{name} is free")
        return
    keys = (google.find("cloudkms", f"{place}/keyRings/{name}/cryptoKeys/{p}") for p in created)
    has_cluster = google.find("container", f"{place}/clusters/{of.cluster_name}") is not None
    if has_cluster or all(key is None or is_usable(key, config.name) for key in keys):
        yield ok("encryption", "key ring", f"{name} belongs to this deployment")
    else:
        found = f"{name} has keys of an earlier or another deployment"
        yield problem("encryption", "key ring", found, "set byoc:encryption.keyRing to a new name")


def is_usable(key: Mapping[str, Any], deployment: str) -> bool:
    is_ours = (key.get("labels") or {}).get(DEPLOYMENT_TAG) == deployment
    return is_ours and (key.get("primary") or {}).get("state") not in DESTROYED_STATES
