"""Estimates the time of new replicas from `status.data` of their Warehouse."""

from dataclasses import dataclass

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.contract.warehouse_status import warehouse_status_of
from clickhouse_byoc.errors import UnreadableObjectError
from clickhouse_byoc.scaling.estimates import Estimate, Method, estimate_new_replicas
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
    status = warehouse_status_of(warehouse)
    data = status.data
    if warehouse is None or data is None:
        return None
    try:
        spec = requested_warehouse(warehouse)
    except UnreadableObjectError:  # a change does not depend on its estimate
        return None
    if shares_data(spec):
        return Outlook(warehouse=spec.name, estimate=estimate_new_replicas(data, Method.SHARE))
    copied, seeded = (estimate_new_replicas(data, each) for each in (Method.COPY, Method.SEED))
    obstacles = {each.image: each.obstacle for each in data.seeding}
    if obstacle := obstacles.get(service.image or status.image, UNKNOWN_IMAGE):
        return Outlook(warehouse=spec.name, estimate=copied, seed_obstacle=obstacle)
    if spec.seeding:
        return Outlook(warehouse=spec.name, estimate=seeded)
    return Outlook(warehouse=spec.name, estimate=copied, with_seeding=seeded)


def shares_data(warehouse: Warehouse) -> bool:
    return PROFILES[warehouse.profile].capabilities.shared_bytes
