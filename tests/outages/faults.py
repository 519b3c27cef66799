"""What can happen to the primary of a running stack. A fault lasts as long as its context."""

from __future__ import annotations

import uuid
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress

from lightkube import ApiError
from lightkube.resources.apps_v1 import StatefulSet
from lightkube.resources.core_v1 import ConfigMap, Pod, Secret, Service
from lightkube.types import PatchType

from clickhouse_byoc.contract.names import INGRESS_NAMESPACE, SERVICE_LABEL, SERVING_LABEL, WAKE
from clickhouse_byoc.warehouses.server.faults import RELOAD_COLLECTIONS
from tests.differential.script import Address
from tests.differential.warehouse import Warehouse
from tests.outages.full_volume import fill_volume
from tests.stack.breaking import KEEPER, kill_servers, lose_volume, outages, processes_of, uid_of
from tests.stack.checkout import Checkout
from tests.stack.operating import edit_service, service, stand
from tests.stack.sql import NAMESPACE, WAREHOUSE
from tests.stack_complete.faults import suspended
from tests.waiting import wait_for

PRIMARY = "primary"
PATIENCE_S = 600
OF_PRIMARY = {SERVICE_LABEL: PRIMARY}
Fault = Callable[[Checkout], AbstractContextManager[None]]


def at_once(action: Callable[[Checkout], object]) -> Fault:
    @contextmanager
    def fault(stack: Checkout) -> Iterator[None]:
        action(stack)
        yield

    return fault


def delete_all(stack: Checkout, kind: type, labels: dict, namespace: str = NAMESPACE) -> None:
    for each in list(stack.kube().list(kind, namespace=namespace, labels=labels)):
        with suppress(ApiError):
            stack.kube().delete(kind, each.metadata.name, namespace=namespace)


def deleted(kind: type, labels: dict, namespace: str = NAMESPACE) -> Fault:
    return at_once(lambda stack: delete_all(stack, kind, labels, namespace))


def serving_pod(stack: Checkout) -> Pod:
    labels = OF_PRIMARY | {SERVING_LABEL: "true"}

    def find() -> list[Pod]:
        pods = stack.kube().list(Pod, namespace=NAMESPACE, labels=labels)
        return [pod for pod in pods if not pod.metadata.deletionTimestamp]

    return wait_for(find, within_s=300, what="a serving replica")[0]


def kill_pod(stack: Checkout, pod: Pod) -> None:
    stack.kube().delete(Pod, pod.metadata.name, namespace=NAMESPACE, grace_period=1)
    kill_servers(uid_of(pod))


def lose_zone(stack: Checkout, pod: Pod | None = None) -> None:
    """For good: only the command in the status ends it."""
    pod = pod or serving_pod(stack)
    nowhere = {"spec": {"template": {"spec": {"nodeSelector": {"lost": "zone"}}}}}
    name, kube = pod.metadata.name.removesuffix("-0"), stack.kube()
    made = kube.patch(StatefulSet, name, nowhere, namespace=NAMESPACE, patch_type=PatchType.MERGE)
    wait_for(
        lambda: (
            kube.get(StatefulSet, name, namespace=NAMESPACE).status.observedGeneration
            >= made.metadata.generation
        ),
        within_s=60,
        what="the new template",
    )
    kill_pod(stack, pod)


def warehouse_in(stack: Checkout) -> Warehouse:
    return Warehouse(stack=stack, controller=None, patience_s=PATIENCE_S)


@contextmanager
def unloadable_table(stack: Checkout) -> Iterator[None]:
    """A wrong key in a named collection. The service has to answer before anyone can remove it."""

    def run(statement: str) -> None:
        def succeeds() -> bool:
            return not warehouse_in(stack).connect(Address.INSIDE).ask(statement).failed

        wait_for(succeeds, within_s=PATIENCE_S, what=statement)

    name = f"feed_{uuid.uuid4().hex[:8]}"
    run(f"CREATE NAMED COLLECTION {name} AS url = 'http://127.0.0.1:1/', format = 'CSV'")
    run(f"CREATE TABLE {name} (id UInt8) ENGINE = URL({name})")
    run(f"ALTER NAMED COLLECTION {name} SET fromat = 'TSV'")
    delete_all(stack, Pod, OF_PRIMARY)
    yield
    wait_for(
        lambda: f"table default.{name} is left out" in str(service(stack, PRIMARY)["status"]),
        within_s=PATIENCE_S,
        what="the table in the status",
    )
    run(f"ALTER NAMED COLLECTION {name} DELETE fromat")
    for statement in RELOAD_COLLECTIONS.split("; "):
        run(statement)


def destroy_volume(stack: Checkout) -> None:
    pod = serving_pod(stack)
    lose_volume(stack, f"data-{pod.metadata.name}")
    kill_pod(stack, pod)


def keeper_frozen(stack: Checkout) -> AbstractContextManager[None]:
    pods = stack.kube().list(Pod, namespace=NAMESPACE, labels=KEEPER)
    return suspended([process for pod in pods for process in processes_of(uid_of(pod))])


def bucket_answers(status: int, code: str, *, at_start: bool = False) -> Fault:
    @contextmanager
    def fault(stack: Checkout) -> Iterator[None]:
        outages(stack, {"s3": {"status": status, "code": code}})
        try:
            if at_start:
                for pod in list(stack.kube().list(Pod, namespace=NAMESPACE, labels=OF_PRIMARY)):
                    kill_pod(stack, pod)
            yield
        finally:
            outages(stack, {})

    return fault


@contextmanager
def failed_upgrade(stack: Checkout) -> Iterator[None]:
    edit_service(stack, PRIMARY, image="clickhouse/no-such-server:1")
    try:
        yield
    finally:
        edit_service(stack, PRIMARY, image=None)


@contextmanager
def controller_down(stack: Checkout) -> Iterator[None]:
    stand(stack.kube(), replicas=0)
    try:
        yield
    finally:
        stand(stack.kube(), replicas=1)


def delete_credentials(stack: Checkout) -> None:
    stack.kube().delete(Secret, f"{WAREHOUSE}-credentials", namespace=NAMESPACE)


FAULTS: dict[str, Fault] = {
    "statefulsets-deleted": deleted(StatefulSet, OF_PRIMARY),
    "configmaps-deleted": deleted(ConfigMap, OF_PRIMARY),
    "services-deleted": deleted(Service, OF_PRIMARY),
    "pods-deleted": deleted(Pod, OF_PRIMARY),
    "keeper-deleted": deleted(StatefulSet, KEEPER),
    "credentials-deleted": at_once(delete_credentials),
    "server-killed": at_once(lambda stack: kill_servers(uid_of(serving_pod(stack)))),
    "server-frozen": lambda stack: suspended(processes_of(uid_of(serving_pod(stack)))),
    "zone-lost": at_once(lose_zone),
    "volume-full": at_once(lambda stack: fill_volume(stack, serving_pod(stack))),
    "unloadable-table": unloadable_table,
    "volume-lost": at_once(destroy_volume),
    "no-quorum": keeper_frozen,
    "bucket-503": bucket_answers(503, "SlowDown"),
    "bucket-403": bucket_answers(403, "AccessDenied"),
    "bucket-403-at-start": bucket_answers(403, "AccessDenied", at_start=True),
    "failed-upgrade": failed_upgrade,
    "controller-down": controller_down,
    "ingress-deleted": deleted(Pod, {}, INGRESS_NAMESPACE),
}
DESTROY_A_COPY = {"zone-lost", "volume-lost"}
"""Two of these together may destroy both copies of the data."""
NEED_A_HEALTHY_SERVICE = {"volume-full", "unloadable-table"}
"""To begin. So they come first."""


def stop_and_start(stack: Checkout) -> None:
    stack.byoc("service", "stop", "reports").ok()
    stack.byoc("service", "start", "reports", "--no-wait").ok()


def sleep_and_wake(stack: Checkout) -> None:
    warehouse = warehouse_in(stack)
    warehouse.sleep()
    warehouse.request(WAKE)


CHANGES: dict[str, Callable[[Checkout], object]] = {
    "during-resize": lambda stack: edit_service(stack, PRIMARY, restartToken=uuid.uuid4().hex),
    "during-backup": lambda stack: stack.byoc("backup", "create", WAREHOUSE, "--no-wait").ok(),
    "during-start": stop_and_start,
    "during-wake": sleep_and_wake,
}
"""The warehouse of the local stack seeds its new replicas, so a resize includes a seed."""
