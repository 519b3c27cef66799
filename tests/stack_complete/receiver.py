"""Sends the alerts of a running stack to a webhook of the test, without the usual delays."""

from __future__ import annotations

import json
import threading
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import yaml
from lightkube.resources.apps_v1 import StatefulSet
from lightkube.resources.core_v1 import ConfigMap, Pod, Secret
from lightkube.types import PatchType

from clickhouse_byoc.components.kubernetes.monitoring.alertmanager import alertmanager_document
from clickhouse_byoc.components.kubernetes.monitoring.recordings import RECORDINGS
from clickhouse_byoc.components.kubernetes.monitoring.rules import Alert, Recording, rules_document
from clickhouse_byoc.contract.names import MONITORING_NAMESPACE
from tests.stack.breaking import uid_of
from tests.stack.checkout import Checkout
from tests.waiting import wait_for

PLACE = {"namespace": MONITORING_NAMESPACE}
INTERVALS = {"scrape_interval": "5s", "scrape_timeout": "5s", "evaluation_interval": "2s"}
RESEND_SOON = {
    "op": "add",
    "path": "/spec/template/spec/containers/0/args/-",
    "value": "--rules.alert.resend-delay=4s",
}
"""Alerts that fire before Prometheus has discovered Alertmanager are otherwise a minute late."""
BROKEN_RULE = Recording(name="broken", expression="up + on () up", why="Matches many to many.")


@contextmanager
def receiving(stack: Checkout, alerts: Iterable[Alert]) -> Iterator[list[dict[str, Any]]]:
    """The configuration has two faults: a rule fails, and the operator's webhook refuses alerts. It
    stays in place afterwards."""
    found: list[dict[str, Any]] = []

    class Receiver(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            if self.path == "/":
                found.extend(json.loads(body)["alerts"])
            self.send_response(200 if self.path == "/" else 404)
            self.end_headers()

        def log_message(self, *_: object) -> None:
            """Requests are not worth a line."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Receiver) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            route_to(stack, server.server_port)
            evaluate(stack, alerts)
            yield found
        finally:
            server.shutdown()


def route_to(stack: Checkout, port: int) -> None:
    url = f"http://127.0.0.1:{port}/"
    settings = yaml.safe_load(alertmanager_document(url, operator_webhook_url=f"{url}missing"))
    # Alertmanager remembers what it sent to a receiver of the same name.
    name = settings["receivers"][-1]["name"] = f"test-{port}"
    settings["route"] |= {"receiver": name, "group_wait": "0s", "group_interval": "5s"}
    del settings["inhibit_rules"]  # faults overlap
    change = {"stringData": {"alertmanager.yaml": yaml.safe_dump(settings)}}
    kube = stack.kube()
    kube.patch(Secret, "alertmanager", change, patch_type=PatchType.MERGE, **PLACE)
    with replaced(stack, "alertmanager-0"):
        kube.delete(Pod, "alertmanager-0", **PLACE)


def evaluate(stack: Checkout, alerts: Iterable[Alert]) -> None:
    settings = yaml.safe_load(
        stack.kube().get(ConfigMap, "prometheus", **PLACE).data["prometheus.yaml"]
    )
    settings["global"] |= INTERVALS
    at_once = tuple(replace(alert, lasting=timedelta(0)) for alert in alerts)
    rules = rules_document((*RECORDINGS, BROKEN_RULE), at_once, step=timedelta(seconds=5))
    files = {"prometheus.yaml": yaml.safe_dump(settings), "rules.yaml": rules}
    kube = stack.kube()
    kube.patch(ConfigMap, "prometheus", {"data": files}, patch_type=PatchType.MERGE, **PLACE)
    with replaced(stack, "prometheus-0"):
        kube.patch(StatefulSet, "prometheus", [RESEND_SOON], patch_type=PatchType.JSON, **PLACE)


@contextmanager
def replaced(stack: Checkout, pod: str) -> Iterator[None]:
    """Afterwards, waits until a new pod of this name is ready."""
    kube = stack.kube()
    old = uid_of(kube.get(Pod, pod, **PLACE))
    yield

    def is_ready() -> bool:
        return any(
            uid_of(each) != old and condition.type == "Ready" and condition.status == "True"
            for each in kube.list(Pod, fields={"metadata.name": pod}, **PLACE)
            for condition in (each.status and each.status.conditions) or ()
        )

    wait_for(is_ready, within_s=120, what=f"{pod} with its new configuration")
