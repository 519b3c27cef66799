"""`status.data` of a Warehouse: the facts from which the time of new replicas is estimated."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.moments import (
    moment_from,
    moment_text,
    optional_moment,
    optional_text,
)
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.errors import UnreadableObjectError
from clickhouse_byoc.scaling.estimates import (
    DataSize,
    Estimate,
    Method,
    Transfer,
    WarehouseData,
    estimate_new_replicas,
)
from clickhouse_byoc.warehouses.server.storage_profiles import PROFILES

UNKNOWN_IMAGE = "the controller has not checked the image yet"


@dataclass(frozen=True, kw_only=True)
class Outlook:
    """Estimated time to create new replicas of one service."""

    warehouse: str
    estimate: Estimate
    with_seeding: Estimate | None = None
    """The estimate with seeding; only set if seeding is off but possible."""
    seed_obstacle: str = ""
    """Why new replicas have to copy the data, whether seeding is on or not."""


def outlook_for(service: Service, warehouse: ReadOnlyDocument | None) -> Outlook | None:
    """Returns None until the controller has measured the data."""
    status: ReadOnlyDocument = (warehouse or {}).get("status") or {}
    data = data_from(status)
    if warehouse is None or data is None:
        return None
    try:
        spec = requested_warehouse(warehouse)
    except UnreadableObjectError:  # a change does not depend on its estimate
        return None
    if shares_data(spec):
        return Outlook(warehouse=spec.name, estimate=estimate_new_replicas(data, Method.SHARE))
    copied, seeded = (estimate_new_replicas(data, each) for each in (Method.COPY, Method.SEED))
    obstacles = {
        each["image"]: each.get("obstacle", "") for each in status["data"].get("seeding", ())
    }
    if obstacle := obstacles.get(service.image or status.get("image"), UNKNOWN_IMAGE):
        return Outlook(warehouse=spec.name, estimate=copied, seed_obstacle=obstacle)
    if spec.seeding:
        return Outlook(warehouse=spec.name, estimate=seeded)
    return Outlook(warehouse=spec.name, estimate=copied, with_seeding=seeded)


def shares_data(warehouse: Warehouse) -> bool:
    return PROFILES[warehouse.profile].capabilities.shared_bytes


def data_from(status: ReadOnlyDocument) -> WarehouseData | None:
    data = status.get("data")
    if not data:
        return None
    return WarehouseData(
        size=size_from(data),
        last_copy=transfer_from(data.get("lastCopy")),
        last_seed=transfer_from(data.get("lastSeed")),
        timed_until=optional_moment(data.get("timedUntil")),
    )


def size_from(section: ReadOnlyDocument) -> DataSize:
    return DataSize(bytes=section["bytes"], parts=section["parts"])


def transfer_from(section: ReadOnlyDocument | None) -> Transfer | None:
    if not section:
        return None
    ended_at = moment_from(section["endedAt"])
    return Transfer(size=size_from(section), seconds=section["seconds"], ended_at=ended_at)


def data_status(data: WarehouseData, obstacles: Mapping[str, str]) -> dict[str, Any]:
    """`obstacles` says for each image why it cannot be seeded; empty if it can."""
    return size_status(data.size) | {
        "lastCopy": transfer_status(data.last_copy),
        "lastSeed": transfer_status(data.last_seed),
        "timedUntil": optional_text(data.timed_until),
        "seeding": [
            {"image": image} | ({"obstacle": why} if why else {})
            for image, why in sorted(obstacles.items())
        ],
    }


def size_status(size: DataSize) -> dict[str, Any]:
    return {"bytes": size.bytes, "parts": size.parts}


def transfer_status(transfer: Transfer | None) -> dict[str, Any] | None:
    if transfer is None:
        return None
    times = {"seconds": transfer.seconds, "endedAt": moment_text(transfer.ended_at)}
    return size_status(transfer.size) | times
