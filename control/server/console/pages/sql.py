"""Runs SQL through the query endpoint of a service."""

from __future__ import annotations

from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from control.server.console.forms import Sent
from control.server.console.pages.service import ServicePage, Shown
from control.server.console.public_api import RefusedError

router = APIRouter(prefix="/organizations/{organization_id}/services/{service_id}/sql")
MOST_ROWS = 1000
READ_ONLY, READ_WRITE = "sql_console_read_only", "sql_console_admin"
ASLEEP = ("idle", "stopping", "stopped", "starting")
TABLES = """SELECT database, name, total_rows FROM system.tables
WHERE database NOT IN ('system', 'INFORMATION_SCHEMA', 'information_schema') AND NOT is_temporary
ORDER BY database, name LIMIT 500"""


@router.get("")
async def console(shown: Shown) -> Response:
    return await show(shown, "SELECT version()")


@router.post("")
async def run(shown: Shown, form: Sent) -> Response:
    sql = form.get("sql", "")
    try:
        result = await query(shown, sql, READ_WRITE if "writes" in form else READ_ONLY)
    except RefusedError as refused:
        return await show(shown, sql, problem=refused.text, writes="writes" in form)
    return await show(shown, sql, result=result, writes="writes" in form)


async def show(shown: ServicePage, sql: str, **values: Any) -> Response:
    """Lists tables only while the service runs, so that opening the page never wakes it."""
    service = await shown.page.get(shown.path)
    tables: list[dict[str, Any]] = []
    if service["state"] not in ASLEEP:
        try:
            tables = (await query(shown, TABLES))["data"]
        except RefusedError as refused:
            values.setdefault("problem", refused.text)
    given = {"result": None, "problem": None, "writes": False} | values
    asleep = service["state"] in ASLEEP
    return await shown.render(
        "sql.html", most_rows=MOST_ROWS, sql=sql, tables=tables, asleep=asleep, **given
    )


async def query(shown: ServicePage, sql: str, role: str = READ_ONLY) -> dict[str, Any]:
    return await shown.page.api.run_sql(shown.service_id, sql, role=role, most_rows=str(MOST_ROWS))
