"""Location of a warehouse's backups, and the disks with which its servers access them."""

from collections.abc import Mapping
from dataclasses import dataclass

from clickhouse_byoc.contract.backup_plan import Place
from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.separation import account_prefix, is_from_pool
from clickhouse_byoc.contract.server_cloud import FromEnv, ObjectStorage
from clickhouse_byoc.warehouses.backups.external_id import EXTERNAL_ID, role_secret_name
from clickhouse_byoc.warehouses.manifests.parts import Manifest, env_from_secret
from clickhouse_byoc.warehouses.server.xml_document import Node

KEY_ID, KEY = "access_key_id", "secret_access_key"
COPY_FOLDER = "restore"


@dataclass(frozen=True, kw_only=True)
class CopyPlace(Place):
    """A copy of backups. Its disk has the name by which they refer to their bases."""

    source: Place

    @property
    def disk(self) -> str:
        return self.source.disk


def backup_place(deployment: Deployment, warehouse: Warehouse) -> Place | None:
    """Returns None if neither the warehouse nor the deployment has a backup bucket."""
    own = warehouse.backup.own_bucket
    if own is not None:
        path = f"{own.path.strip('/')}/" if own.path.strip("/") else ""
        return Place(
            bucket=own.bucket,
            prefix=f"{path}{warehouse.prefix}/backups/",
            region=own.region,
            role_arn=own.role_arn,
            role_session_name=own.role_session_name,
            secret=own.secret,
        )
    bucket = deployment.backup_bucket_of(warehouse)
    return Place(bucket=bucket, prefix=f"{warehouse.prefix}/backups/") if bucket else None


def data_place(deployment: Deployment, warehouse: Warehouse) -> Place:
    return Place(bucket=deployment.data_bucket_of(warehouse), prefix=f"{warehouse.prefix}/")


def needs_copy(warehouse: Warehouse, source: Place) -> bool:
    """Checks whether the cloud keeps the warehouse's servers from reading the backups there."""
    account = warehouse.service_account
    is_own = source.warehouse_folder.startswith(account_prefix(account))
    return is_from_pool(account) and not (is_own or source.role_arn or source.secret)


def copy_place(deployment: Deployment, warehouse: Warehouse, source: Place) -> Place:
    """The copy is in the data bucket, which is neither locked nor copied to another region."""
    own = data_place(deployment, warehouse)
    return CopyPlace(bucket=own.bucket, prefix=f"{own.prefix}{COPY_FOLDER}/", source=source)


def places(deployment: Deployment, warehouse: Warehouse) -> list[Place]:
    """The warehouse's own backup location, and the one it is restored from."""
    own = backup_place(deployment, warehouse)
    source = warehouse.restore.place if warehouse.restore else None
    if source and warehouse.restore and warehouse.restore.copy:
        source = copy_place(deployment, warehouse, source)
    found = {place.disk: place for place in (own, source) if place is not None}
    return list(found.values())


def backup_disks(deployment: Deployment, warehouse: Warehouse) -> dict[str, Node]:
    """Servers start without access to the backup bucket, because these disks are only checked when
    used."""
    storage = deployment.server_cloud.storage
    return {
        place.disk: {
            "type": "object_storage",
            "object_storage_type": storage.type.value,
            "metadata_type": "plain",
            **storage.location(place.bucket, place.prefix, place.region),
            "skip_access_check": True,
            **dict(storage.backup_settings),
            **identity(storage, place, number),
        }
        for number, place in enumerate(places(deployment, warehouse))
    }


def allowed_disks(deployment: Deployment, warehouse: Warehouse) -> Mapping[str, Node]:
    """BACKUP and RESTORE may only use these disks, and no paths on the volume."""
    names = [place.disk for place in places(deployment, warehouse)]
    return {"backups": {"allowed_disk": names}} if names else {}


def external_id_masking(deployment: Deployment, warehouse: Warehouse) -> Mapping[str, Node]:
    """The external ID is in the URL of STS, which a server logs if it cannot connect."""
    if not any(place.role_arn for place in places(deployment, warehouse)):
        return {}
    rule = {"regexp": "ExternalId=[0-9a-f]{48}", "replace": "ExternalId=[HIDDEN]"}
    return {"query_masking_rules": {"rule_external_id": rule}}


def identity(storage: ObjectStorage, place: Place, number: int) -> dict[str, Node]:
    if place.secret:
        return {
            "access_key_id": FromEnv(variable(number, KEY_ID)),
            "secret_access_key": FromEnv(variable(number, KEY)),
        }
    role: dict[str, Node] = dict(storage.identity)
    if place.role_arn:
        role["role_arn"] = place.role_arn
        role["role_session_name"] = place.role_session_name or "clickhouse-backups"
        role[EXTERNAL_ID] = FromEnv(variable(number, EXTERNAL_ID))
    return role


def backup_environment(deployment: Deployment, warehouse: Warehouse) -> list[Manifest]:
    """Returns the variables with the keys or the external ID for a customer's own bucket."""
    variables = []
    for number, place in enumerate(places(deployment, warehouse)):
        if place.secret:
            keys = (KEY_ID, KEY)
            variables += [env_from_secret(variable(number, key), place.secret, key) for key in keys]
        elif place.role_arn:
            # If the Secret is deleted, backups fail, but the server still starts.
            key = {"name": role_secret_name(place.role_arn), "key": EXTERNAL_ID, "optional": True}
            name = variable(number, EXTERNAL_ID)
            variables.append({"name": name, "valueFrom": {"secretKeyRef": key}})
    return variables


def variable(number: int, key: str) -> str:
    return f"BACKUP_{number}_{key}".upper()
