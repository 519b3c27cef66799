"""Changes to settings that cannot change after creation, found in the recorded state before
anything is planned."""

from collections.abc import Iterator

from clickhouse_byoc.components.aws.eks_releases import ROLLBACK, minor
from clickhouse_byoc.contract.separation import separate_account
from clickhouse_byoc.infra.aws import scope
from clickhouse_byoc.infra.aws.fixed.recorded import LOG_BUCKET, REPLICA_BUCKET, RecordedSettings
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.fixed.deletions import Holder, bucket_holder, confirmation_problems
from clickhouse_byoc.infra.fixed.keys import key_changes
from clickhouse_byoc.infra.fixed.refusal import NEW_STACK_REMEDY, problem
from clickhouse_byoc.infra.fixed.state import values_of
from clickhouse_byoc.permissions.names import BucketPurpose


def forbidden_changes(was: RecordedSettings, wanted: AwsStackConfig) -> Iterator[Problem]:
    yield from identity(was, wanted)
    if wanted.is_onboarding:
        return
    yield from vpc(was, wanted)
    yield from zones(was, wanted)
    yield from control_plane_zones(was, wanted)
    yield from cluster(was, wanted)
    yield from roles(was, wanted)
    encryption = wanted.encryption
    yield from key_changes(was.keys, encryption.own_keys, tde=encryption.tde, suffix="KeyArn")
    yield from separate_warehouses(was, wanted)
    yield from replica_key(was, wanted)
    yield from confirmation_problems(optional_buckets(was, wanted), wanted.allow_deletion)
    yield from private_link_regions(was, wanted)


def identity(was: RecordedSettings, wanted: AwsStackConfig) -> Iterator[Problem]:
    """Names of roles, buckets and the cluster contain these values."""
    for field, held, now in (
        ("name", was.name, wanted.name),
        ("region", was.region, wanted.region),
        ("account", was.account, wanted.account),
    ):
        if held is not None and held != now:
            yield problem(
                field,
                now,
                f"does not match the {field} of the existing deployment, {held}",
                f"Use {held}, or {NEW_STACK_REMEDY}",
            )


def vpc(was: RecordedSettings, wanted: AwsStackConfig) -> Iterator[Problem]:
    own = wanted.network.vpc
    if was.made_cidr is not None and own is not None:
        yield problem(
            "network.vpc",
            own.id,
            "would replace the existing VPC and everything in it",
            f"Remove network.vpc and create a peering to {own.id}, or {NEW_STACK_REMEDY}",
        )
        return
    if was.own_vpc is not None and (own is None or own.id != was.own_vpc):
        yield problem(
            "network.vpc",
            own.id if own else "no VPC",
            f"is not the VPC of the existing cluster, {was.own_vpc}",
            f"Use {was.own_vpc}, or {NEW_STACK_REMEDY}",
        )
        return
    if was.made_cidr is not None and was.made_cidr != str(wanted.network.cidr):
        yield problem(
            "network.cidr",
            wanted.network.cidr,
            f"does not match the existing network, {was.made_cidr}",
            f"Use {was.made_cidr}, or {NEW_STACK_REMEDY}",
        )


def zones(was: RecordedSettings, wanted: AwsStackConfig) -> Iterator[Problem]:
    """A subnet's address depends on the position of its zone, so zones can only be added at the
    end."""
    now = wanted.network.zones
    if wanted.network.vpc is not None or now[: len(was.zones)] == was.zones:
        return
    listed = ", ".join(was.zones)
    removed = [zone for zone in was.zones if zone not in now]
    if removed:
        wrong = f"no longer includes {', '.join(removed)}, which has subnets, nodes and volumes"
        right = f"Use {listed}. To stop using a zone, remove it from cluster.nodePools[].zones"
    else:
        wrong = "changes the order of the zones, and so the addresses of their subnets"
        right = f"Use {listed}, followed by new zones"
    yield problem("network.zones", ", ".join(now), wrong, right)


def control_plane_zones(was: RecordedSettings, wanted: AwsStackConfig) -> Iterator[Problem]:
    """Refuses to move the control plane in an own VPC. It uses the first zones of the list."""
    own, held, now = wanted.network.vpc, was.control_plane_subnets, wanted.network.zones
    if own is None:
        return
    moved = [zone for zone in now[len(held) :] if own.private_subnets[zone] in held]
    if moved or len(now) < len(held):
        wrong = "would change the zones of the control plane, which EKS refuses"
        right = f"List the zones of {', '.join(held)} first, followed by new zones"
        yield problem("network.zones", ", ".join(now), wrong, right)


def cluster(was: RecordedSettings, wanted: AwsStackConfig) -> Iterator[Problem]:
    config = wanted.cluster
    if was.service_cidr is not None and was.service_cidr != str(config.service_cidr):
        yield problem(
            "cluster.serviceCidr",
            config.service_cidr,
            f"does not match the existing range of Services, {was.service_cidr}",
            f"Use {was.service_cidr}, or {NEW_STACK_REMEDY}",
        )
    if was.kubernetes is not None and config.names_version:
        yield from version(was.kubernetes, config.version.value)


def version(running: str, wanted: str) -> Iterator[Problem]:
    """AWS upgrades a control plane automatically when support for its version ends. The version in
    the stack file is then outdated."""
    if minor(wanted) >= minor(running):
        yield from skipped_version_problems(running, wanted)
        return
    yield problem(
        "cluster.version",
        wanted,
        f"is older than the control plane, {running}, and an update does not go back."
        " AWS upgrades it automatically when support for a version ends",
        f'Use "{running}": nodes and add-ons follow. {ROLLBACK}',
    )


def skipped_version_problems(running: str, wanted: str) -> Iterator[Problem]:
    from clickhouse_byoc.infra.aws.upgrade.plan import first_skipped_version

    if first := first_skipped_version(running, wanted):
        yield problem(
            "cluster.version",
            wanted,
            f"skips a minor version: the control plane runs {running}, and EKS upgrades"
            " one minor version at a time",
            f"Upgrade to {first} first; `byoc upgrade-plan` shows every step",
        )


def roles(was: RecordedSettings, wanted: AwsStackConfig) -> Iterator[Problem]:
    if was.made_roles and not scope.makes_deployment_roles(wanted):
        yield problem(
            "access.deploymentRoles",
            wanted.access.deployment_roles,
            "would delete the roles of the cluster, with their access to keys and buckets",
            f"Use deployment, or {NEW_STACK_REMEDY}",
        )


def separate_warehouses(was: RecordedSettings, wanted: AwsStackConfig) -> Iterator[Problem]:
    """The state does not show restored copies or retained backups, so no name may leave."""
    field, listed = "storage.warehouseBuckets", wanted.storage.warehouse_buckets
    for name in sorted(set(was.separate_warehouses) - set(listed)):
        wrong = f"no longer includes {name}, whose data and backups only its own role may reach"
        right = f"Keep {name} in the list, even if the warehouse is deleted"
        yield problem(field, ", ".join(listed) or "an empty list", wrong, right)
    for name, account in was.warehouse_accounts.items():
        if name in listed and account != separate_account(name):
            wrong = "exists already, and its data cannot move to other folders"
            yield problem(field, name, wrong, "List a new warehouse, and copy the tables into it")


def replica_key(was: RecordedSettings, wanted: AwsStackConfig) -> Iterator[Problem]:
    """Refuses a new key for the copies of backups, unless their region changes too.

    Another region means another bucket, which `optional_buckets` checks.
    """
    replica, held = wanted.storage.backup_replica, was.replica_key
    if replica and held and held != replica.key_arn and held.split(":")[3] == replica.region:
        yield problem(
            "storage.backupReplica.keyArn",
            replica.key_arn,
            f"would abandon the key that encrypts the copies of backups, {held}",
            f"Use {held}, or remove storage.backupReplica first, which deletes the copies",
        )


def optional_buckets(was: RecordedSettings, wanted: AwsStackConfig) -> Iterator[Holder]:
    storage, name = wanted.storage, scope.scope(wanted).bucket_name
    if logs := was.buckets.get(LOG_BUCKET):
        is_kept = storage.access_logs
        yield bucket_holder(logs, name(BucketPurpose.LOGS), "storage.accessLogs", is_kept=is_kept)
    if copies := was.buckets.get(REPLICA_BUCKET):
        replica, field = storage.backup_replica, "storage.backupReplica"
        is_kept = replica is not None and values_of(copies).get("region") in (None, replica.region)
        yield bucket_holder(copies, name(BucketPurpose.REPLICA), field, is_kept=is_kept)


def private_link_regions(was: RecordedSettings, wanted: AwsStackConfig) -> Iterator[Problem]:
    """The provider keeps the present regions if the program names none."""
    link = wanted.endpoints.private_link
    others = sorted(set(was.private_link_regions) - {wanted.region})
    if link is not None and others and not link.supported_regions:
        yield problem(
            "endpoints.privateLink.supportedRegions",
            "no region",
            f"would leave the service open to consumers in {', '.join(others)}",
            f"Use [{wanted.region}] to close it to other regions",
        )
