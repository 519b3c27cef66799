"""Answers with metrics, logs, queries and costs."""

from __future__ import annotations

import datetime
from collections.abc import Mapping, Sequence
from dataclasses import field
from typing import Literal
from uuid import UUID

from clickhouse_byoc.server.api.answers.base import Added, Answer


class ScrapeTarget(Answer):
    targets: Sequence[str]
    labels: Mapping[str, str]


class Series(Answer):
    name: str
    replica: str | None = None
    of: str
    """What it is about, if several series have the same name."""
    points: Sequence[Sequence[float]]
    """Pairs of seconds since 1970 and value. Times without a value are left out."""


class Panel(Answer):
    name: str
    title: str
    question: str
    """What the chart answers."""
    topic: str
    unit: str
    limit: float | None = None
    """The value that needs attention."""
    limit_is_minimum: bool | None = None
    series: Sequence[Series]


class Charts(Answer):
    from_: int = field(metadata={"alias": "from"})
    """In seconds since 1970."""
    to: int
    step: int
    """Seconds between two points."""
    panels: Sequence[Panel]


class LogLine(Answer):
    time: str
    """In UTC, with nine decimals."""
    replica: str
    level: str
    """Empty if the line has none."""
    text: str


class QueryShape(Answer):
    hash: str
    """`normalized_query_hash` in `system.query_log`."""
    text: str
    """With `?` in place of values."""
    kind: str
    runs: int
    failures: int
    total_seconds: float
    median_seconds: float
    p95_seconds: float = field(metadata={"alias": "p95Seconds"})
    earlier_p95_seconds: float | None = field(default=None, metadata={"alias": "earlierP95Seconds"})
    """For the preceding period of the same length."""
    is_slower: bool
    """Whether it is significantly slower than in that period."""
    read_rows: int
    read_bytes: int
    peak_memory_bytes: int
    last_error: str


class DailyCost(Answer):
    date: datetime.date
    entity_type: Literal["service", "datawarehouse"]
    entity_id: UUID
    entity_name: str
    data_warehouse_id: UUID
    service_id: UUID | None = None
    metrics: Mapping[str, float]
    """The parts of the total: `computeCHC`, `storageCHC` and `backupCHC`."""
    total: float = field(metadata={"alias": "totalCHC"})
    """In USD."""
    fee: Added[float] = field(metadata={"alias": "feeCHC"})
    """The operator's part of the total."""
    locked: bool
    """Whether the figures of the day are final."""


class CostReport(Answer):
    total: float = field(metadata={"alias": "grandTotalCHC"})
    """In USD."""
    costs: Sequence[DailyCost]


class DayTotal(Answer):
    date: datetime.date
    total: float = field(metadata={"alias": "totalCHC"})


class EntityTotal(Answer):
    entity_type: Literal["service", "datawarehouse"]
    entity_id: UUID
    entity_name: str
    metrics: Mapping[str, float]
    total: float = field(metadata={"alias": "totalCHC"})


class CostSummary(Answer):
    total: float = field(metadata={"alias": "grandTotalCHC"})
    """In USD."""
    days: Sequence[DayTotal]
    entity_count: int
    """Of all pages."""
    entities: Sequence[EntityTotal]


class PriceRange(Answer):
    min: float
    max: float


class HourlyPrice(Answer):
    total: PriceRange
    cloud: PriceRange
    """On the bill of your cloud account."""
    fee: PriceRange
    """For the operator."""


class PriceSource(Answer):
    as_of: str
    region: str
    """Its prices apply to regions that have none of their own."""


class PriceEstimate(Answer):
    currency: str
    per_hour: HourlyPrice
    current_per_hour: HourlyPrice | None = None
    """Of an existing service."""
    added_per_hour: HourlyPrice
    per_month: Sequence[float]
    """The lowest and the highest total."""
    prices: PriceSource


class BillItem(Answer):
    item: str
    amount: str
    """With its unit. Requests and traffic are those of a month."""
    usd: float
    basis: Literal["counted", "estimated"]


class BillShare(Answer):
    name: str
    """Of a warehouse, or of a service of the chosen warehouse. Empty for what they share."""
    usd: float


class Saving(Answer):
    change: str
    command: str
    usd: float
    """The most that it saves in a month."""


class Bill(Answer):
    usd: float
    """For a month."""
    items: Sequence[BillItem]
    shares: Sequence[BillShare]
    savings: Sequence[Saving]
    """The largest first."""
    method: str
    notes: Sequence[str]
    """What is not included."""
