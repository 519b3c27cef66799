"""Converts boards to Grafana's JSON."""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import groupby
from string import ascii_uppercase

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.panels.panel import SCRAPE_INTERVAL, Board, Limit, Line, Panel, fill_expression

DATASOURCE = {"type": "prometheus", "uid": "prometheus"}
GRID_WIDTH = 24
PANEL_WIDTH, PANEL_HEIGHT = 12, 8
UNITS = {"bytes": "bytes", "bytes/s": "binBps", "s": "s", "ms": "ms", "ratio": "percentunit"}
"""Grafana's names of units. It shows any other text behind the number."""


@dataclass(frozen=True, kw_only=True)
class Choice:
    """A drop-down list whose value panels use as $name."""

    name: str
    values_of: str


@dataclass(frozen=True, kw_only=True)
class Dashboard:
    uid: str
    board: Board
    choices: tuple[Choice, ...]


def dashboard_document(dashboard: Dashboard) -> str:
    document = {
        "uid": dashboard.uid,
        "title": dashboard.board.title,
        "tags": ["clickhouse-byoc"],
        "schemaVersion": 39,
        "editable": False,
        "refresh": "30s",
        "time": {"from": "now-6h", "to": "now"},
        "timezone": "browser",
        "templating": {"list": [variable(choice) for choice in dashboard.choices]},
        "panels": [
            row | {"id": number} for number, row in enumerate(lay_out(dashboard.board), start=1)
        ],
    }
    return json.dumps(document, indent=1, sort_keys=True)


def variable(choice: Choice) -> Document:
    return {
        "name": choice.name,
        "type": "query",
        "datasource": DATASOURCE,
        "query": {"query": choice.values_of, "refId": choice.name},
        "includeAll": True,
        "multi": True,
        "allValue": ".+",
        "refresh": 2,
        "sort": 1,
    }


def lay_out(board: Board) -> Iterator[Document]:
    """A heading for each topic, and its panels below in two columns."""
    top = 0
    for topic, panels in groupby(board.panels, key=lambda panel: panel.topic):
        place = {"x": 0, "y": top, "w": GRID_WIDTH, "h": 1}
        yield {"type": "row", "title": topic, "collapsed": False, "gridPos": place, "panels": []}
        top += 1
        for number, panel in enumerate(panels):
            line, column = divmod(number, GRID_WIDTH // PANEL_WIDTH)
            place = {
                "x": column * PANEL_WIDTH,
                "y": top + line * PANEL_HEIGHT,
                "w": PANEL_WIDTH,
                "h": PANEL_HEIGHT,
            }
            yield chart(board, panel) | {"gridPos": place}
        top += (line + 1) * PANEL_HEIGHT


def chart(board: Board, panel: Panel) -> Document:
    defaults: Document = {"unit": UNITS.get(panel.unit, f"suffix: {panel.unit}"), "min": 0}
    if panel.limit is not None:
        defaults["thresholds"] = {"mode": "absolute", "steps": steps(panel.limit)}
        defaults["custom"] = {"thresholdsStyle": {"mode": "dashed"}}
    return {
        "title": panel.title,
        "description": panel.question,
        "type": "timeseries",
        "datasource": DATASOURCE,
        "fieldConfig": {"defaults": defaults, "overrides": []},
        "targets": [
            target(board, panel, line) | {"refId": name}
            for name, line in zip(ascii_uppercase, panel.lines, strict=False)
        ],
    }


def steps(limit: Limit) -> list[Document]:
    colors = ("red", "green") if limit.below else ("green", "red")
    return [{"color": colors[0], "value": None}, {"color": colors[1], "value": limit.value}]


def target(board: Board, panel: Panel, line: Line) -> Document:
    labels = ",".join(f'{name}=~"${name}"' for name in board.scope)
    told_apart_by = line.by or next(reversed(board.scope), "")
    legend = f"{{{{{told_apart_by}}}}} {line.name}" if told_apart_by else line.name
    document: Document = {
        "datasource": DATASOURCE,
        "expr": fill_expression(line, labels, "$__rate_interval"),
        "legendFormat": legend,
    }
    if panel.sampled_every != SCRAPE_INTERVAL:
        # Grafana derives $__rate_interval from it.
        document["interval"] = f"{int(panel.sampled_every.total_seconds())}s"
    return document
