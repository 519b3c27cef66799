"""Completes the names of services and warehouses for a shell."""

from __future__ import annotations

from typing import TYPE_CHECKING

import typer

from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.errors import OperationError

if TYPE_CHECKING:
    from clickhouse_byoc.operations.cluster import Kind


def complete_service(ctx: typer.Context, incomplete: str) -> list[str]:
    from clickhouse_byoc.operations.cluster import SERVICE

    return complete_name(SERVICE, ctx, incomplete)


def complete_warehouse(ctx: typer.Context, incomplete: str) -> list[str]:
    from clickhouse_byoc.operations.cluster import WAREHOUSE

    return complete_name(WAREHOUSE, ctx, incomplete)


def complete_name(kind: Kind, ctx: typer.Context, incomplete: str) -> list[str]:
    from clickhouse_byoc.cli.connection import connect

    try:
        found = connect(ctx.params.get("stack")).list(
            kind, ctx.params.get("namespace") or NAMESPACE
        )
    except OperationError:  # the shell would print it into the line; the command itself reports it
        return []
    names = (each["metadata"]["name"] for each in found)
    return sorted(name for name in names if name.startswith(incomplete))
