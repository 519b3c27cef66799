"""The clouds whose resources the review of a plan understands."""

from collections.abc import Iterable, Mapping
from typing import TypeVar

from clickhouse_byoc.cli.ci.aws import tables as aws
from clickhouse_byoc.cli.ci.gcp import tables as gcp

CLOUDS = (aws.TABLES, gcp.TABLES)
Row = TypeVar("Row")


def merge_tables(tables: Iterable[Mapping[str, Row]]) -> dict[str, Row]:
    """One table for all clouds. Their keys never overlap."""
    return {key: row for table in tables for key, row in table.items()}
