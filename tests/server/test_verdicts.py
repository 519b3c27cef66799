"""Which alerts concern a service, what follows from them, and how readings are shared."""

from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from itertools import count, product
from threading import Event

import pytest

from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.contract.service_status import service_status_of
from clickhouse_byoc.errors import UnreachableError
from clickhouse_byoc.operations.alerts import ActiveAlert, Verdict, scope_of
from clickhouse_byoc.server.clusters.shared_readings import SharedReadings
from clickhouse_byoc.server.services.service_state import ServiceState
from clickhouse_byoc.server.services.service_verdict import service_verdict
from clickhouse_byoc.server.services.status_document import last_change
from tests.server.console.ways import SHOP

SERVICE = service_from({"metadata": {"name": "shop"}, "spec": SHOP})
OURS = {"namespace": "clickhouse"}
SCOPES = {
    "its own": ({"warehouse": "lake", "service": "shop"}, "service"),
    "of its pipe": ({"service": "shop", "pipe": "p"}, "service"),
    "of a sibling": ({"warehouse": "lake", "service": "side"}, None),
    "of its warehouse": ({"warehouse": "lake"}, "warehouse"),
    "of another warehouse": ({"warehouse": "pond"}, None),
    "of its pod": (OURS | {"pod": "lake-shop-q5ktbs-0"}, "service"),
    "of a service whose name starts alike": (OURS | {"pod": "lake-shop-two-q5ktbs-0"}, None),
    "of its volume": (OURS | {"persistentvolumeclaim": "data-lake-shop-q5ktbs-0"}, "service"),
    "of its Keeper's pod": (OURS | {"pod": "lake-keeper-2"}, "warehouse"),
    "of the platform": ({"namespace": "byoc-ingress", "pod": "ingress-0"}, "infrastructure"),
}


@pytest.mark.parametrize(("labels", "expected"), SCOPES.values(), ids=SCOPES.keys())
def test_scope_of_a_critical_alert(labels: dict[str, str], expected: str | None) -> None:
    since = datetime.now(UTC)
    alert = ActiveAlert(name="A", critical=True, summary="", remedy="", since=since, labels=labels)
    assert scope_of(alert, SERVICE) == expected


def test_healthy_needs_every_sign_to_be_good() -> None:
    signs = product(ServiceState, set(Verdict) - {Verdict.INACTIVE}, (False, True), (False, True))
    healthy = [
        (state, alerts, failed, measured)
        for state, alerts, failed, measured in signs
        if service_verdict(state, alerts, change_failed=failed, is_measured=measured) == "healthy"
    ]
    assert healthy == [("running", "healthy", False, True)]


def test_a_reading_and_a_failure_are_kept_until_they_expire() -> None:
    now_s, numbers = [0.0], count()
    readings, age = SharedReadings(lambda: now_s[0]), timedelta(seconds=10)

    def fail() -> int:
        raise UnreachableError("Down.")

    for read in (fail, numbers.__next__):
        with pytest.raises(UnreachableError):
            readings.read("a", read, max_age=age)
    now_s[0] = 10
    assert [readings.read(key, numbers.__next__, max_age=age) for key in "aab"] == [0, 0, 1]


def test_a_slow_reading_is_not_started_again_and_holds_up_no_other() -> None:
    readings, begun, released, age = SharedReadings(), Event(), Event(), timedelta(hours=1)

    def read_slowly() -> str:
        begun.set()
        released.wait()
        return "first"

    with ThreadPoolExecutor() as pool:
        first = pool.submit(readings.read, "a", read_slowly, max_age=age)
        begun.wait()
        second = pool.submit(readings.read, "a", lambda: "second", max_age=age)
        other = readings.read("b", lambda: "other", max_age=age)
        released.set()
    assert (first.result(), second.result(), other) == ("first", "first", "other")


@pytest.mark.parametrize(("ready_since", "seconds"), [("11:00", 120), ("12:01", None)])
def test_only_a_change_without_downtime_is_timed(ready_since: str, seconds: int | None) -> None:
    op = {"started": "2026-05-04T12:00:00Z", "finished": "2026-05-04T12:02:00Z"}
    ready = {"type": "Ready", "status": "True", "lastTransitionTime": f"2026-05-04T{ready_since}Z"}
    assert (
        getattr(
            last_change(service_status_of({"status": {"op": op, "conditions": [ready]}})),
            "seconds",
            None,
        )
        == seconds
    )
