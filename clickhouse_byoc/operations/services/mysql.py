"""Checks a service before its MySQL interface is turned on."""

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.mysql import MYSQL_FACT
from clickhouse_byoc.contract.outline import outline_from
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.facts import find_facts


def check_mysql(cluster: Cluster, before: Document | None, after: Document) -> None:
    """A service that has the interface already can still be changed."""
    if not outline_from(after).mysql or (before is not None and outline_from(before).mysql):
        return
    facts = find_facts(cluster)
    if MYSQL_FACT not in facts:
        raise InvalidRequestError(
            "The load balancers of this deployment have no port for MySQL clients.",
            "Set `byoc:endpoints.mysql: true` in the stack file, and run `byoc up`.",
        )
