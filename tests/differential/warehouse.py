"""The warehouse of a running stack: its addresses, and the events that happen to it."""

from __future__ import annotations

import itertools
import ssl
import time
import uuid
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lightkube import ApiError
from lightkube.types import PatchType

from clickhouse_byoc.contract.names import SLEEP, WAKE
from clickhouse_byoc.contract.storage import StorageReport
from tests.differential.connection import Connection
from tests.differential.script import Address
from tests.stack.checkout import Checkout
from tests.stack.clients import resolved
from tests.stack.operating import (
    BACKUPS,
    SERVICES,
    WAREHOUSES,
    MortalController,
    edit_service,
    edit_warehouse,
    is_settled,
    own_controller,
    service,
    spreading,
)
from tests.stack.sql import NAMESPACE, WAREHOUSE, password, service_address
from tests.stack.sweeps import sweep_now

PRIMARY, SECONDARY = "primary", "reports"
WAITS_S = {"look_again": 5, "share_again": 5}
PAUSE_S = 0.5


class StuckError(Exception):
    """An event did not end, so the rest of the script cannot run."""


@dataclass(frozen=True, kw_only=True)
class Warehouse:
    stack: Checkout
    controller: MortalController
    patience_s: float
    """For one event."""

    def __post_init__(self) -> None:
        """lightkube prepares a model at its first use, which is not safe in several threads."""
        self.connect(Address.INSIDE)

    def connect(self, address: Address) -> Connection:
        secret = password(self.stack)
        if address is Address.INSIDE:
            return Connection(address=service_address(self.stack, PRIMARY), password=secret)
        endpoints = self.status(PRIMARY)["endpoints"]
        [name] = [each["host"] for each in endpoints if each["name"] == "ingress-https"]
        return Connection(
            address=resolved(name, self.stack.instance.kubelet_address),
            password=secret,
            name=name,
            trusted=ssl.create_default_context(cafile=self.stack.state_dir / "pki" / "ca.crt"),
            parameters={"session_id": uuid.uuid4().hex} if address is Address.SESSION else {},
            keeps_open=address is Address.INGRESS,
        )

    def replicas(self, *, copy: str = "", serving_only: bool = True) -> dict[str, Connection]:
        """Of the original, or of a restored copy."""
        secret = password(self.stack, copy or WAREHOUSE)
        return {
            f"replica {replica['rid']} of {name}": Connection(
                address=replica["address"], password=secret, keeps_open=False
            )
            for name in ([copy] if copy else [PRIMARY, SECONDARY])
            for replica in self.status(name).get("replicas") or ()
            if replica.get("address") and (replica.get("serving") or not serving_only)
        }

    def status(self, name: str) -> dict[str, Any]:
        return service(self.stack, name).get("status") or {}

    def unsettled(self) -> list[str]:
        """What the services that are neither running as wanted nor asleep say about it."""
        return [
            f"{name} is {status.get('phase')}: {outcome(status.get('op') or {}, 'state')}"
            for name in (PRIMARY, SECONDARY)
            if (status := self.status(name)).get("phase") != "Idle"
            and not is_settled(self.stack, name)
        ]

    def restart(self, name: str) -> None:
        edit_service(self.stack, name, restartToken=uuid.uuid4().hex)

    def resize(self, replicas: int) -> None:
        edit_service(self.stack, PRIMARY, replicas=replicas)

    def sleep(self) -> None:
        """A query cancels the request, so it is repeated."""
        edit_service(self.stack, SECONDARY, idle={"enabled": True, "timeoutMinutes": 10080})

        def sleeps() -> bool:
            status = self.status(SECONDARY)
            if status["phase"] == "Running" and not status.get("idle", {}).get("askedToSleepAt"):
                self.request(SLEEP)
            return bool(status["phase"] == "Idle")

        self.request(SLEEP)
        self.await_state(sleeps)

    def wake(self) -> None:
        self.request(WAKE)
        self.await_state(lambda: self.status(SECONDARY)["phase"] != "Idle")

    def await_state(self, look: Callable[[], object]) -> None:
        if not comes_true(look, within_s=self.patience_s):
            raise StuckError("; ".join(self.unsettled()) or f"{self.status(SECONDARY)}")

    def request(self, annotation: str) -> None:
        change = {"metadata": {"annotations": {annotation: uuid.uuid4().hex}}}
        self.stack.kube().patch(
            SERVICES, SECONDARY, change, namespace=NAMESPACE, patch_type=PatchType.MERGE
        )

    def kill_controller(self, changes: int) -> None:
        self.controller.lives = itertools.chain([changes], itertools.repeat(0))
        self.controller.live_again(WAITS_S)

    def sweep(self) -> StorageReport:
        report = sweep_now(self.stack)
        for name, replica in self.replicas().items():
            if (answer := replica.ask("SYSTEM DROP FILESYSTEM CACHE")).failed:
                raise StuckError(f"{name} keeps its cache: {answer}")
        return report

    def seeded(self) -> list[dict[str, Any]]:
        """This condition of each service."""
        conditions = (self.status(name)["conditions"] for name in (PRIMARY, SECONDARY))
        return [each for listed in conditions for each in listed if each["type"] == "Seeded"]

    def begin_backup(self, name: str) -> None:
        self.stack.byoc("backup", "create", WAREHOUSE, "--name", name, "--no-wait").ok()

    def backup_status(self, name: str) -> dict[str, Any]:
        return self.stack.kube().get(BACKUPS, name, namespace=NAMESPACE).get("status") or {}

    @contextmanager
    def restored(self, name: str) -> Iterator[dict[str, Any]]:
        """The backup of this name, in a warehouse of this name. Yields how the restore ended."""
        kube = self.stack.kube()

        def restore() -> dict[str, Any]:
            status = kube.get(WAREHOUSES, name, namespace=NAMESPACE).get("status") or {}
            return status.get("restore") or {}

        def has_ended() -> bool:
            phase = restore().get("phase")
            return phase == "Failed" or (phase == "Done" and is_settled(self.stack, name))

        self.stack.byoc("backup", "restore", name, "--backup", name, "--no-wait").ok()
        try:
            comes_true(has_ended, within_s=self.patience_s)
            yield restore()
        finally:
            edit_warehouse(self.stack, name, dataRetention="delete")
            for kind in (SERVICES, WAREHOUSES):
                with suppress(ApiError):
                    kube.delete(kind, name, namespace=NAMESPACE)


@contextmanager
def warehouse_of(stack: Checkout, log: Path, patience_s: float) -> Iterator[Warehouse]:
    """With a controller whose waits are short."""
    with spreading(stack, PRIMARY), own_controller(stack, log, waits_s=WAITS_S) as controller:
        yield Warehouse(stack=stack, controller=controller, patience_s=patience_s)


def outcome(status: Mapping[str, object], stage: str = "phase") -> str:
    return ", ".join(str(status.get(key)) for key in (stage, "reason", "message"))


def comes_true(look: Callable[[], object], *, within_s: float) -> bool:
    """Unlike `wait_for` it does not fail, because the script goes on after a difference."""
    deadline_s = time.monotonic() + within_s
    while time.monotonic() < deadline_s:
        if look():
            return True
        time.sleep(PAUSE_S)
    return bool(look())  # the last one may have begun long ago
