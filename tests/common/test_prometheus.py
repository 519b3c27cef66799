"""Questions go to the Thanos querier, which also has old samples, while it answers."""

import httpx2
import pytest

from clickhouse_byoc.common.prometheus import Prometheus

SERIES = {"metric": {}, "values": [[60, "1"]]}


def server(name: str, asked: list[str], reply: httpx2.Response) -> Prometheus:
    def answer(_: httpx2.Request) -> httpx2.Response:
        asked.append(name)
        return reply

    return Prometheus(
        f"http://{name}", client=httpx2.Client(transport=httpx2.MockTransport(answer))
    )


def reply_with(*series: dict) -> httpx2.Response:
    data = {"resultType": "matrix", "result": list(series)}
    return httpx2.Response(200, json={"status": "success", "data": data})


ANSWERS = {
    "it has them": (reply_with(SERIES), ["thanos"]),
    "it does not find Prometheus": (reply_with(), ["thanos", "prometheus"]),
    "it does not work": (httpx2.Response(503, text="no"), ["thanos", "prometheus"]),
}


@pytest.mark.parametrize(("reply", "expected"), ANSWERS.values(), ids=ANSWERS.keys())
def test_recent_samples_are_there_without_the_querier(reply, expected):
    asked: list[str] = []
    prometheus = server("prometheus", asked, reply_with(SERIES))
    prometheus.history = server("thanos", asked, reply)
    (series,) = prometheus.range("up", start_s=0, end_s=60, step_s=60)
    assert series.points == [[60, "1"]]
    assert asked == expected
