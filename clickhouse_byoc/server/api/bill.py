"""The whole monthly bill of an infrastructure. The cloud's API has no such route."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Annotated
from uuid import UUID

from fastapi import APIRouter, Query, Response

from clickhouse_byoc.contract.server_cloud import StorageType
from clickhouse_byoc.costs.activity import read_activity
from clickhouse_byoc.costs.bill import Activity
from clickhouse_byoc.operations.bill import DEFAULT_HOURS, MAX_HOURS, read_bill
from clickhouse_byoc.server.api.access import OrganizationAccess, on_organization
from clickhouse_byoc.server.api.answers import monitoring as answers
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.metrics import INFRASTRUCTURE_PATH, ask_shared
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.visibility import visibility_of
from clickhouse_byoc.server.identity.permissions import Permission

NAME = "^[a-z0-9-]*$"

router = APIRouter()


@router.get(INFRASTRUCTURE_PATH + "/bill")
@describe("Get the monthly bill", answers.Bill, added=True)
def bill(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW)],
    infrastructure_id: UUID,
    warehouse: Annotated[str, Query(pattern=NAME, description="Only this warehouse.")] = "",
    service: Annotated[str, Query(pattern=NAME, description="Only this service.")] = "",
    hours: Annotated[
        int, Query(ge=1, le=MAX_HOURS, description="Use the rate of this many past hours.")
    ] = DEFAULT_HOURS,
) -> Response:
    """A month at the rate of the last hours, as `byoc cost` shows it. Warehouses and services
    have the names that they have in the cluster. Those that are hidden from you do not count."""
    plane = access.plane
    found = plane.infrastructures.find(access.organization_id, infrastructure_id)

    def activity(storage: StorageType, hours: int) -> Mapping[str, Activity]:
        question = partial(read_activity, storage=storage, hours=hours)
        return ask_shared(access, found, ("activity", hours), question)

    cluster, visibility = plane.clusters.cluster(found), visibility_of(access)
    only = None if visibility.is_complete else visibility.names(plane.clusters.state(found))
    read = read_bill(
        cluster,
        plane.prices,
        activity,
        warehouse=warehouse,
        service=service,
        hours=hours,
        only=only,
    )
    result = answers.Bill(
        usd=read.usd,
        items=list(map(answers.BillItem.from_record, read.items)),
        shares=list(map(answers.BillShare.from_record, read.shares)),
        savings=list(map(answers.Saving.from_record, read.savings)),
        method=read.method,
        notes=read.notes,
    )
    return success(access.request, result)
