"""Changes to settings that cannot change after creation, found in the recorded state before
anything is planned."""

from collections.abc import Iterator

from clickhouse_byoc.contract.separation import is_from_pool
from clickhouse_byoc.infra.config.gcp.machine_types import FAMILIES
from clickhouse_byoc.infra.config.gcp.network import zones_of
from clickhouse_byoc.infra.config.gcp.node_pools import disk_type
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.fixed.deletions import Holder, bucket_holder, confirmation_problems
from clickhouse_byoc.infra.fixed.keys import key_changes
from clickhouse_byoc.infra.fixed.refusal import NEW_STACK_REMEDY, mismatches, problem
from clickhouse_byoc.infra.fixed.state import name_of, values_of
from clickhouse_byoc.infra.gcp import scope
from clickhouse_byoc.infra.gcp.fixed.recorded import RecordedSettings

OF_WAREHOUSE = "warehouse-"


def forbidden_changes(was: RecordedSettings, wanted: GcpStackConfig) -> Iterator[Problem]:
    renamed = list(
        mismatches(
            ("name", was.name, wanted.name),
            ("region", was.region, wanted.region),
            ("project", was.project, wanted.project),
        )
    )
    if renamed:  # the names of keys, zones and buckets follow from these
        yield from renamed
        return
    yield from mismatches(
        ("cluster.maxPodsPerNode", was.max_pods, wanted.cluster.max_pods_per_node),
        ("access.podIdentity", was.identity, wanted.access.pod_identity),
    )
    yield from network(was, wanted)
    yield from volumes(was, wanted)
    yield from keys(was, wanted)
    yield from access(was, wanted)
    yield from backup_lock(was, wanted)
    yield from confirmation_problems(warehouse_buckets(was, wanted), wanted.allow_deletion)


def network(was: RecordedSettings, wanted: GcpStackConfig) -> Iterator[Problem]:
    config, own = wanted.network, wanted.network.vpc
    if was.made_network and own is not None:
        wrong = "would replace the existing network and everything in it"
        yield problem("network.vpc", own.name, wrong, f"Remove network.vpc, or {NEW_STACK_REMEDY}")
    elif was.own_network is None:
        yield from mismatches(
            ("network.cidr", was.nodes, str(config.cidr)),
            ("network.podsCidr", was.pods, str(config.pods_cidr)),
            ("network.servicesCidr", was.services, str(config.services_cidr)),
        )
    elif own is None:
        name = was.own_network.name
        wrong = f"is not the network of the existing cluster, {name}"
        yield problem("network.vpc", "no network", wrong, f"Use {name}, or {NEW_STACK_REMEDY}")
    else:
        held = was.own_network
        yield from mismatches(
            ("network.vpc.hostProject", held.host_project, own.host_project or wanted.project),
            ("network.vpc.name", held.name, own.name),
            ("network.vpc.subnetwork", held.subnetwork, own.subnetwork),
            ("network.vpc.podsRange", held.pods_range, own.pods_range),
            ("network.vpc.servicesRange", held.services_range, own.services_range),
        )


def volumes(was: RecordedSettings, wanted: GcpStackConfig) -> Iterator[Problem]:
    """A volume keeps its zone and its type of disk, and nodes must fit both."""
    zones, pools = zones_of(wanted), wanted.cluster.node_pools
    if removed := [zone for zone in was.zones if zone not in zones]:
        yield problem(
            "network.zones",
            ", ".join(zones),
            f"no longer includes {', '.join(removed)}, which has nodes and volumes",
            "Add it again. To stop using a zone, remove it from cluster.nodePools[].zones",
        )
    if was.disk_type not in (None, disk_type(pools)):
        fitting = [name for name, family in FAMILIES.items() if family.disks == (was.disk_type,)]
        yield problem(
            "cluster.nodePools[].machineType",
            ", ".join(pool.machine_type for pool in pools),
            f"would use {disk_type(pools)} disks, but the existing volumes are {was.disk_type}",
            f"Stay with the families {', '.join(fitting)}, or {NEW_STACK_REMEDY}",
        )


def keys(was: RecordedSettings, wanted: GcpStackConfig) -> Iterator[Problem]:
    """The provider replaces a key by destroying all its versions first."""
    config = wanted.encryption
    yield from key_changes(was.keys, config.own_keys, tde=config.tde, suffix="Key")
    for field, held, now in (
        ("keyRing", was.key_ring, config.key_ring or scope.scope(wanted).prefix),
        ("deletionWindowDays", was.deletion_window_days, config.deletion_window_days),
    ):
        if held is not None and held != now:
            wrong = f"would destroy the existing keys, which were created with {held}"
            yield problem(f"encryption.{field}", now, wrong, f"Use {held}, or {NEW_STACK_REMEDY}")


def access(was: RecordedSettings, wanted: GcpStackConfig) -> Iterator[Problem]:
    if was.made_key_grants and scope.owner_admits_to_keys(wanted):
        yield problem(
            "access.keyWrite",
            False,
            "together with access.serviceAccount would remove the grants on the keys, without"
            " which no data can be read",
            f"Set it to true, or {NEW_STACK_REMEDY}",
        )
    if was.made_accounts and not scope.makes_accounts(wanted):
        yield problem(
            "access.deploymentAccounts",
            wanted.access.deployment_accounts,
            "would delete the service accounts of the cluster, with their access to keys and"
            " buckets",
            f"Use deployment, or {NEW_STACK_REMEDY}",
        )


def backup_lock(was: RecordedSettings, wanted: GcpStackConfig) -> Iterator[Problem]:
    """The provider replaces a bucket to remove its lock."""
    held, now = was.backup_lock_days, wanted.storage.backup_lock_days
    if held is not None and (now or 0) < held:
        wrong = f"would weaken the lock of the backup bucket, {held} days, which is permanent"
        yield problem("storage.backupLockDays", now or "no lock", wrong, f"Use {held} or more")


def warehouse_buckets(was: RecordedSettings, wanted: GcpStackConfig) -> Iterator[Holder]:
    for bucket in was.buckets:
        if name_of(bucket).startswith(OF_WAREHOUSE):
            warehouse = name_of(bucket).removeprefix(OF_WAREHOUSE).rpartition("-")[0]
            name = values_of(bucket).get("name") or name_of(bucket)
            is_kept = is_from_pool(warehouse) or warehouse in wanted.storage.warehouse_buckets
            yield bucket_holder(bucket, name, "storage.warehouseBuckets", is_kept=is_kept)
