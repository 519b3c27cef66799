"""The definition of a panel.

Grafana's dashboards, the console's charts and `byoc service health` show the same panels.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum

from clickhouse_byoc.contract.server_cloud import StorageType
from clickhouse_byoc.contract.storage_events import translate_events

SCRAPE_INTERVAL = timedelta(seconds=15)
SCOPE, WINDOW = "@scope", "@window"
"""Placeholders in expressions for the labels of the subject, and for the window of rates."""


class Topic(StrEnum):
    """The question that a panel helps to answer."""

    HEALTH = "Is it healthy?"
    SPEED = "Why is it slow?"
    COST = "What does it cost?"
    CHANGE = "What changed?"


@dataclass(frozen=True, kw_only=True)
class Limit:
    """The value at which an alert begins to count, or at which something stops working."""

    value: float
    below: bool = False
    """Lower values are the bad ones."""

    def is_crossed(self, value: float) -> bool:
        return value < self.value if self.below else value > self.value


@dataclass(frozen=True, kw_only=True)
class Line:
    name: str
    expression: str
    by: str = ""
    """The label that distinguishes several series of this name, such as the pod."""


@dataclass(frozen=True, kw_only=True)
class Panel:
    name: str
    """The name in the API."""
    title: str
    question: str
    topic: Topic
    unit: str
    lines: tuple[Line, ...]
    limit: Limit | None = None
    sampled_every: timedelta = SCRAPE_INTERVAL
    """How often its figures change."""


@dataclass(frozen=True, kw_only=True)
class Board:
    name: str
    title: str
    scope: tuple[str, ...]
    """Labels that choose what is shown, from the largest to the smallest."""
    panels: tuple[Panel, ...]


def query(
    panel: Panel,
    line: Line,
    scope: Mapping[str, str],
    step: timedelta,
    storage: StorageType = StorageType.S3,
) -> str:
    """The PromQL for one object. Rates cover a whole step, so that no spike falls between two
    points."""
    window_s = int(max(step, 4 * panel.sampled_every).total_seconds())
    labels = ",".join(f'{name}="{value}"' for name, value in scope.items())
    return translate_events(fill_expression(line, labels, f"{window_s}s"), storage)


def fill_expression(line: Line, labels: str, window: str) -> str:
    return line.expression.replace(SCOPE, labels).replace(WINDOW, window)
