"""Where the objects of a warehouse, and the collector's own files, are in the data bucket."""

import re
from dataclasses import dataclass

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.storage import Garbage
from clickhouse_byoc.warehouses.server.storage_profiles import (
    PROFILES,
    VENDORS_ENGINES,
    uses_bucket,
)

REPLICAS, SHARED, OWN = "replicas", "shared", "collector"
"""Folders below the prefix of a warehouse."""
SERVER_KEY = re.compile(r"(?P<replica>[a-z0-9]+/)?([a-z]{3}/[a-z]{29}|seed/[\w./-]+)")
"""The random names that servers give to objects, and the files of a seed. Anything else was put
there by someone else."""
RELATIVE_KEY = re.compile(r"[a-z]{32}|(?P<replica>[a-z0-9]+/)seed/[\w./-]+")
"""This is the same pattern for a storage whose keys are relative."""


@dataclass(frozen=True, kw_only=True)
class Layout:
    prefix: str
    """The warehouse's prefix in the bucket."""
    folder: str = REPLICAS
    relative_keys: bool = False
    """Pointers omit `data`, and all replicas write into that folder itself."""

    @property
    def data(self) -> str:
        return f"{self.prefix}/{self.folder}/"

    @property
    def own(self) -> str:
        return f"{self.prefix}/{OWN}/"

    @property
    def findings(self) -> str:
        """Key of the file with the objects that the last pass found unreferenced or missing."""
        return f"{self.own}findings"

    def volume_list(self, name: str) -> str:
        return f"{self.own}lists/{name}"

    def sweep_record(self, name: str) -> str:
        return f"{self.own}sweeps/{name}"

    def writer_of(self, key: str) -> str | None:
        """The id of the replica that wrote an object; empty if its key does not say. None if no
        server did."""
        found = (RELATIVE_KEY if self.relative_keys else SERVER_KEY).fullmatch(key, len(self.data))
        return (found["replica"] or "").removesuffix("/") if found else None


def layout_of(warehouse: Warehouse) -> Layout:
    shared = PROFILES[warehouse.profile].capabilities.shared_bytes
    return Layout(prefix=warehouse.prefix, folder=SHARED if shared else REPLICAS)


def has_pointers(warehouse: Warehouse) -> bool:
    """Checks whether volumes show which objects are used. SharedMergeTree keeps that in Keeper."""
    engine = PROFILES[warehouse.profile].table_engine
    return uses_bucket(warehouse) and engine not in VENDORS_ENGINES


def has_passes(warehouse: Warehouse) -> bool:
    ignored = warehouse.deleting or warehouse.garbage is Garbage.IGNORE
    return has_pointers(warehouse) and not ignored
