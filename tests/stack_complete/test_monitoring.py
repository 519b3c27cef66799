"""Logs and metrics from pod to query, and what happens when their programs are killed."""

from __future__ import annotations

import uuid
from pathlib import Path

import httpx2
import pytest
from clickhouse_connect.driver.exceptions import DatabaseError
from lightkube.resources.core_v1 import Pod

from clickhouse_byoc.common.prometheus import Prometheus
from tests.components.kubernetes.thanos import LAST_YEAR, PAST, write_past
from tests.stack.breaking import kill_servers, uid_of
from tests.stack.checkout import Checkout
from tests.stack.sql import cell, connect, service_address
from tests.stack_complete.parts import ADD_ONS, monitoring_address, workloads
from tests.waiting import wait_for


def wait_until_stored(stack: Checkout, condition: str) -> None:
    address = service_address(stack, "loghouse", "loghouse")
    store = connect(stack, address, warehouse="loghouse", close_connections=True)
    query = f"SELECT count() FROM logs WHERE {condition}"
    wait_for(lambda: cell(store, query), within_s=60, what=f"a line with {condition}")


def logged_word(stack: Checkout) -> str:
    word = f"missing{uuid.uuid4().hex[:8]}"
    with pytest.raises(DatabaseError, match="UNKNOWN_TABLE"):
        connect(stack, service_address(stack, "primary"), close_connections=True).query(
            f"FROM {word} SELECT 1"
        )
    return word


def test_a_second_up_changes_nothing(stack: Checkout) -> None:
    stack.pulumi("up", "--yes", "--skip-preview", "--expect-no-changes").ok()


def test_every_workload_is_ready(stack: Checkout) -> None:
    found = workloads(stack)
    assert found.keys() >= {"tailscale", "thanos-query", "log-agent", "kube-state-metrics"}
    wait_for(lambda: all(workloads(stack).values()), within_s=30, what=f"all of {found}")


def test_a_line_gets_from_a_pod_to_a_search(stack: Checkout) -> None:
    word = logged_word(stack)
    wait_until_stored(stack, f"text LIKE '%{word}%' AND level = 'error'")
    search = ("service", "logs", "primary", "--since", "2h", "--grep", word)
    wait_for(lambda: word in stack.byoc(*search).ok().out, within_s=20, what="the line")


@pytest.mark.parametrize(
    "condition",
    [
        "source = 'event'",
        "source = 'container' AND pod LIKE 'controller-%'",
        "source = 'container' AND namespace = 'byoc-ingress'",
    ],
)
def test_other_sources_are_stored(stack: Checkout, condition: str) -> None:
    wait_until_stored(stack, condition)


@pytest.mark.parametrize(
    "query",
    [
        'up{service="primary"} == 1',
        'up{app="thanos-store"} == 1',
        'otelcol_exporter_queue_size{app="log-agent"} / otelcol_exporter_queue_capacity',
        "otelcol_exporter_sent_log_records > 0",
    ],
)
def test_thanos_answers(stack: Checkout, query: str) -> None:
    thanos = Prometheus(f"http://{monitoring_address(stack, 'thanos-query')}:10902")
    wait_for(lambda: any(thanos.now(query)), within_s=60, what=query)


def test_old_samples_get_through_the_bucket_to_a_query(stack: Checkout, tmp_path: Path) -> None:
    def is_answered() -> bool:
        asked = {
            "query": PAST.name,
            "time": (LAST_YEAR + 10) * 60,
            "storeMatch[]": f'{{__address__="{store.status.podIP}:10901"}}',
        }
        found = httpx2.get(url, params=asked, timeout=60).json().get("data", {}).get("result", ())
        return [each["value"][1] for each in found] == ["10"]

    url = f"http://{monitoring_address(stack, 'thanos-query')}:10902/api/v1/query"
    store = stack.kube().get(Pod, "thanos-store-0", namespace="byoc-monitoring")
    [shipped] = wait_for(
        lambda: list(stack.state_dir.glob("kubelet/volumes/*/thanos.shipper.json")),
        within_s=60,
        what="the sidecar's list of uploads",
    )
    write_past(tmp_path)
    blocks = [each.rename(shipped.with_name(each.name)).name for each in tmp_path.glob("data/0*")]
    wait_for(
        lambda: all(each in shipped.read_text() for each in blocks), within_s=60, what="the upload"
    )
    kill_servers(uid_of(store))  # otherwise it looks for new blocks after 15 minutes
    wait_for(is_answered, within_s=60, what="an answer from the store gateway")


def test_killed_parts_come_back_and_queries_do_not_notice(stack: Checkout) -> None:
    kube = stack.kube()
    primary = connect(stack, service_address(stack, "primary"), close_connections=True)

    def pods() -> list[Pod]:
        namespaces = ("byoc-monitoring", "byoc-logs", "byoc-tailscale", *ADD_ONS)
        store = {"byoc.clickhouse.dev/service": "loghouse"}
        found = [pod for namespace in namespaces for pod in kube.list(Pod, namespace=namespace)]
        return [*found, *kube.list(Pod, namespace="clickhouse", labels=store)]

    def are_back() -> bool:
        assert cell(primary, "SELECT 1") == 1
        states = [each for pod in pods() for each in pod.status.containerStatuses]
        return all(each.restartCount and each.ready for each in states)

    for pod in pods():
        kill_servers(uid_of(pod))
    word = logged_word(stack)
    wait_for(are_back, within_s=120, what="all killed containers")
    wait_until_stored(stack, f"text LIKE '%{word}%'")
