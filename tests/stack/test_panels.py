"""Dashboards against the metrics of a running deployment."""

from __future__ import annotations

from lightkube.resources.core_v1 import Pod

from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.contract.names import MONITORING_NAMESPACE
from clickhouse_byoc.panels.boards import BOARDS
from clickhouse_byoc.panels.panel import SCRAPE_INTERVAL, query
from tests.stack.checkout import Checkout
from tests.stack.sql import connect, replica_addresses
from tests.waiting import wait_for

SCOPE = {"warehouse": "main", "service": "primary"}


def test_every_panel_shows_something(stack: Checkout) -> None:
    [address] = monitoring_addresses(stack, "prometheus")
    prometheus = Prometheus(f"http://{address}:9090")
    [writer, *_] = (connect(stack, each) for each in replica_addresses(stack, "primary"))
    writer.command("CREATE TABLE seen (n UInt8) ORDER BY n")

    empty = {
        f"{panel.name}: {line.name}": query(
            panel, line, {k: SCOPE[k] for k in board.scope}, SCRAPE_INTERVAL
        )
        for board in BOARDS
        for panel in board.panels
        for line in panel.lines
    }

    def all_shown() -> bool:
        writer.command("INSERT INTO seen VALUES (1)")
        for name, text in list(empty.items()):
            if any(prometheus.now(text)):
                del empty[name]
        return not empty

    try:
        wait_for(all_shown, within_s=240, what="series of all panels")
    except AssertionError as error:
        raise AssertionError(f"panels without data: {', '.join(empty)}") from error
    finally:
        writer.command("DROP TABLE seen SYNC")


def monitoring_addresses(stack: Checkout, app: str) -> list[str]:
    labels = {"app.kubernetes.io/name": app}
    pods = stack.kube().list(Pod, namespace=MONITORING_NAMESPACE, labels=labels)
    return [pod.status.podIP for pod in pods if pod.status and pod.status.podIP]
