"""A warehouse for one test of seeding, with a primary service of the same name."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Any

from lightkube import ApiError

from tests.stack.checkout import Checkout
from tests.stack.operating import SERVICES, WAREHOUSES, service, settle
from tests.stack.sql import NAMESPACE, connect, service_address
from tests.waiting import wait_for

WITHIN_S = 300


@dataclass(frozen=True, kw_only=True)
class Lake:
    stack: Checkout
    name: str

    @property
    def reader(self) -> str:
        return f"{self.name}-reader"

    def run(self, sql: str, on: str = "") -> Any:
        """On a replica of this service, or of the primary."""
        address = service_address(self.stack, on or self.name, self.name)
        client = connect(self.stack, address, warehouse=self.name, lets_go=True)
        return client.command(sql)

    def add_service(self, name: str, *options: str, within_s: float) -> None:
        size = ["--memory", "8", "--no-wait"]
        self.stack.byoc("service", "create", name, "--warehouse", self.name, *size, *options).ok()
        settle(self.stack, name, within_s=within_s)

    def add_reader(self, within_s: float = WITHIN_S) -> None:
        self.add_service(self.reader, "--read-only", "--replicas", "1", within_s=within_s)

    def require_seeded(self, name: str) -> None:
        """If the warehouse seeds, no replica of the service has fallen back to a copy."""
        if self.stack.kube().get(WAREHOUSES, self.name, namespace=NAMESPACE)["spec"].get("seeding"):
            assert seeded_condition(self.stack, name)["status"] == "True"


def seeded_condition(stack: Checkout, name: str) -> dict[str, Any]:
    conditions = service(stack, name)["status"]["conditions"]
    [found] = [each for each in conditions if each["type"] == "Seeded"]
    return found


@contextmanager
def scratch_lake(stack: Checkout, name: str, *options: str) -> Iterator[Lake]:
    lake, kube = Lake(stack=stack, name=name), stack.kube()
    stack.byoc("warehouse", "create", name, "--keeper", "1", "--delete-data", *options).ok()
    try:
        lake.add_service(name, "--replicas", "2", within_s=WITHIN_S)
        yield lake
    finally:
        for kind, each in ((SERVICES, lake.reader), (SERVICES, name), (WAREHOUSES, name)):
            with suppress(ApiError):
                kube.delete(kind, each, namespace=NAMESPACE)
        wait_for(
            lambda: (
                name not in [w.metadata.name for w in kube.list(WAREHOUSES, namespace=NAMESPACE)]
            ),
            within_s=WITHIN_S,
            what=f"the end of {name}",
        )
