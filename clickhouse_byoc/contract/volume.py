"""The volume of a replica, and how its size and throughput follow the size of the replica."""

from collections.abc import Collection
from dataclasses import dataclass
from enum import StrEnum
from math import ceil
from typing import Annotated

from clickhouse_byoc.contract.limits import DEFAULT_VOLUME_GIB, UNIT_GIB
from clickhouse_byoc.contract.schemas.fields import Field

CACHE_PERCENT = 60
"""The cache's share of the volume. The rest is for pointers, system logs and query spills."""
CACHE_PER_MEMORY = 4
STANDARD_MIB_S, STANDARD_IOPS, MIB_S_PER_CPU = 125, 3000, 60
IOPS_BY_THROUGHPUT = {250: 3000, 500: 4000, 1000: 8000}
"""The faster storage classes, by MiB/s. Every cloud allows at most 1 MiB/s for each 4 IOPS."""
MAX_GIB = 65536
MIN_FAST_GIB = 32
"""Every cloud allows at most 500 IOPS for each GiB."""
CLASSES_FACT = "fast_storage_classes"


class Throughput(StrEnum):
    STANDARD = "standard"
    AUTO = "auto"
    MIB_250 = "250MiB"
    MIB_500 = "500MiB"
    MIB_1000 = "1000MiB"

    @property
    def fixed_mib_s(self) -> int | None:
        return int(self.removesuffix("MiB")) if self.endswith("MiB") else None


@dataclass(frozen=True, kw_only=True)
class Volume:
    size_gib: Annotated[
        int,
        Field(
            "Size in GiB. A Hyperdisk needs at least 4.", minimum=1, maximum=MAX_GIB, defaulted=True
        ),
    ] = DEFAULT_VOLUME_GIB
    grows: Annotated[
        bool,
        Field(
            "The volume is larger than sizeGib where its cache would otherwise be less than"
            f" {CACHE_PER_MEMORY} times the memory of the replica.",
            defaulted=True,
        ),
    ] = False
    throughput: Annotated[
        Throughput,
        Field(
            f"Throughput per second: that of the default storage class, {MIB_S_PER_CPU} MiB for"
            f" each CPU of the replica, or a fixed one. Ignored with storageClass, below"
            f" {MIN_FAST_GIB} GiB, and for disk types whose throughput follows their size.",
            defaulted=True,
        ),
    ] = Throughput.STANDARD
    storage_class: Annotated[
        str,
        Field("Storage class; defaults to the cluster's default.", maxLength=253, defaulted=True),
    ] = ""

    def gib_for(self, memory_gib: int) -> int:
        needed = ceil(memory_gib * CACHE_PER_MEMORY * 100 / CACHE_PERCENT)
        return max(self.size_gib, needed) if self.grows else self.size_gib

    def cache_gib_for(self, memory_gib: int) -> int:
        return max(1, self.gib_for(memory_gib) * CACHE_PERCENT // 100)

    def fast_mib_s_for(
        self, memory_gib: int, offered: Collection[int] = tuple(IOPS_BY_THROUGHPUT)
    ) -> int | None:
        """Returns the throughput of the faster storage class that a replica gets, or None."""
        if self.storage_class or self.throughput is Throughput.STANDARD or not offered:
            return None
        wanted = self.throughput.fixed_mib_s or memory_gib // UNIT_GIB * MIB_S_PER_CPU
        if wanted <= STANDARD_MIB_S or self.gib_for(memory_gib) < MIN_FAST_GIB:
            return None
        return min((each for each in offered if each >= wanted), default=max(offered))
