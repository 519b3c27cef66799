"""Asks a service for the columns of a source or a table."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.contract.pipes.model import Column, Pipe
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.cluster import Cluster


@dataclass(frozen=True, kw_only=True)
class Discovery:
    columns: tuple[Column, ...]
    rows: tuple[Mapping[str, Any], ...]
    """The first few, by column, as JSON values."""


def discover(cluster: Cluster, draft: Pipe, credentials: Mapping[str, str]) -> Discovery:
    raise InvalidRequestError("The columns cannot be inferred yet.", "Name them.")


def table_columns(cluster: Cluster, namespace: str, draft: Pipe) -> tuple[Column, ...]:
    return ()
