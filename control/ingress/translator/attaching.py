"""Reports an ATTACH PARTITION that brought nothing because other replicas have the data.

A new replica copies no detached parts, and the server takes that for success. The statement is not
sent elsewhere: what another replica has may be the leftover of a partition that is attached.
"""

from __future__ import annotations

from collections.abc import Sequence

from control.ingress.directory import Directory, Replica
from control.ingress.translator.client import Client, refusal
from control.ingress.translator.syncing import Table, others_serving
from control.warehouses.server.statements import literal

NO_SUCH_DATA_PART = "232"
DETACHED = (
    "SELECT DISTINCT partition_id FROM system.detached_parts"
    " WHERE (database, table, reason) = ({}, {}, '') ORDER BY 1"
)


async def check_attached(
    client: Client, directory: Directory, tables: Sequence[Table], before: set[str]
) -> None:
    """After the statement. `before` is what its replica had detached. Raises StatementError."""
    if before != await detached_on(client, client.address, tables):
        return
    for other in (each for each in others_serving(client, directory) if not each.read_only):
        if elsewhere := await detached_on(client, other.address, tables) - before:
            raise refusal(NO_SUCH_DATA_PART, explain(other, elsewhere))


async def detached_on(client: Client, address: str, tables: Sequence[Table]) -> set[str]:
    """IDs of partitions; none if the user may not see them."""
    found: set[str] = set()
    for table in tables:
        query = DETACHED.format(literal(table.database), literal(table.name))
        if (answer := await client.ask(address, query, {})).ok:
            found.update(answer.text.split())
    return found


def explain(holder: Replica, partitions: set[str]) -> str:
    service = holder.client_service.removeprefix(f"{holder.warehouse}-")
    rid = holder.name.rpartition("-")[2]
    return (
        "Nothing was attached. This replica lacks detached data that another one has (partition IDs"
        f" {', '.join(sorted(partitions)[:5])}). If the table lacks those rows, send the statement"
        f" with `byoc sql {service} --replica {rid}`."
    )
