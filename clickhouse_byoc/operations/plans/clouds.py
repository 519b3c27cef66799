"""The clouds whose resources the review of a plan understands."""

from collections.abc import Iterable, Mapping

from clickhouse_byoc.common.clouds import CloudPart, import_cloud
from clickhouse_byoc.operations.plans.risks.tables import CloudTables

CLOUDS: list[CloudTables] = [
    import_cloud(cloud, CloudPart.PLAN_TABLES).TABLES for cloud in CloudPart.PLAN_TABLES.clouds
]


def merge_tables[Row](tables: Iterable[Mapping[str, Row]]) -> dict[str, Row]:
    """Merges the tables of all clouds, whose keys never overlap."""
    return {key: row for table in tables for key, row in table.items()}
