"""Series of the API become charts that people can read."""

from datetime import timedelta
from typing import Any

from clickhouse_byoc.server.console.charts import (
    by_topic,
    chart_length,
    charts,
    choose_range,
    from_first_value,
    is_flat,
    offered_ranges,
)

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


def test_the_legend_gets_the_units_below_that_of_the_axis() -> None:
    [chart] = charts({"from": 0, "to": 60, "step": 60, "panels": [panel("s", ("p99", "", 3))]})
    assert (chart["unit"], chart["smallerUnits"]) == ("s", [("ms", 0.001)])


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


def test_the_limit_covers_old_and_new_replicas() -> None:
    resized = panel("cores", ("allocated", "old", 2), ("allocated", "new", 4))
    resized["series"][1]["points"] = [[60, 4]]
    assert drawn(resized)[1] == {"allocated": [2, 4]}


def test_zero_is_folded_unless_it_is_a_problem() -> None:
    assert is_flat(panel("kills")) and is_flat(panel("kills", ("all", "", 0)))
    assert not is_flat(panel("replicas", ("ready", "", 0), ("wanted", "", 2)))
    assert not is_flat(panel("days", ("days", "", 0), limit=14, limitIsMinimum=True))


def test_the_time_range_fits_the_age_and_reaches_back_to_before_a_sleep() -> None:
    young, old = timedelta(minutes=20), timedelta(days=90)
    assert list(offered_ranges(young)) == [0.25, 1]
    assert [choose_range(asked, young) for asked in (None, 0.25, 24)] == [1, 0.25, 1]
    assert [choose_range(asked, old) for asked in (None, 5, 24)] == [6, 6, 24]
    assert choose_range(None, old, resting_for=timedelta(days=2)) == 168
    assert (chart_length(1, young), chart_length(1, old)) == (young, timedelta(hours=1))


def test_charts_of_an_infrastructure_start_with_its_first_measurement() -> None:
    measured = panel("nodes", ("alerts", "", 0), ("nodes", "", 4))
    measured["series"][1]["points"] = [[120, 4]]
    assert from_first_value({"from": 0, "to": 600, "step": 60, "panels": [measured]})["from"] == 120
