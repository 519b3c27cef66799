"""Answers every query with a wave, so that charts have lines without a running deployment."""

from __future__ import annotations

import math
import zlib
from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.common.prometheus import Prometheus

PODS = ("shop-bcdfgh-0", "shop-jklmnp-0", "shop-qrstvw-0")


class FakePrometheus(Prometheus):
    def __init__(self) -> None:
        super().__init__("")

    def ask(self, path: str, form: Mapping[str, str]) -> Any:
        if not path.endswith("_range"):
            return {"status": "success", "data": {"resultType": "vector", "result": []}}
        query = form["query"]
        times = range(int(form["start"]), int(form["end"]) + 1, int(form["step"]))
        size = 2 * 1024**3 if "bytes" in query.lower() or "memory" in query.lower() else 0.4
        result = [
            {"metric": {"pod": pod} if pod else {}, "values": wave(times, size, query + pod)}
            for pod in (PODS if "pod)" in query else ("",))
        ]
        return {"status": "success", "data": {"resultType": "matrix", "result": result}}


def wave(times: range, size: float, seed: str) -> list[tuple[int, str]]:
    phase = zlib.crc32(seed.encode()) % 100
    return [(at, str(size * (1 + math.sin(n / 17 + phase) / 3))) for n, at in enumerate(times)]
