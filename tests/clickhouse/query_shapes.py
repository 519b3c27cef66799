"""The queries of a server, summed up by their shape."""

from __future__ import annotations

from datetime import timedelta

import httpx2

from clickhouse_byoc.contract.credentials import OPERATOR_USER
from clickhouse_byoc.operations.services.queries import parameters
from clickhouse_byoc.operations.services.query_shapes import Order, QueryShape
from clickhouse_byoc.operations.sql.reading import read_rows
from clickhouse_byoc.operations.sql.target import Target
from clickhouse_byoc.warehouses.server.query_log_statements import SHAPES
from tests.clickhouse.processes import OPERATOR_PASSWORD, Server


def shapes(server: Server, order: Order = Order.TIME, most: int = 100) -> list[QueryShape]:
    address = f"http://{server.address}:8123/"
    target = Target(base=address, user=OPERATOR_USER, password=OPERATOR_PASSWORD)
    with httpx2.Client(trust_env=False) as client:
        rows = read_rows(client, target, SHAPES, parameters(timedelta(hours=1), order, most))
    return [QueryShape(**row) for row in rows]
