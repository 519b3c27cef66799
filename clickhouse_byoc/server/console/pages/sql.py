"""Runs SQL through the query endpoint of a service."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import Sent
from clickhouse_byoc.server.console.pages.service import ServicePage, Shown
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.sql_result import (
    MAX_ROWS,
    TABLE_FORMAT,
    Row,
    TableResult,
    TextResult,
    read_result,
)

router = APIRouter(prefix="/organizations/{organization_id}/services/{service_id}/sql")
READ_ONLY, READ_WRITE = "sql_console_read_only", "sql_console_admin"
ASLEEP = ("idle", "stopping", "stopped", "starting")
RESENT = "This statement was already sent, so it did not run again. Press Run to repeat it."
TABLES = """SELECT database, name, total_rows FROM system.tables
WHERE database NOT IN ('system', 'INFORMATION_SCHEMA', 'information_schema') AND NOT is_temporary
ORDER BY database, name LIMIT 500"""


@router.get("")
async def console(shown: Shown) -> Response:
    return await show(shown, "SELECT version()")


@router.post("")
async def run(shown: Shown, form: Sent) -> Response:
    sql = form.get("sql", "")
    writes = "writes" in form
    if writes and shown.page.is_resent:
        return await show(shown, sql, problem=RESENT, writes=writes)
    try:
        result = await query(shown, sql, READ_WRITE if writes else READ_ONLY)
    except RefusedError as refused:
        return await show(shown, sql, problem=refused.text, writes=writes)
    return await show(shown, sql, result=result, has_run=True, writes=writes)


async def show(shown: ServicePage, sql: str, **values: Any) -> Response:
    """Lists tables only while the service runs, so that opening the page never wakes it."""
    service = await shown.page.get(shown.path)
    tables: Sequence[Row] = ()
    if service["state"] not in ASLEEP:
        try:
            found = await query(shown, TABLES)
            tables = found.rows if isinstance(found, TableResult) else ()
        except RefusedError as refused:
            values.setdefault("problem", refused.text)
    given = {"result": None, "problem": None, "writes": False} | values
    asleep = service["state"] in ASLEEP
    return await shown.render("sql.html", sql=sql, tables=tables, asleep=asleep, **given)


async def query(
    shown: ServicePage, sql: str, role: str = READ_ONLY
) -> TableResult | TextResult | None:
    """Asks for one row more than is shown, to know whether there are more."""
    options = {"role": role, "format": TABLE_FORMAT, "most_rows": str(MAX_ROWS + 1)}
    return read_result(*await shown.page.api.run_sql(shown.service_id, sql, **options))
