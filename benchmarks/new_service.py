"""From `POST services` to the first answer of the new service, against `byoc service create`."""

from __future__ import annotations

import argparse
import asyncio
import base64
import itertools
import sys
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from lightkube import ApiError, Client, KubeConfig
from lightkube.resources.core_v1 import Secret, Service

from benchmarks.measure import Timing, command, report_ratio
from benchmarks.stack_env import ROOT, local_env, local_instance
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.controller.kubernetes.client import RESOURCES, SERVICE, WAREHOUSE
from tests.stack.api_client import api_client
from tests.stack.clients import Caller
from tests.waiting import wait_for

DATA = "main"
MEMORY_GIB = 8
GOAL = 1.1
TIMEOUT_S = 300.0
POLL_INTERVAL_S = 0.05


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=5)
    runs = parser.parse_args().runs
    env = local_env()
    kube = Client(config=KubeConfig.from_file(Path(env["KUBECONFIG"])))
    byoc = [str(ROOT / ".venv/bin/byoc"), "service", "create"]
    size = ["--warehouse", DATA, "--replicas", "1", "--memory", str(MEMORY_GIB), "--no-wait"]

    def by_command(name: str) -> None:
        command([*byoc, name, *size, "--stack", "local"], folder=ROOT, env=env)()

    subjects = {"POST services": ControlPlane(kube).create, "byoc service create": by_command}
    report_ratio(*waits(kube, subjects, runs), goal=GOAL)


def waits(kube: Client, subjects: Mapping[str, Callable[[str], None]], runs: int) -> list[Timing]:
    """Times the subjects alternately. Only one of the new services exists at a time."""
    times_s: dict[str, list[float]] = {each: [] for each in subjects}
    numbers = itertools.count(1)
    for _ in range(runs):
        for subject, create in subjects.items():
            name = f"timed-{next(numbers)}"
            started_s = time.monotonic()
            create(name)
            first_answer(kube, name)
            times_s[subject].append(time.monotonic() - started_s)
            delete(kube, name)
    return [Timing(name=name, runs_s=tuple(values)) for name, values in times_s.items()]


def delete(kube: Client, name: str) -> None:
    kube.delete(RESOURCES[SERVICE], name, namespace=NAMESPACE)
    wait_for(
        lambda: name not in {each["metadata"]["name"] for each in list_services(kube)},
        within_s=TIMEOUT_S,
        what=f"the end of {name}",
    )


def list_services(kube: Client) -> list[Any]:
    return list(kube.list(RESOURCES[SERVICE], namespace=NAMESPACE))


class ControlPlane:
    """An API client that uses the key written by `make up`."""

    def __init__(self, kube: Client) -> None:
        self._client = api_client(local_instance(), timeout_s=60)
        organizations = self._client.get("/organizations").raise_for_status().json()["result"]
        self._home = f"/organizations/{organizations[0]['id']}"
        details = self._client.get(self._home).raise_for_status().json()["result"]
        [self._infrastructure] = details["byocConfig"]
        warehouse = kube.get(RESOURCES[WAREHOUSE], DATA, namespace=NAMESPACE)
        self._data = warehouse["metadata"]["uid"]

    def create(self, name: str) -> None:
        body = {
            "name": name,
            "provider": self._infrastructure["cloudProvider"],
            "region": self._infrastructure["regionId"],
            "byocId": self._infrastructure["id"],
            "dataWarehouseId": self._data,
            "ipAccessList": [{"source": "0.0.0.0/0"}],
            "minReplicaMemoryGb": MEMORY_GIB,
            "maxReplicaMemoryGb": MEMORY_GIB,
            "numReplicas": 1,
            "idleScaling": False,
        }
        answer = self._client.post(f"{self._home}/services", json=body)
        if answer.is_error:
            sys.exit(f"{answer.status_code} {answer.text}")


def first_answer(kube: Client, name: str) -> None:
    secret = kube.get(Secret, f"{DATA}-credentials", namespace=NAMESPACE)
    assert secret.data
    password = base64.b64decode(secret.data["default_password"]).decode()
    until_s = time.monotonic() + TIMEOUT_S
    while time.monotonic() < until_s:
        try:
            service = kube.get(Service, f"{DATA}-{name}", namespace=NAMESPACE)
            assert service.spec and service.spec.clusterIP
            caller = Caller(address=service.spec.clusterIP, password=password)
            if asyncio.run(caller.http("SELECT 1")).strip() == "1":
                return
        except ApiError, OSError, asyncio.IncompleteReadError:
            pass
        time.sleep(POLL_INTERVAL_S)
    sys.exit(f"{name} does not answer")


if __name__ == "__main__":
    main()
