"""What services used, and what it costs."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import UTC, date, datetime, timedelta
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.page import Opened

router = APIRouter(prefix="/organizations/{organization_id}/usage")
SPANS = {"7": "1 week", "14": "2 weeks", "31": "31 days"}
"""The API answers for at most 31 days."""


@router.get("")
async def usage(page: Opened, days: str = "14") -> Response:
    chosen = days if days in SPANS else "14"
    today = datetime.now(UTC).date()
    start = today - timedelta(days=int(chosen) - 1)
    found = await page.get("/usageCost", from_date=start, to_date=today)
    costs = found.get("costs", [])
    return page.render(
        "usage.html",
        total=found.get("grandTotalCHC", 0),
        entities=by_entity(costs),
        chart=chart(costs, start, int(chosen)),
        spans=SPANS,
        chosen=chosen,
    )


def by_entity(costs: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """The sum of each service and warehouse, the most expensive first."""
    sums: dict[str, dict[str, Any]] = {}
    for each in costs:
        row = sums.setdefault(
            each["entityId"],
            {"name": each["entityName"], "kind": each["entityType"], "total": 0.0, "metrics": {}}
            | {"serviceId": each.get("serviceId")},
        )
        row["total"] += each["totalCHC"]
        for name, value in each["metrics"].items():
            row["metrics"][name] = row["metrics"].get(name, 0) + value
    return sorted(sums.values(), key=lambda row: -row["total"])


def chart(costs: Sequence[Mapping[str, Any]], start: date, days: int) -> dict[str, Any]:
    dates = [start + timedelta(days=number) for number in range(days)]
    sums = dict.fromkeys((each.isoformat() for each in dates), 0.0)
    for each in costs:
        sums[each["date"]] = sums.get(each["date"], 0) + each["totalCHC"]
    times = [datetime(each.year, each.month, each.day, tzinfo=UTC).timestamp() for each in dates]
    values = [sums[each.isoformat()] for each in dates]
    return {"times": times, "series": [{"label": "cost", "values": values}], "unit": ""}
