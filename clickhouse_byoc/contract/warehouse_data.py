"""`status.data` of a Warehouse: the facts from which the time of new replicas is estimated."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from clickhouse_byoc.contract.schemas.fields import INLINE, Field, list_map, stored
from clickhouse_byoc.contract.schemas.parts import integer


@dataclass(frozen=True, kw_only=True)
class DataSize:
    """Active parts of the replicated tables on one replica."""

    bytes: Annotated[
        int, Field("Size of the replicated tables, to within 10 %.", format="int64")
    ] = 0
    parts: Annotated[int, Field("Number of their active parts, to within 25 %.")] = 0


@stored(
    required=["bytes", "parts", "seconds", "endedAt"],
    extra={
        "bytes": integer("Size of the data at that time.", format="int64"),
        "parts": integer("Number of parts at that time."),
    },
)
@dataclass(frozen=True, kw_only=True)
class Transfer:
    """A new replica got this much data in this time."""

    size: Annotated[DataSize, INLINE]
    seconds: Annotated[int, Field("Time from getting a node until it served.")]
    ended_at: Annotated[datetime, Field("Time at which it began to serve.")]


@stored(omit_default=True)
@dataclass(frozen=True, kw_only=True)
class SeedObstacle:
    image: Annotated[str, Field("Image of the new replicas.")]
    obstacle: Annotated[str, Field("Why they would copy, even with seeding on.")] = ""


@stored(required=["bytes", "parts"])
@dataclass(frozen=True, kw_only=True)
class WarehouseData:
    size: Annotated[DataSize, INLINE] = DataSize()
    last_copy: Annotated[Transfer | None, Field("The last replica that copied 10 GiB or more.")] = (
        None
    )
    last_seed: Annotated[
        Transfer | None, Field("The last replica that got 500 parts or more without copying.")
    ] = None
    """This may also be from a replica that shares the data: both take time for each part."""
    timed_until: Annotated[
        datetime | None, Field("Replicas that began to serve by then have been looked at.")
    ] = None
    seeding: Annotated[
        tuple[SeedObstacle, ...],
        Field(
            "Whether new replicas can be seeded, for each image that services use.",
            items="One image.",
            **list_map("image", 100),
        ),
    ] = ()
