"""The latest figures of a service, from answers of Prometheus."""

from __future__ import annotations

from typing import Any

import httpx2
import pytest

from clickhouse_byoc.cli.services.health import row
from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.errors import UnreachableError
from clickhouse_byoc.operations.services.health import PanelReading, service_health

LAG = "ClickHouseAsyncMetrics_ReplicasMaxAbsoluteDelay"
PODS = {"main-primary-aaaaaa-0": "301", "main-primary-bbbbbb-0": "2"}


def answered(status: int = 200, **series: dict[str, str]) -> Prometheus:
    """Series by a part of their expression, with values by pod."""

    def answer(request: httpx2.Request) -> httpx2.Response:
        text = request.content.decode()
        found: list[dict[str, Any]] = [
            {"metric": {"pod": pod}, "value": [0, value]}
            for name, values in series.items()
            if name in text
            for pod, value in values.items()
        ]
        data = {"resultType": "vector", "result": found}
        return httpx2.Response(status, json={"status": "success", "data": data})

    client = httpx2.Client(transport=httpx2.MockTransport(answer))
    return Prometheus("http://prometheus.test", client=client)


def reading(prometheus: Prometheus, name: str) -> PanelReading:
    readings = service_health(prometheus, "main", "primary")
    return next(each for each in readings if each.name == name)


def test_a_figure_beyond_its_limit_needs_attention() -> None:
    found = reading(answered(**{LAG: PODS}), "replicationLag")
    assert row(found) == ("Replication lag", "lag 2 s to 301 s", "needs attention")


def test_what_is_not_known_is_not_shown_as_zero() -> None:
    found = reading(answered(byoc_query_duration={"": "NaN"}), "durations")
    assert row(found) == ("Duration of SELECT queries", "-", "")


def test_metrics_that_cannot_be_read_are_an_error() -> None:
    away = httpx2.Client(transport=httpx2.MockTransport(lambda _: httpx2.Response(503, text="no")))
    with pytest.raises(UnreachableError, match="Cannot read the deployment's metrics"):
        service_health(Prometheus("http://prometheus.test", client=away), "main", "primary")
