"""The charts of a service."""

from __future__ import annotations

from datetime import timedelta

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.charts import RANGES, by_topic
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, Shown

router = APIRouter(prefix=SERVICE_PATH)


@router.get("/health")
async def health(shown: Shown, hours: int = 6) -> Response:
    """From stored metrics, so that a sleeping service stays asleep."""
    chosen = hours if hours in RANGES else 6
    panels = by_topic(await shown.panels(timedelta(hours=chosen)))
    return await shown.render("health.html", panels=panels, ranges=RANGES, chosen=chosen)
