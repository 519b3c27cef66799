"""Checks that CEL rules cannot express: whether a service fits in with the others of its
warehouse."""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.contract.image_names import release_of
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse, server_image
from clickhouse_byoc.contract.service_spec import Desired
from clickhouse_byoc.contract.version_range import format_release
from clickhouse_byoc.contract.warehouse_spec import Disk
from clickhouse_byoc.warehouses.backups.storage import places
from clickhouse_byoc.warehouses.server.storage_profiles import PROFILES, missing_engine

MAX_SERVICES = 5


class Refusal(StrEnum):
    NO_WAREHOUSE = "NoWarehouse"
    NO_DATA_BUCKET = "NoDataBucket"
    NO_TDE_KEY = "NoTdeKey"
    NO_BUCKET_CREDENTIALS = "NoBucketCredentials"
    INVALID_BUCKET = "InvalidBucket"
    NO_ENGINE = "NoEngine"
    SECOND_PRIMARY = "SecondPrimary"
    NO_PRIMARY = "NoPrimary"
    TOO_MANY_SERVICES = "TooManyServices"
    NAME_TAKEN = "NameTaken"
    ONE_WRITER_ONLY = "OneWriterOnly"
    PRIMARY_MUST_RUN = "PrimaryMustRun"


@dataclass(frozen=True, kw_only=True)
class Verdict:
    refusal: Refusal | None = None
    message: str = ""

    @property
    def accepted(self) -> bool:
        return self.refusal is None


ACCEPTED = Verdict()


def refuse(refusal: Refusal, message: str) -> Verdict:
    return Verdict(refusal=refusal, message=message)


def admit(
    service: Service,
    warehouse: Warehouse | None,
    deployment: Deployment,
    neighbours: Sequence[Service],
) -> Verdict:
    """`neighbours` are at least the services of `warehouses_of_namesakes`, and may include this
    one."""
    if warehouse is None:
        return refuse(
            Refusal.NO_WAREHOUSE,
            f"warehouse {service.warehouse!r} does not exist: create it, or correct spec.warehouse",
        )
    has_bucket = bool(deployment.data_bucket_of(warehouse))
    if warehouse.disk is Disk.OBJECT_STORAGE and not has_bucket:
        return refuse(
            Refusal.NO_DATA_BUCKET,
            "the deployment has no data bucket: set disk to volume in the warehouse",
        )
    if warehouse.encryption is not None and not deployment.tde_role_arn:
        return refuse(
            Refusal.NO_TDE_KEY,
            "the warehouse is encrypted, but the deployment has no KMS key for data keys: set"
            " byoc:encryption.tde to true and apply",
        )
    storage = deployment.server_cloud.storage
    backups = ((each.bucket, each.prefix) for each in places(deployment, warehouse))
    for bucket, prefix in ((warehouse.data_bucket, ""), *backups):
        if bucket and (problem := storage.why_invalid(bucket, prefix)):
            return refuse(Refusal.INVALID_BUCKET, f"bucket {bucket!r} cannot be used: {problem}")
    release = release_of(server_image(deployment, warehouse, service))
    if warehouse.disk is Disk.OBJECT_STORAGE and release and release < storage.oldest_release:
        oldest = format_release(storage.oldest_release)
        return refuse(
            Refusal.NO_ENGINE,
            f"on this cloud, tables in a bucket need ClickHouse {oldest} or newer: set version",
        )
    if not storage.own_credentials and any(
        place.role_arn or place.secret for place in places(deployment, warehouse)
    ):
        return refuse(
            Refusal.NO_BUCKET_CREDENTIALS,
            "on this cloud, servers use every bucket with their own identity: remove roleArn and"
            " credentialsSecret from the warehouse, and give that identity access to the bucket",
        )
    if problem := missing_engine(deployment, warehouse):
        return refuse(Refusal.NO_ENGINE, problem)
    return admit_among(service, warehouse, neighbours)


def admit_among(service: Service, warehouse: Warehouse, neighbours: Sequence[Service]) -> Verdict:
    """The rules that do not depend on the deployment."""
    namesake = find_namesake(service, neighbours)
    if namesake is not None:
        return refuse(
            Refusal.NAME_TAKEN,
            f"service {namesake.name!r} of warehouse {namesake.warehouse!r} has the same full"
            f" name {service.full_name!r}: choose another name",
        )
    return fits(service, warehouse, [s for s in neighbours if s.warehouse == warehouse.name])


def fits(service: Service, warehouse: Warehouse, siblings: Sequence[Service]) -> Verdict:
    others = [other for other in siblings if other.name != service.name]
    earlier = [other for other in others if is_older(other, service)]
    if service.is_primary and any(other.is_primary for other in earlier):
        return refuse(
            Refusal.SECOND_PRIMARY,
            f"warehouse {warehouse.name!r} already has a primary: make this service a secondary",
        )
    if not service.is_primary and not any(other.is_primary for other in others):
        return refuse(
            Refusal.NO_PRIMARY,
            f"warehouse {warehouse.name!r} has no primary yet: create the primary first",
        )
    if len(earlier) >= MAX_SERVICES:
        return refuse(
            Refusal.TOO_MANY_SERVICES,
            f"warehouse {warehouse.name!r} already has {len(earlier)} services; the limit is"
            f" {MAX_SERVICES}",
        )
    many = PROFILES[warehouse.profile].capabilities.multi_writer
    if not many and not service.read_only and not service.is_primary:
        return refuse(
            Refusal.ONE_WRITER_ONLY,
            f"storage profile {warehouse.profile} allows only one service that writes: set"
            " access to readOnly",
        )
    return ACCEPTED


def admit_stop(service: Service, siblings: Sequence[Service]) -> Verdict:
    """A primary with secondaries must run, because they fetch parts and databases from it."""
    secondaries = [other.name for other in siblings if other.name != service.name]
    if service.desired is Desired.STOPPED and service.is_primary and secondaries:
        return refuse(
            Refusal.PRIMARY_MUST_RUN,
            "the primary cannot be stopped while it has secondaries"
            f" ({', '.join(sorted(secondaries))})",
        )
    return ACCEPTED


def is_older(other: Service, service: Service) -> bool:
    return (other.created_at, other.name) < (service.created_at, service.name)


def warehouses_of_namesakes(service: Service) -> list[str]:
    """Returns the warehouses in which `find_namesake` can find one, including the service's own."""
    words = service.peers_name.split("-")
    return ["-".join(words[:count]) for count in range(1, len(words))]


def find_namesake(service: Service, neighbours: Sequence[Service]) -> Service | None:
    """Returns an older service with the same object names, as with `a-b` + `c` and `a` + `b-c`."""
    for other in neighbours:
        if other.name == service.name or not is_older(other, service):
            continue
        if service.full_name in (other.full_name, other.peers_name):
            return other
        if service.peers_name == other.full_name:
            return other
    return None
