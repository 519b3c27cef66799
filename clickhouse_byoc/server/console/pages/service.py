"""What the pages of one service share."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Annotated, Any
from uuid import UUID

from fastapi import Depends
from starlette.responses import Response

from clickhouse_byoc.server.console.charts import chart_length, charts
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.terraform import service_resource

SERVICE_PATH = "/organizations/{organization_id}/services/{service_id}"
WEEKDAYS = ("Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday")


class ServicePage:
    def __init__(self, page: Page, service_id: UUID) -> None:
        self.page = page
        self.service_id = str(service_id)
        self.path = f"/services/{service_id}"
        self.api_path = page.home + self.path

    async def render(self, template: str, *, status: int = 200, **values: Any) -> Response:
        service = await self.page.get(self.path)
        return self.page.render(
            template,
            status=status,
            service=service,
            terraform=service_resource(service),
            api_url=f"/v1{self.api_path}",
            **values,
        )

    async def panels(self, hours: float, *names: str) -> list[dict[str, Any]] | None:
        """Charts of the time until now. None if the metrics cannot be read."""
        created = (await self.page.get(self.path))["createdAt"]
        start = datetime.now(UTC) - chart_length(hours, age_of(created))
        asked = {"from": start.isoformat(), "panel": names or None}
        metrics = await self.page.find(f"{self.path}/metrics", **asked)
        return charts(metrics) if metrics else None


def age_of(moment: str) -> timedelta:
    return datetime.now(UTC) - datetime.fromisoformat(moment)


async def open_service_page(page: Opened, service_id: UUID) -> ServicePage:
    return ServicePage(page, service_id)


ServicePageDep = Annotated[ServicePage, Depends(open_service_page)]
