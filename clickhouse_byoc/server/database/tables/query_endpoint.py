"""Who may send SQL to a service through the API."""

from __future__ import annotations

import uuid

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from clickhouse_byoc.server.database.tables.base import Table
from clickhouse_byoc.server.database.tables.organization import ORGANIZATION


class QueryEndpoint(Table):
    __tablename__ = "query_endpoints"

    service_id: Mapped[uuid.UUID] = mapped_column(primary_key=True)
    organization_id: Mapped[uuid.UUID] = mapped_column(
        ForeignKey(ORGANIZATION, ondelete="CASCADE"), index=True
    )
    id: Mapped[uuid.UUID] = mapped_column(default=uuid.uuid4)
    roles: Mapped[list[str]]
    key_ids: Mapped[list[str]]
    allowed_origins: Mapped[str] = mapped_column(default="")
    """A comma-separated list; * allows every origin."""
