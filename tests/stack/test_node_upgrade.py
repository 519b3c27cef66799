"""What GKE and EKS do when they upgrade nodes: they evict all pods as fast as the budgets allow."""

from __future__ import annotations

from lightkube.resources.core_v1 import Pod

from tests.stack.breaking import evict, uid_of
from tests.stack.checkout import Checkout
from tests.stack.load import SERVICES, drop_table, every_row_is_there_once, steady_load
from tests.stack.operating import Capacity, settle
from tests.stack.sql import NAMESPACE
from tests.waiting import wait_for


def test_evictions_end_and_lose_no_row(stack: Checkout) -> None:
    """Queries can fail: Keeper and one of the services have a single pod."""
    kube = stack.kube()
    old = {uid_of(pod) for pod in kube.list(Pod, namespace=NAMESPACE)}

    def are_replaced() -> bool:
        left = [pod for pod in kube.list(Pod, namespace=NAMESPACE) if uid_of(pod) in old]
        for pod in left:
            if not pod.metadata.deletionTimestamp:
                evict(stack, pod)
        return not left

    def wait_for_answers() -> None:
        before = [(client, client.answered) for client in load.clients]
        wait_for(
            lambda: all(client.answered > count for client, count in before),
            within_s=60,
            what="an answer for each client",
        )

    with steady_load(stack, "evictions") as load:
        wait_for_answers()
        with Capacity(stack, "primary") as capacity:
            wait_for(are_replaced, within_s=120, what="the eviction of all pods")
            settle(stack, *SERVICES)
        wait_for_answers()
        every_row_is_there_once(stack, load)
    drop_table(stack)
    assert min(capacity.serving) == 1
