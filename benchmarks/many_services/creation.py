"""Compares the controller's creation of many services with a client that only applies objects."""

from __future__ import annotations

import time
from dataclasses import dataclass

from lightkube import Client

from benchmarks.many_services.controller import are_all_running, run_controller
from benchmarks.simulated_cluster import (
    apply_all,
    bare_documents,
    ready_pods,
    service_document,
    simulated_cluster,
    warehouse_document,
)
from benchmarks.watched import WatchCache
from clickhouse_byoc.controller.kubernetes.client import SERVICE, KubeClient
from clickhouse_byoc.warehouses.admission import MAX_SERVICES
from tests.waiting import wait_for

GOAL_RATIO = 0.7
TIMEOUT_PER_SERVICE_S = 6.0


@dataclass(frozen=True, kw_only=True)
class BaselineResult:
    objects: int
    took_s: float


def measure_creation(services: int, replicas: int) -> None:
    with simulated_cluster() as (client, _):
        bare = measure_baseline(client, services, replicas)
    with simulated_cluster() as (client, api):
        make(client, services, replicas)
        seen = WatchCache(client, SERVICE)
        begun_s = time.monotonic()
        with run_controller(api) as controller:
            wait_for(
                lambda: are_all_running(seen, services),
                within_s=60 + services * TIMEOUT_PER_SERVICE_S,
                what="all run",
            )
            took_s, used = time.monotonic() - begun_s, controller.usage()
    print(f"creation of {services} services, {bare.objects} objects and their pods")
    print(f"  bare client: {bare.took_s:.1f} s, {bare.objects / bare.took_s:.1f} objects a second")
    print(f"  controller: {took_s:.1f} s, {bare.objects / took_s:.1f} objects a second")
    print(f"    {used.writes} writes, {used.reads} reads, {used.cpu_s:.1f} s of CPU")
    print(f"  ratio {bare.took_s / took_s:.2f} (goal: at least {GOAL_RATIO})")


def make(client: Client, services: int, replicas: int) -> None:
    kube = KubeClient(client)
    for number in range(services):
        warehouse, primary = f"w{number // MAX_SERVICES}", number % MAX_SERVICES == 0
        if primary:
            kube.create(warehouse_document(warehouse))
        kube.create(service_document(f"s{number}", warehouse, replicas, primary=primary))


def measure_baseline(client: Client, services: int, replicas: int) -> BaselineResult:
    make(client, services, replicas)
    groups = [
        group
        for number in range(services)
        for group in bare_documents(
            client, f"s{number}", replicas=replicas, keeper=number % MAX_SERVICES == 0
        )
    ]
    warehouses = -(-services // MAX_SERVICES)
    pods = services * replicas + warehouses
    seen = WatchCache(client, "Pod")
    begun_s = time.monotonic()
    apply_all(client, groups)
    wait_for(
        lambda: ready_pods(seen, {}) == pods,
        within_s=60 + services * TIMEOUT_PER_SERVICE_S,
        what="all pods are ready",
    )
    took_s = time.monotonic() - begun_s
    return BaselineResult(objects=sum(len(group) for group in groups), took_s=took_s)
