"""Changes how the replicas of a warehouse store data: packed parts, and their volumes."""

from __future__ import annotations

from dataclasses import replace

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.objects import warehouse_from
from clickhouse_byoc.contract.packed_parts import FIRST_VERSION, reads_packed_parts
from clickhouse_byoc.contract.service_spec import GIB
from clickhouse_byoc.contract.volume import MAX_GIB, MIN_FAST_GIB, Throughput, Volume
from clickhouse_byoc.contract.warehouse_spec import Disk, can_pack_parts
from clickhouse_byoc.contract.warehouse_status import warehouse_status_of
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.warehouses.upgrade import read_offer
from clickhouse_byoc.operations.warehouses.view import WarehouseView
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses

MIN_VOLUME_GIB = 4
"""The smallest Hyperdisk."""
DATA_PERCENT = 80
"""The share of a volume that data may fill. Merges need the rest."""


def check_packable(warehouse: Warehouse) -> None:
    if not can_pack_parts(warehouse):
        raise InvalidRequestError(
            f"Warehouse {warehouse.name} has storageProfile {warehouse.profile} and disk"
            f" {warehouse.disk}.",
            "Packed parts need storageProfile replicated and disk objectStorage.",
        )
    if not reads_packed_parts(warehouse.images.server):
        raise InvalidRequestError(
            f"Warehouse {warehouse.name} runs {warehouse.images.server}, and packed parts need"
            f" version {FIRST_VERSION}.",
            f"Run `byoc warehouse upgrade {warehouse.name} --to VERSION` first.",
        )


def turn_on_packed_parts(warehouses: Warehouses, name: str) -> WarehouseView:
    """New replicas replace the existing ones. It cannot be undone."""
    check_packable(warehouse_from(warehouses.document(name)))
    return warehouses.change(name, {"packedParts": True})


def change_volume(
    warehouses: Warehouses,
    name: str,
    *,
    size_gib: int | None = None,
    grows: bool | None = None,
    throughput: Throughput | None = None,
) -> Volume:
    """None leaves a setting unchanged. New replicas replace those whose volume changes."""
    document = warehouses.document(name)
    warehouse = warehouse_from(document)
    before = warehouse.volume
    volume = replace(
        before,
        size_gib=before.size_gib if size_gib is None else size_gib,
        grows=before.grows if grows is None else grows,
        throughput=throughput or before.throughput,
    )
    if size_gib is not None or grows:
        check_size(warehouse, volume, document)
    if throughput not in (None, Throughput.STANDARD):
        check_throughput(volume, offered=bool(read_offer(warehouses.cluster).fast_storage_classes))
    wanted = {"sizeGib": volume.size_gib, "grows": volume.grows, "throughput": volume.throughput}
    warehouses.change(name, {"replicaVolume": wanted})
    return volume


def check_size(warehouse: Warehouse, volume: Volume, document: Document) -> None:
    if volume.size_gib < MIN_VOLUME_GIB:
        raise InvalidRequestError(
            f"A volume of {volume.size_gib} GiB is too small.", f"Use {MIN_VOLUME_GIB} or more."
        )
    if volume.size_gib > MAX_GIB:
        raise InvalidRequestError(
            f"A volume of {volume.size_gib} GiB is too large.", f"Use {MAX_GIB} or less."
        )
    if warehouse.disk is not Disk.VOLUME:
        return
    if volume.grows:
        raise InvalidRequestError(
            f"Warehouse {warehouse.name} keeps its data on the volumes, so they cannot follow the"
            " size of a replica.",
            "Set a fixed size.",
        )
    data_bytes = warehouse_status_of(document).data_bytes
    needed_gib = data_bytes * 100 // DATA_PERCENT // GIB + 1
    if volume.size_gib < min(needed_gib, warehouse.volume.size_gib):
        raise InvalidRequestError(
            f"The data of {warehouse.name} does not fit into {volume.size_gib} GiB.",
            f"Use {needed_gib} or more.",
        )


def check_throughput(volume: Volume, *, offered: bool) -> None:
    if volume.storage_class:
        raise InvalidRequestError(
            f"The storage class {volume.storage_class} decides the throughput.",
            "Remove replicaVolume.storageClass from the Warehouse first.",
        )
    if not offered:
        raise InvalidRequestError(
            "The deployment has no faster storage classes.",
            "Run `byoc up` with this release. With pd-balanced and Premium_LRS, a larger volume is"
            " the only way to more throughput.",
        )
    if volume.size_gib < MIN_FAST_GIB:
        raise InvalidRequestError(
            f"The clouds do not offer more throughput for a volume of {volume.size_gib} GiB.",
            f"Also set a size of {MIN_FAST_GIB} or more.",
        )
