"""Storage profiles: how the replicas of a warehouse store their data."""

from dataclasses import dataclass

from clickhouse_byoc.contract.image_names import repository_of
from clickhouse_byoc.contract.model import Deployment, Warehouse
from clickhouse_byoc.contract.service_spec import Size
from clickhouse_byoc.contract.warehouse_spec import Disk
from clickhouse_byoc.sql.storage_settings import WAREHOUSE_POLICY
from clickhouse_byoc.warehouses.backups.storage import backup_disks
from clickhouse_byoc.warehouses.server.data_keys import KEYS_SECTION
from clickhouse_byoc.warehouses.server.xml_document import Including, Node

POLICY, OBJECTS = WAREHOUSE_POLICY, "objects"
ENCRYPTED_OBJECTS, ENCRYPTED_VOLUME = "encrypted_objects", "encrypted_volume"
FORMER_PATH = {"path": "/var/lib/clickhouse/disks/objects/"}
"""No server reads this element, and 26.11 refuses it. The hash of a replica's definition still
includes it, so that replicas which have it are not replaced."""


@dataclass(frozen=True, kw_only=True)
class Capabilities:
    shared_bytes: bool
    multi_writer: bool
    needs_live_peer: bool
    production: bool


@dataclass(frozen=True, kw_only=True)
class StorageProfile:
    name: str
    capabilities: Capabilities
    table_engine: str
    merge_tree: tuple[tuple[str, int], ...] = ()
    """Settings of every table."""


PROFILES = {
    profile.name: profile
    for profile in (
        StorageProfile(
            name="replicated",
            capabilities=Capabilities(
                shared_bytes=False, multi_writer=True, needs_live_peer=True, production=True
            ),
            table_engine="ReplicatedMergeTree",
        ),
        StorageProfile(
            name="zero_copy",
            capabilities=Capabilities(
                shared_bytes=True, multi_writer=True, needs_live_peer=True, production=False
            ),
            table_engine="ReplicatedMergeTree",
            merge_tree=(("allow_remote_fs_zero_copy_replication", 1),),
        ),
        StorageProfile(
            name="smt",
            capabilities=Capabilities(
                shared_bytes=True, multi_writer=True, needs_live_peer=False, production=True
            ),
            table_engine="SharedMergeTree",
        ),
    )
}


PUBLIC_IMAGE = "clickhouse/clickhouse-server"
VENDORS_ENGINES = frozenset({"SharedMergeTree"})


def missing_engine(deployment: Deployment, warehouse: Warehouse) -> str:
    """Returns why tables cannot be created, if so. A custom image is assumed to have the engine."""
    engine = PROFILES[warehouse.profile].table_engine
    image = repository_of(deployment.image_server)
    public = image == PUBLIC_IMAGE or image.endswith(f"/{PUBLIC_IMAGE}")
    if engine not in VENDORS_ENGINES or warehouse.image or not public:
        return ""
    return (
        f"storageProfile {warehouse.profile} needs {engine}, which the public ClickHouse image"
        " does not have: create the warehouse with storageProfile replicated, or set image to"
        " the repository of an image that has it"
    )


def storage_configuration(
    deployment: Deployment, warehouse: Warehouse, size: Size, rid: str, *, for_hash: bool = False
) -> Node:
    """Disks and the storage policy of tables. System tables stay on the replica's volume."""
    volume = encrypted_volume() if warehouse.encryption else {}
    objects = (
        object_disks(deployment, warehouse, size, rid, for_hash=for_hash)
        if uses_bucket(warehouse)
        else {}
    )
    disks = {**volume, **objects, **backup_disks(deployment, warehouse)}
    policies: dict[str, Node] = {POLICY: on_disk(tables_disk(warehouse))}
    if warehouse.encryption:
        policies["default"] = on_disk(ENCRYPTED_VOLUME)  # for system logs
    return ({"disks": disks} if disks else {}) | {"policies": policies}


def uses_bucket(warehouse: Warehouse) -> bool:
    return warehouse.disk is Disk.OBJECT_STORAGE


def tables_disk(warehouse: Warehouse) -> str:
    if warehouse.encryption:
        return ENCRYPTED_OBJECTS if uses_bucket(warehouse) else ENCRYPTED_VOLUME
    return "cached_objects" if uses_bucket(warehouse) else "default"


def on_disk(disk: str) -> Node:
    return {"volumes": {"main": {"disk": disk}}}


def encrypted_volume() -> dict[str, Node]:
    """A folder on the replica's volume. The server's own disk is set up too late to be
    encrypted."""
    return {
        "volume": {"type": "local", "path": "/var/lib/clickhouse/disks/volume/"},
        ENCRYPTED_VOLUME: encrypted_disk("volume"),
    }


def encrypted_disk(disk: str) -> Node:
    """The keys are not in the configuration, but in the file that the init container decrypted."""
    return Including(
        name=KEYS_SECTION, content={"type": "encrypted", "disk": disk, "path": "encrypted/"}
    )


def object_disks(
    deployment: Deployment, warehouse: Warehouse, size: Size, rid: str, *, for_hash: bool
) -> dict[str, Node]:
    """The cache is below the encryption, so encrypted data is also encrypted in the cache."""
    storage = deployment.server_cloud.storage
    bucket = deployment.data_bucket_of(warehouse)
    cache_gib = warehouse.volume.cache_gib_for(size.memory_gib)
    disks: dict[str, Node] = {
        OBJECTS: {
            "type": "object_storage",
            "object_storage_type": storage.type.value,
            "metadata_type": "local",
            **storage.location(bucket, object_prefix(deployment, warehouse, rid)),
            **dict(storage.identity),
            **(FORMER_PATH if for_hash else {}),
        },
        "cached_objects": {
            "type": "cache",
            "disk": OBJECTS,
            "path": "objects/",  # below the server's cache folder
            "max_size": f"{cache_gib}Gi",
            "cache_on_write_operations": True,
        },
    }
    if warehouse.encryption:
        disks[ENCRYPTED_OBJECTS] = encrypted_disk("cached_objects")
    return disks


def object_prefix(deployment: Deployment, warehouse: Warehouse, rid: str) -> str:
    """All replicas use one prefix if they share data, or could not be seeded otherwise."""
    if PROFILES[warehouse.profile].capabilities.shared_bytes:
        return f"{warehouse.prefix}/shared/"
    own = "" if deployment.server_cloud.storage.type.has_relative_keys else f"{rid}/"
    return f"{warehouse.prefix}/replicas/{own}"
