"""An alert gets from Prometheus to Alertmanager, and from there to the receivers."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from datetime import timedelta
from email.utils import parsedate_to_datetime

import httpx2
from prometheus_client.parser import text_string_to_metric_families

from clickhouse_byoc.contract.ports import MONITORING_PORTS
from clickhouse_byoc.errors import UnreachableError
from clickhouse_byoc.operations.metrics import connect_pod, pod_with
from clickhouse_byoc.operations.verification.checks.check import Check
from clickhouse_byoc.operations.verification.checks.metrics import without_monitoring
from clickhouse_byoc.operations.verification.polling import Poller
from clickhouse_byoc.operations.verification.results import Verdict, failed, not_checked, ok
from clickhouse_byoc.operations.verification.scratch import Scratch

APP, ALWAYS_FIRING, TEST_ALERT = "alertmanager", "Watchdog", "VerificationTest"
INTEGRATIONS = ("email", "webhook")
"""The receivers have these names too."""
ALERT_TIMEOUT, DELIVERY_TIMEOUT = timedelta(seconds=90), timedelta(minutes=2)
GROUP_WAIT = timedelta(seconds=35)
LIFETIME = timedelta(minutes=10)
"""If the run is killed, the test alert ends by itself."""
REQUESTS = "alertmanager_notification_requests_total"
FAILURES = "alertmanager_notification_requests_failed_total"
PODS = "Check Prometheus and Alertmanager with `byoc status`, and the policies with `byoc drift`."


@contextmanager
def alertmanager(scratch: Scratch) -> Iterator[httpx2.Client]:
    pod = pod_with(scratch.cluster, APP, container=APP)
    if pod is None:
        raise UnreachableError("Alertmanager is not ready.")
    connection = connect_pod(scratch.cluster, pod, MONITORING_PORTS[APP])
    connection.client.base_url = httpx2.URL(connection.url)
    try:
        with connection.client as client:
            yield client
    except httpx2.HTTPError as error:
        raise UnreachableError(f"A request to Alertmanager failed: {error}.") from error


def observe_alert(scratch: Scratch) -> list[str]:
    with alertmanager(scratch) as client:
        return scratch.poller.settle(
            lambda: alert_names(client), lambda names: ALWAYS_FIRING in names, ALERT_TIMEOUT
        )


def alert_names(client: httpx2.Client) -> list[str]:
    alerts = client.get("/api/v2/alerts").raise_for_status().json()
    return [each["labels"]["alertname"] for each in alerts]


def judge_alert(names: list[str]) -> Verdict:
    if ALWAYS_FIRING not in names:
        return failed(f"The alert {ALWAYS_FIRING} always fires, but Alertmanager lacks it.", PODS)
    return ok(f"The alert {ALWAYS_FIRING} gets from Prometheus to Alertmanager.")


@dataclass(frozen=True, kw_only=True)
class Delivery:
    """Requests per integration since the test alert was raised."""

    receivers: tuple[str, ...]
    requests: Mapping[str, float] = field(default_factory=dict)
    failures: Mapping[str, float] = field(default_factory=dict)


def observe_delivery(scratch: Scratch) -> Delivery:
    with alertmanager(scratch) as client:
        return deliver(client, scratch.name, scratch.poller)


def deliver(client: httpx2.Client, run: str, poller: Poller) -> Delivery:
    """Alertmanager counts requests, but does not say for which alert. So this waits until the
    test alert is due, even if another one is delivered first."""
    names = {each["name"] for each in client.get("/api/v2/receivers").raise_for_status().json()}
    receivers = tuple(name for name in INTEGRATIONS if name in names)
    if not receivers:
        return Delivery(receivers=())
    before = counters(client)

    def look() -> Delivery:
        now = counters(client)
        requests, failures = (now[name] - before[name] for name in (REQUESTS, FAILURES))
        return Delivery(receivers=receivers, requests=requests, failures=failures)

    poller.show(f"waiting for Alertmanager to send {TEST_ALERT}")
    raise_alert(client, run, LIFETIME)
    try:
        poller.settle(look, lambda seen: seen.failures, GROUP_WAIT)
        return poller.settle(look, has_tried_all, DELIVERY_TIMEOUT)
    finally:
        with suppress(httpx2.HTTPError):  # the test alert expires by itself
            raise_alert(client, run, timedelta(0))


def has_tried_all(seen: Delivery) -> bool:
    return all(seen.requests.get(name) for name in seen.receivers)


def raise_alert(client: httpx2.Client, run: str, lifetime: timedelta) -> None:
    """Uses the server's clock: if this machine's is behind, the alert would already have ended."""
    now = parsedate_to_datetime(client.get("/-/ready").raise_for_status().headers["Date"])
    alert = {
        "labels": {"alertname": TEST_ALERT, "severity": "none", "warehouse": run},
        "annotations": {"summary": "A test of `byoc verify`.", "remedy": "No action needed."},
        "startsAt": now.isoformat(),
        "endsAt": (now + lifetime).isoformat(),
    }
    client.post("/api/v2/alerts", json=[alert]).raise_for_status()


def counters(client: httpx2.Client) -> dict[str, Counter[str]]:
    found: dict[str, Counter[str]] = {REQUESTS: Counter(), FAILURES: Counter()}
    for family in text_string_to_metric_families(client.get("/metrics").raise_for_status().text):
        for sample in family.samples:
            if sample.name in found:
                found[sample.name][sample.labels["integration"]] += int(sample.value)
    return found


def judge_delivery(seen: Delivery) -> Verdict:
    log = "`kubectl -n byoc-monitoring logs alertmanager-0` shows why."
    if not seen.receivers:
        return not_checked("Alerts have no receiver.", "Add one: docs/monitoring.md.")
    if refusing := [name for name in seen.receivers if seen.failures.get(name)]:
        return failed(
            f"Alertmanager cannot deliver by {' and '.join(refusing)}.",
            f"Check the receiver's address and credentials. {log}",
        )
    if silent := [name for name in seen.receivers if not seen.requests.get(name)]:
        return failed(
            f"Alertmanager has sent nothing by {' and '.join(silent)}.",
            f"Check that no silence matches {TEST_ALERT}, and that the receiver answers. {log}",
        )
    return ok(f"Alertmanager delivers by {' and '.join(seen.receivers)}: look for {TEST_ALERT}.")


ALERT = Check(
    name="alert",
    observe=observe_alert,
    judge=judge_alert,
    remedy=PODS,
    needs=(),
    obstacle=without_monitoring,
)
NOTIFICATION = Check(
    name="notification",
    observe=observe_delivery,
    judge=judge_delivery,
    remedy=PODS,
    needs=(),
    obstacle=without_monitoring,
)
