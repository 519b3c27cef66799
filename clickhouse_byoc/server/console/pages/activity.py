"""Who did what, from where, and what it changed."""

from __future__ import annotations

import csv
import io
from collections.abc import AsyncIterator, Iterable
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.activity_rows import ActivityRow, activity_rows
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix="/organizations/{organization_id}/activity")
FIELDS = ("createdAt", "type", "actorType", "actorDetails", "actorIpAddress", "serviceId")
COLUMNS = (*FIELDS, "subject", "change")
PAGE_SIZE, SEARCHED_BATCH, EXPORTED_BATCH = 50, 250, 10_000
FORMULA = ("=", "+", "-", "@", "\t", "\r")
"""Spreadsheets run cells that start like this."""


@router.get("")
async def activity(
    page: Opened, search: str = "", since: str = "", until: str = "", cursor: str = ""
) -> Response:
    """A search reads further batches until it has a page of rows."""
    rows: list[ActivityRow] = []
    following, error = None, ""
    size = SEARCHED_BATCH if search else PAGE_SIZE
    try:
        async for found, following in batches(page, search, since, until, size, cursor):  # noqa: B007 - the last one counts
            rows += found
            if len(rows) >= PAGE_SIZE:
                break
    except RefusedError as refused:
        if refused.status != 400:
            raise
        error = refused.text
    asked = {"search": search, "since": since, "until": until}
    return page.render(
        "activity.html",
        status=400 if error else 200,
        rows=rows,
        asked=asked,
        is_first=not cursor,
        following=following,
        error=error,
    )


@router.get(".csv")
async def as_csv(page: Opened, search: str = "", since: str = "", until: str = "") -> Response:
    found = batches(page, search, since, until, EXPORTED_BATCH)
    text = table([row async for rows, _ in found for row in rows])
    headers = {"Content-Disposition": 'attachment; filename="activity.csv"'}
    return Response(text, media_type="text/csv", headers=headers)


async def batches(
    page: Page, search: str, since: str, until: str, size: int, cursor: str = ""
) -> AsyncIterator[tuple[list[ActivityRow], str | None]]:
    """The matching rows of `size` activities at a time, with the cursor of the next ones."""
    existing = await existing_names(page)
    words = search.lower().replace("_", " ").split()
    asked = {"from_date": since or None, "to_date": until or None, "limit": size}
    while True:
        path = f"{page.home}/activities"
        answer = await page.api.get_envelope(path, cursor=cursor or None, **asked)
        rows = activity_rows(answer["result"], existing)
        cursor = answer.get("nextCursor") or ""
        yield [row for row in rows if all(w in row.search_text for w in words)], cursor or None
        if not cursor:
            return


async def existing_names(page: Page) -> dict[str, str]:
    named = [*(await page.find("/services") or ()), *(await page.find("/keys") or ())]
    infrastructures = (await page.find("") or {}).get("byocConfig", ())
    existing = {each["id"]: each["name"] for each in named}
    return existing | {each["id"]: each["displayName"] for each in infrastructures}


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
