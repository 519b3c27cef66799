"""Queries that people keep on the SQL page."""

from __future__ import annotations

import uuid
from datetime import datetime

from sqlalchemy import ForeignKeyConstraint, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from clickhouse_byoc.server.database.tables.base import Table, now


class SavedQuery(Table):
    """A saved query, which is deleted when its owner leaves the organization."""

    __tablename__ = "saved_queries"
    __table_args__ = (
        ForeignKeyConstraint(
            ("organization_id", "person_id"),
            ("members.organization_id", "members.person_id"),
            ondelete="CASCADE",
        ),
        UniqueConstraint("person_id", "warehouse_id", "name"),
    )

    id: Mapped[uuid.UUID] = mapped_column(primary_key=True, default=uuid.uuid4)
    organization_id: Mapped[uuid.UUID]
    person_id: Mapped[uuid.UUID]
    warehouse_id: Mapped[str]
    """The services of a warehouse have the same tables, so they show the same queries."""
    name: Mapped[str]
    sql: Mapped[str]
    updated_at: Mapped[datetime] = mapped_column(default=now)
