"""Series of the API become charts that people can read."""

from typing import Any

from clickhouse_byoc.server.console.charts import by_topic, charts

GIB = 1024**3


def panel(unit: str, *series: tuple[str, str, float], **more: Any) -> dict[str, Any]:
    """Each line has one value, at the first of two times."""
    return {
        "name": "p", "title": "P", "question": "Why?", "topic": "Is it healthy?", "unit": unit,
        "series": [
            {"name": name, "of": of, "points": [[0, value]]} for name, of, value in series
        ],
        **more,
    }  # fmt: skip


def drawn(panel: dict[str, Any]) -> tuple[str, dict[str, list[float | None]]]:
    [chart] = charts({"from": 0, "to": 60, "step": 60, "panels": [panel]})
    return chart["unit"], {each["label"]: each["values"] for each in chart["series"]}


def test_units_fit_the_values() -> None:
    assert drawn(panel("bytes", ("used", "", 8 * GIB))) == ("GiB", {"used": [8, None]})
    assert drawn(panel("s", ("p99", "", 0.25))) == ("ms", {"p99": [250, None]})
    assert drawn(panel("queries/s", ("all", "", 3))) == ("", {"all": [3, None]})


def test_replicas_are_named_by_their_id_and_share_their_limit() -> None:
    pods = ("main-primary-q5ktbs-0", "main-primary-d23lj9-0")
    used = [("used", pod, 1) for pod in pods]
    allocated = [("allocated", pod, 2) for pod in pods]
    assert set(drawn(panel("cores", *used))[1]) == {"q5ktbs", "d23lj9"}
    both = drawn(panel("cores", *used, *allocated))[1]
    assert set(both) == {"used, q5ktbs", "used, d23lj9", "allocated"}


def test_a_limit_is_drawn_when_values_come_near() -> None:
    assert "limit" not in drawn(panel("parts", ("all", "", 499), limit=1000))[1]
    assert drawn(panel("parts", ("all", "", 500), limit=1000))[1]["limit"] == [1000, 1000]


def test_charts_are_below_the_question_that_they_answer() -> None:
    found = charts({"from": 0, "to": 0, "step": 60, "panels": [panel("parts"), panel("parts")]})
    assert by_topic(found) == [("Is it healthy?", found)]
