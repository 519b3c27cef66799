"""Leader election: of several controllers, only the holder of the Lease acts.

After an eviction or a lost node, there can be two controllers for a while, because Kubernetes
starts the replacement while the old pod may still be running.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from typing import Any

import structlog
from lightkube import Client

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.names import SYSTEM_NAMESPACE
from clickhouse_byoc.controller.kubernetes.client import (
    KubeConflictError,
    KubeNotFoundError,
    resource,
    translate_errors,
)

NAME = "controller"
LEASE = resource("coordination.k8s.io", "v1", "Lease", "leases")

LEASE_DURATION = timedelta(seconds=30)
"""A holder that stops renewing loses the lease after this time, by the clock of the waiting
controller."""

RENEW_DEADLINE = timedelta(seconds=20)
"""Time after a renewal in which new passes may start. The remaining time lets them finish before
another controller acts."""

RENEW_INTERVAL = timedelta(seconds=5)
RETRY_INTERVAL = timedelta(seconds=1)

log = structlog.get_logger("lease")


class Lease:
    """Lets only one controller act. `holder` is the pod, so a restarted container keeps its
    lease."""

    def __init__(
        self, client: Client, holder: str, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self.client = client
        self.holder = holder
        self.clock = clock
        self.renewed_s: float | None = None
        self.seen: tuple[str, float] | None = None
        """The last version written by others, and when it was first seen here."""

    @property
    def is_held(self) -> bool:
        if self.renewed_s is None:
            return False
        return self.clock() - self.renewed_s < RENEW_DEADLINE.total_seconds()

    def attempt(self) -> bool:
        """Acquire or renew the lease; False while another controller holds it."""
        started_s = self.clock()
        try:
            with translate_errors("acquire the controller's lease"):
                taken = self._try_write()
        except KubeConflictError:
            taken = False
        self.renewed_s = started_s if taken else None
        return taken

    def _try_write(self) -> bool:
        try:
            with translate_errors("read the controller's lease"):
                found = dict(self.client.get(LEASE, NAME, namespace=SYSTEM_NAMESPACE))
        except KubeNotFoundError:
            self.client.create(self._document({}, {"namespace": SYSTEM_NAMESPACE, "name": NAME}))
            return True
        spec = found.get("spec") or {}
        if not self._is_free(spec.get("holderIdentity") or "", found["metadata"]):
            return False
        self.client.replace(self._document(spec, found["metadata"]))
        return True

    def _is_free(self, holder: str, metadata: dict[str, Any]) -> bool:
        if holder in ("", self.holder):
            return True
        version, now_s = str(metadata["resourceVersion"]), self.clock()
        if self.seen is None or self.seen[0] != version:
            self.seen = (version, now_s)
        return now_s - self.seen[1] >= LEASE_DURATION.total_seconds()

    def _document(self, before: dict[str, Any], metadata: dict[str, Any]) -> Any:
        now = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        ours = before.get("holderIdentity") == self.holder
        changes = int(before.get("leaseTransitions") or 0)
        spec = {
            "holderIdentity": self.holder,
            "leaseDurationSeconds": int(LEASE_DURATION.total_seconds()),
            "acquireTime": before.get("acquireTime") if ours else now,
            "renewTime": now,
            "leaseTransitions": changes if ours or not before else changes + 1,
        }
        return LEASE.from_dict({"metadata": metadata, "spec": spec})

    def release(self) -> None:
        """Lets a successor start at once."""
        if self.renewed_s is None:
            return
        self.renewed_s = None
        change = {"spec": {"holderIdentity": ""}}
        with translate_errors("release the controller's lease"):
            self.client.patch(LEASE, NAME, change, namespace=SYSTEM_NAMESPACE)


async def renew_forever(lease: Lease, taken: asyncio.Event) -> None:
    """Runs until cancelled; `taken` is set when the lease is acquired for the first time."""
    while True:
        try:
            held = await asyncio.to_thread(lease.attempt)
        except ClusterError as error:
            log.warning("cannot renew lease", error=str(error))
            held = False
        if held and not taken.is_set():
            log.info("lease acquired", holder=lease.holder)
            taken.set()
        await asyncio.sleep((RENEW_INTERVAL if held else RETRY_INTERVAL).total_seconds())
