"""The logs of a service."""

from __future__ import annotations

import re
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.pages.service import ServicePageDep
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix="/organizations/{organization_id}/services/{service_id}/logs")
RANGES = {
    15: "15 minutes",
    60: "1 hour",
    6 * 60: "6 hours",
    24 * 60: "1 day",
    7 * 24 * 60: "1 week",
}
"""Labels by the number of minutes."""
LEVELS = {
    "": "All levels",
    "info": "Info and above",
    "warning": "Warnings and errors",
    "error": "Errors",
}
MAX_LINES = 500
OWN_TIME = re.compile(r"^\d{4}\.\d\d\.\d\d \d\d:\d\d:\d\d\.\d+ ")
"""ClickHouse starts each line with the time, which the page has in a column."""


@router.get("")
async def logs(
    shown: ServicePageDep, text: str = "", minutes: int = 60, replica: str = "", level: str = ""
) -> Response:
    chosen = minutes if minutes in RANGES else 60
    asked = {"minutes": chosen, "text": text, "replica": replica or None, "limit": MAX_LINES}
    asked["level"] = level if level and level in LEVELS else None
    found: dict[str, Any] = {"result": []}
    error = ""
    try:
        found = await shown.page.api.get_envelope(f"{shown.page.home}{shown.path}/logs", **asked)
    except RefusedError as refused:
        error = refused.text
    return await shown.render(
        "logs.html",
        lines=[
            each | {"text": OWN_TIME.sub("", each["text"])} for each in reversed(found["result"])
        ],
        missing=found.get("notice"),
        most=MAX_LINES,
        failure=error,
        text=text,
        chosen=chosen,
        replica=replica,
        level=level,
        levels=LEVELS.items(),
        ranges=RANGES.items(),
    )
