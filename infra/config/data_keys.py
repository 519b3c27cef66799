"""Warehouses that are encrypted with their own data keys."""

from collections.abc import Iterator, Sequence

from clickhouse_byoc.infra.config.section import Finding
from clickhouse_byoc.infra.config.warehouses import StorageProfile, WarehouseConfig


def check_encrypted_warehouses(
    warehouses: Sequence[WarehouseConfig], *, has_key: bool, key: str
) -> Iterator[Finding]:
    """`key` is what the cloud calls the key that encrypts the data keys."""
    for index, warehouse in enumerate(warehouses):
        path = ("warehouses", index)
        if warehouse.tde and not has_key:
            yield Finding(
                (*path, "tde"),
                f"needs a {key} for its data keys",
                "Set encryption.tde: true, or remove this key",
                also=(("encryption", "tde"),),
            )
        if warehouse.tde and warehouse.storage_profile is StorageProfile.ZERO_COPY:
            yield Finding(
                (*path, "tde"),
                "is not supported with storage profile zero_copy",
                "Use storageProfile: replicated, or remove this key",
                also=((*path, "storageProfile"),),
            )
