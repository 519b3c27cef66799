"""Sums of daily costs. The database adds them up: 1,000 services have 62,000 rows in a month."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, timedelta
from uuid import UUID

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from clickhouse_byoc.server.database.tables.usage import DailyCost

ENTITY = (DailyCost.warehouse_id, DailyCost.service_id)


@dataclass(frozen=True, kw_only=True)
class Period:
    organization_id: UUID
    first: date
    last: date
    visible: ColumnElement[bool]
    """Selects the rows that the reader may see."""

    @property
    def conditions(self) -> tuple[ColumnElement[bool], ...]:
        return (
            DailyCost.organization_id == self.organization_id,
            DailyCost.day.between(self.first, self.last),
            self.visible,
        )


@dataclass(frozen=True, kw_only=True)
class EntityCost:
    """The cost of a service, or of a warehouse itself."""

    warehouse_id: UUID
    service_id: UUID | None
    name: str
    metrics: dict[str, float]
    total: float


def cost_by_day(session: Session, period: Period) -> dict[date, float]:
    """Includes the days without costs."""
    asked = select(DailyCost.day, func.sum(DailyCost.total)).where(*period.conditions)
    sums = {day: total for day, total in session.execute(asked.group_by(DailyCost.day))}  # noqa: C416 - a result has keys()
    days = (period.first + timedelta(days=n) for n in range((period.last - period.first).days + 1))
    return {day: sums.get(day, 0.0) for day in days}


def cost_by_entity(
    session: Session, period: Period, *, offset: int, limit: int
) -> tuple[list[EntityCost], int]:
    """Returns one page of costs, the most expensive first, and the total number of entities."""
    total = func.sum(DailyCost.total)
    ranking = select(*ENTITY, total).where(*period.conditions).group_by(*ENTITY)
    ranked = session.execute(ranking.order_by(total.desc(), *ENTITY)).all()
    chosen = ranked[offset : offset + limit]
    days = select(*ENTITY, DailyCost.name, DailyCost.metrics).where(
        *period.conditions, DailyCost.warehouse_id.in_({each.warehouse_id for each in chosen})
    )
    names: dict[tuple[UUID, UUID | None], str] = {}
    metrics: dict[tuple[UUID, UUID | None], dict[str, float]] = {}
    for warehouse_id, service_id, name, of_day in session.execute(days.order_by(DailyCost.day)):
        names[warehouse_id, service_id] = name  # the latest one
        sums = metrics.setdefault((warehouse_id, service_id), {})
        for metric, value in of_day.items():
            sums[metric] = sums.get(metric, 0.0) + value
    found = [
        EntityCost(
            warehouse_id=warehouse_id,
            service_id=service_id,
            name=names[warehouse_id, service_id],
            metrics=metrics[warehouse_id, service_id],
            total=amount,
        )
        for warehouse_id, service_id, amount in chosen
        if (warehouse_id, service_id) in names  # the collector may have recomputed its days
    ]
    return found, len(ranked)
