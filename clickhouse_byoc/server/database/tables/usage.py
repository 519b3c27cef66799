"""Usage of infrastructures by hour, and what it cost by day."""

from __future__ import annotations

import uuid
from datetime import date, datetime
from typing import Any

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from clickhouse_byoc.server.database.tables.base import Table
from clickhouse_byoc.server.database.tables.organization import ORGANIZATION


class UsageHour(Table):
    """What an infrastructure used in an hour. A later record replaces an earlier one."""

    __tablename__ = "usage_hours"

    infrastructure_id: Mapped[uuid.UUID] = mapped_column(
        ForeignKey("infrastructures.id", ondelete="CASCADE"), primary_key=True
    )
    hour: Mapped[datetime] = mapped_column(primary_key=True)
    covered_s: Mapped[int]
    """How much of the hour was measured."""
    record: Mapped[dict[str, Any]]
    """The record as the usage scraper writes it."""


class DailyCost(Table):
    """A warehouse or service on one day (UTC). Recomputed from the hours until it is locked."""

    __tablename__ = "daily_costs"
    __table_args__ = (Index(None, "organization_id", "day"),)

    infrastructure_id: Mapped[uuid.UUID] = mapped_column(primary_key=True)
    day: Mapped[date] = mapped_column(primary_key=True)
    warehouse: Mapped[str] = mapped_column(primary_key=True)
    service: Mapped[str] = mapped_column(primary_key=True)
    """Empty for the warehouse itself."""
    organization_id: Mapped[uuid.UUID] = mapped_column(ForeignKey(ORGANIZATION, ondelete="CASCADE"))
    warehouse_id: Mapped[uuid.UUID]
    service_id: Mapped[uuid.UUID | None]
    name: Mapped[str]
    tags: Mapped[dict[str, Any]]
    """The tags of the service, or of the warehouse's primary."""
    metrics: Mapped[dict[str, Any]]
    """The parts of the cost, by their names in the API."""
    fee: Mapped[float]
    """The operator's part of the total."""
    total: Mapped[float]
    locked: Mapped[bool] = mapped_column(default=False)
