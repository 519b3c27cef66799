"""The service goes to sleep, and a client wakes it."""

from __future__ import annotations

import time
from dataclasses import dataclass

from clickhouse_byoc.contract.names import SERVICE_LABEL
from clickhouse_byoc.operations.durations import duration
from clickhouse_byoc.operations.services import state as service_state
from clickhouse_byoc.operations.verification.checks.check import Check
from clickhouse_byoc.operations.verification.checks.clients import allow
from clickhouse_byoc.operations.verification.checks.storage import TABLE, checksum_of
from clickhouse_byoc.operations.verification.results import REPORT, Verdict, failed, ok
from clickhouse_byoc.operations.verification.scratch import Answer, Scratch
from clickhouse_byoc.operations.verification.site import Nodes

WAKE_TIMEOUT_S = 330.0
"""A little longer than the activator holds a client."""
ACTIVATOR = (
    "Check the activator with `byoc status`. New nodes must be ready within 5 minutes:"
    " docs/idling.md."
)


@dataclass(frozen=True, kw_only=True)
class Sleep:
    before: str
    """The checksum of the table."""
    pods_asleep: int
    first_answer: Answer
    waited_s: float


def observe_sleep(scratch: Scratch) -> Sleep:
    if scratch.entrance is None and scratch.site.nodes is Nodes.LOCAL_PROCESSES:
        allow(scratch, "127.0.0.0/8")  # only forwarded ports bypass the activator's allow-list
    scratch.wait_until_running()
    before = scratch.ask_service(checksum_of(TABLE)).require()
    time.sleep(2 * scratch.poller.pause_s)  # a query in the same second would cancel the request
    scratch.services.sleep(scratch.name)
    scratch.poller.until(scratch.view, service_state.is_idle, service_state.describe)
    pods = [pod for pod in scratch.pods() if SERVICE_LABEL in pod["metadata"]["labels"]]
    scratch.poller.show("asleep; a query waits for the first replica")
    started_s = time.monotonic()
    answer = scratch.ask_service(checksum_of(TABLE), WAKE_TIMEOUT_S)
    waited_s = time.monotonic() - started_s
    if not answer.code:
        scratch.wait_until_running()
    return Sleep(before=before, pods_asleep=len(pods), first_answer=answer, waited_s=waited_s)


def judge_sleep(seen: Sleep) -> Verdict:
    waited = duration(seen.waited_s)
    if seen.pods_asleep:
        return failed(f"The sleeping service still has {seen.pods_asleep} pods.", REPORT)
    if seen.first_answer.code:
        return failed(
            f"The first query failed after {waited}: {seen.first_answer.error}", ACTIVATOR
        )
    if seen.first_answer.text != seen.before:
        return failed("The table has other rows than before the sleep.", REPORT)
    return ok(f"All replicas stopped. A query woke the service and had its answer in {waited}.")


SLEEP = Check(
    name="sleep-and-wake",
    observe=observe_sleep,
    judge=judge_sleep,
    remedy=ACTIVATOR,
    needs=("object-storage",),
)
