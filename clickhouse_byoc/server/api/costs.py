"""What services cost, and what they would cost."""

from __future__ import annotations

from datetime import date, timedelta
from typing import Annotated, Literal
from uuid import UUID

from fastapi import APIRouter, Query, Response
from pydantic import Field, model_validator
from sqlalchemy import ColumnElement, select, true

from clickhouse_byoc.contract.warehouse_spec import KeeperSize
from clickhouse_byoc.costs.estimates import (
    NEW_VOLUME,
    HourlyCost,
    Size,
    cost_of_deployment,
    cost_of_service,
    size_of,
)
from clickhouse_byoc.costs.prices import HOURS_PER_MONTH, CloudRates
from clickhouse_byoc.server.api.access import OrganizationAccess, on_organization
from clickhouse_byoc.server.api.answers import monitoring as answers
from clickhouse_byoc.server.api.bodies import Body
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.metrics import visible_services
from clickhouse_byoc.server.api.paging import MAX_PAGE_SIZE
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.tag_filter import has_tags, wanted_tags
from clickhouse_byoc.server.api.visibility import visibility_of
from clickhouse_byoc.server.clusters.cluster_state import uid_of
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.database.tables.usage import DailyCost
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.usage.summary import Period, cost_by_day, cost_by_entity

PATH = "/organizations/{organization_id}"
MAX_REPORT_PERIOD = timedelta(days=30)

router = APIRouter()


@router.get(PATH + "/usageCost")
@describe("Get costs by day", answers.CostReport)
def usage_cost(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW)],
    from_date: date,
    to_date: date,
    filter_: Annotated[list[str], Query(alias="filter")] = [],  # noqa: B006 - FastAPI copies it
) -> Response:
    """For each service and warehouse. The last day is at most 30 days after the first."""
    period = report_period(access, from_date, to_date)
    tags = wanted_tags(filter_)
    asked = (
        select(DailyCost)
        .where(*period.conditions)
        .order_by(DailyCost.day, DailyCost.warehouse, DailyCost.service)
    )
    with access.plane.database.read() as session:
        found = [each for each in session.scalars(asked) if has_tags(each.tags, tags)]
    return success(
        access.request,
        answers.CostReport(
            total=round_cost(sum(each.total for each in found)),
            costs=[cost_document(each) for each in found],
        ),
    )


@router.get(PATH + "/usageCost/summary")
@describe("Get a summary of costs", answers.CostSummary, added=True)
def usage_cost_summary(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW)],
    from_date: date,
    to_date: date,
    limit: Annotated[int, Query(ge=1, le=MAX_PAGE_SIZE)] = MAX_PAGE_SIZE,
    offset: Annotated[int, Query(ge=0)] = 0,
) -> Response:
    """The sum of each day, and of each service and warehouse, the most expensive first."""
    period = report_period(access, from_date, to_date)
    with access.plane.database.read() as session:
        days = cost_by_day(session, period)
        entities, count = cost_by_entity(session, period, offset=offset, limit=limit)
    result = answers.CostSummary(
        total=round_cost(sum(days.values())),
        days=[answers.DayTotal(date=day, total=round_cost(total)) for day, total in days.items()],
        entity_count=count,
        entities=[
            answers.EntityTotal(
                entity_type="service" if each.service_id else "datawarehouse",
                entity_id=each.service_id or each.warehouse_id,
                entity_name=each.name,
                metrics={name: round_cost(value) for name, value in each.metrics.items()},
                total=round_cost(each.total),
            )
            for each in entities
        ],
    )
    return success(access.request, result)


def report_period(access: OrganizationAccess, from_date: date, to_date: date) -> Period:
    if not timedelta() <= to_date - from_date <= MAX_REPORT_PERIOD:
        raise ApiError(Problem.BAD_REQUEST, "to_date: must be from 0 to 30 days after from_date")
    visible = visible_costs(access)
    return Period(
        organization_id=access.organization_id, first=from_date, last=to_date, visible=visible
    )


def visible_costs(access: OrganizationAccess) -> ColumnElement[bool]:
    """Selects the rows of visible services, and of the warehouses that have or had one."""
    visibility = visibility_of(access)
    if visibility.is_complete:
        return true()
    of_service = visibility.condition(DailyCost.service_id)
    own = DailyCost.organization_id == access.organization_id
    recorded = select(DailyCost.warehouse_id).where(own, of_service).correlate(None)
    present = [uid_of(each.warehouse) for each in visible_services(access) if each.warehouse]
    of_warehouse = DailyCost.warehouse_id.in_(recorded) | DailyCost.warehouse_id.in_(present)
    return of_service | (DailyCost.service_id.is_(None) & of_warehouse)


def cost_document(cost: DailyCost) -> answers.DailyCost:
    """`feeCHC` is not in the cloud's API: the operator's part of the total."""
    return answers.DailyCost(
        data_warehouse_id=cost.warehouse_id,
        service_id=cost.service_id,
        date=cost.day,
        entity_type="service" if cost.service_id else "datawarehouse",
        entity_id=cost.service_id or cost.warehouse_id,
        entity_name=cost.name,
        metrics=cost.metrics,
        total=cost.total,
        fee=cost.fee,
        locked=cost.locked,
    )


class NewDeployment(Body):
    provider: Literal["aws", "gcp", "azure"]
    region: str
    zones: int = Field(default=3, ge=1, le=6)


class EstimateBody(Body):
    """Either a service, new or resized, or a deployment. Absent fields of a resized service stay as
    they are."""

    deployment: NewDeployment | None = None
    byoc_id: UUID | None = None
    service_id: UUID | None = None
    min_replica_memory_gb: int | None = Field(default=None, ge=1)
    max_replica_memory_gb: int | None = Field(default=None, ge=1)
    num_replicas: int | None = Field(default=None, ge=1)
    min_replicas: int | None = Field(default=None, ge=1)
    max_replicas: int | None = Field(default=None, ge=1)
    idle_scaling: bool | None = None
    data_warehouse_id: UUID | None = None
    """For a new service in an existing warehouse, which already has its Keeper."""

    @model_validator(mode="after")
    def names_one_subject(self) -> EstimateBody:
        subjects = (self.deployment, self.byoc_id, self.service_id)
        if sum(each is not None for each in subjects) != 1:
            raise ValueError("give exactly one of deployment, byocId and serviceId")
        return self

    def size(self, current: Size | None) -> Size:
        """Raises ApiError if a new service lacks a bound."""
        least = self.min_replica_memory_gb or (current and current.min_gib)
        most = self.max_replica_memory_gb or (current and current.max_gib)
        fewest = self.min_replicas or self.num_replicas or (current and current.min_replicas)
        largest = self.max_replicas or self.num_replicas or (current and current.max_replicas)
        if not (least and most and fewest and largest):
            raise ApiError(
                Problem.BAD_REQUEST,
                "A new service needs minReplicaMemoryGb, maxReplicaMemoryGb and numReplicas.",
            )
        sleeps = self.idle_scaling
        new_keeper = None if self.data_warehouse_id else KeeperSize()
        return Size(
            min_gib=least,
            max_gib=most,
            min_replicas=fewest,
            max_replicas=largest,
            sleeps=bool(current and current.sleeps) if sleeps is None else sleeps,
            volume=current.volume if current else NEW_VOLUME,
            keeper=current.keeper if current else new_keeper,
        )


@router.post(PATH + "/estimate")
@describe("Estimate a price", answers.PriceEstimate, added=True)
def estimate(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW)], body: EstimateBody
) -> Response:
    """The price of an hour, before and after a change. It changes nothing."""
    provider: str
    if body.deployment is not None:
        provider = body.deployment.provider
        rates = known_rates(access, provider, body.deployment.region)
        wanted, current = cost_of_deployment(body.deployment.zones, rates), None
    else:
        infrastructure, before = subject(access, body)
        provider = infrastructure.cloud_provider
        rates = known_rates(access, provider, infrastructure.region_id)
        fee = access.plane.prices.fee
        wanted = cost_of_service(body.size(before), rates, fee)
        current = cost_of_service(before, rates, fee) if before else None
    prices = access.plane.prices.clouds[provider]
    result = answers.PriceEstimate(
        currency="USD",
        per_hour=cost_range(wanted),
        current_per_hour=cost_range(current) if current else None,
        added_per_hour=cost_range(wanted.minus(current) if current else wanted),
        per_month=[round_cost(each * HOURS_PER_MONTH) for each in wanted.total],
        prices=answers.PriceSource(as_of=prices.as_of.isoformat(), region=prices.region),
    )
    return success(access.request, result)


def subject(access: OrganizationAccess, body: EstimateBody) -> tuple[Infrastructure, Size | None]:
    """The infrastructure, and the size of an existing service."""
    if body.service_id is not None:
        service = access.plane.clusters.service(access.organization_id, body.service_id)
        if service is None or not access.may(Permission.VIEW_SERVICE, body.service_id):
            raise ApiError(Problem.NOT_FOUND, f"There is no service {body.service_id}.")
        return service.infrastructure, size_of(service.spec, service.warehouse_spec)
    for each in access.plane.clusters.infrastructures(access.organization_id):
        if each.id == body.byoc_id:
            return each, None
    raise ApiError(Problem.NOT_FOUND, f"There is no infrastructure {body.byoc_id}.")


def known_rates(access: OrganizationAccess, provider: str, region: str) -> CloudRates:
    rates = access.plane.prices.rates(provider, region)
    if rates is None:
        raise ApiError(
            Problem.CONFLICT,
            f"There are no prices for {provider}. The operator can add them to the price table.",
        )
    return rates


def cost_range(cost: HourlyCost) -> answers.HourlyPrice:
    total, cloud, fee = (
        answers.PriceRange(min=round_cost(least), max=round_cost(most))
        for least, most in (cost.total, cost.cloud, cost.fee)
    )
    return answers.HourlyPrice(total=total, cloud=cloud, fee=fee)


def round_cost(value: float) -> float:
    return round(value, 6)
