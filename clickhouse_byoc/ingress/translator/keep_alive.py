"""Keeps clients from timing out while a statement runs."""

from __future__ import annotations

import asyncio
from collections.abc import Coroutine
from typing import Any

from clickhouse_byoc.sql.forms import Result


async def with_keep_alive(
    work: Coroutine[Any, Any, Result], client: asyncio.StreamWriter, sign: bytes, period_s: float
) -> Result:
    """The statement runs to its end even if the client leaves, as on a server."""
    task = asyncio.ensure_future(work)
    while not (await asyncio.wait([task], timeout=period_s))[0]:
        if not client.is_closing():
            client.write(sign)
    return task.result()
