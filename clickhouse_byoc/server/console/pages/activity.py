"""Who did what, from where, and what it changed."""

from __future__ import annotations

import csv
import io
from collections.abc import Iterable
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.activity_rows import ActivityRow, activity_rows
from clickhouse_byoc.server.console.page import Opened, Page

router = APIRouter(prefix="/organizations/{organization_id}/activity")
FIELDS = ("createdAt", "type", "actorType", "actorDetails", "actorIpAddress", "serviceId")
COLUMNS = (*FIELDS, "subject", "change")
MAX_ROWS = 200
FORMULA = ("=", "+", "-", "@", "\t", "\r")
"""Spreadsheets run cells that start like this."""


@router.get("")
async def activity(page: Opened, search: str = "", since: str = "", until: str = "") -> Response:
    rows = await find_rows(page, search, since, until)
    return page.render(
        "activity.html",
        rows=rows[:MAX_ROWS],
        total=len(rows),
        search=search,
        since=since,
        until=until,
    )


@router.get(".csv")
async def as_csv(page: Opened, search: str = "", since: str = "", until: str = "") -> Response:
    text = table(await find_rows(page, search, since, until))
    headers = {"Content-Disposition": 'attachment; filename="activity.csv"'}
    return Response(text, media_type="text/csv", headers=headers)


async def find_rows(page: Page, search: str, since: str, until: str) -> list[ActivityRow]:
    found = await page.get("/activities", from_date=since or None, to_date=until or None)
    named = [*(await page.find("/services") or ()), *(await page.find("/keys") or ())]
    infrastructures = (await page.find("") or {}).get("byocConfig", ())
    existing = {each["id"]: each["name"] for each in named}
    existing |= {each["id"]: each["displayName"] for each in infrastructures}
    words = search.lower().replace("_", " ").split()
    rows = activity_rows(found, existing)
    return [each for each in rows if all(word in each.search_text for word in words)]


def table(rows: Iterable[ActivityRow]) -> str:
    text = io.StringIO()
    writer = csv.writer(text)
    writer.writerow(COLUMNS)
    for row in rows:
        change = " | ".join(map(str, row.changes))
        writer.writerow(map(cell, (*map(row.activity.get, FIELDS), row.subject, change)))
    return text.getvalue()


def cell(value: Any) -> str:
    text = "" if value is None else str(value)
    return f"'{text}" if text.startswith(FORMULA) else text
