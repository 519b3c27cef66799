"""Answers every query with a wave, so that charts have lines without a running deployment."""

from __future__ import annotations

import math
import zlib
from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.contract.documents import Document

PODS = ("shop-bcdfgh-0", "shop-jklmnp-0", "shop-qrstvw-0")


class FakePrometheus(Prometheus):
    def __init__(self, *firing: Document) -> None:
        super().__init__("")
        self.firing = list(firing)

    def ask(self, path: str, form: Mapping[str, str] | None = None) -> Any:
        if form is None:
            return {"data": {"alerts": self.firing}}
        query = form["query"]
        size = 2 * 1024**3 if "bytes" in query.lower() or "memory" in query.lower() else 0.4
        size = 0 if any(word in query for word in ("Failed", "Exceeded", "Rejected")) else size
        if "start" not in form:
            latest = [{"metric": {}, "value": [0, str(size)]}]
            return {"data": {"resultType": "vector", "result": latest}}
        times = range(int(form["start"]), int(form["end"]) + 1, int(form["step"]))
        result = [
            {"metric": {"pod": pod} if pod else {}, "values": wave(times, size, query + pod)}
            for pod in (PODS if "pod)" in query else ("",))
        ]
        return {"data": {"resultType": "matrix", "result": result}}


def wave(times: range, size: float, seed: str) -> list[tuple[int, str]]:
    phase = zlib.crc32(seed.encode()) % 100
    return [(at, str(size * (1 + math.sin(n / 17 + phase) / 3))) for n, at in enumerate(times)]
