"""Finds the holder of a stack's lock in a file backend and releases stale locks."""

from __future__ import annotations

import json
import socket
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from clickhouse_byoc.errors import LockedError
from clickhouse_byoc.operations.deployments.file_backend import folder
from clickhouse_byoc.operations.deployments.listener import Listener

if TYPE_CHECKING:
    from pulumi.automation import ConcurrentUpdateError

    from clickhouse_byoc.operations.deployments.deployment import Deployment


@dataclass(frozen=True, kw_only=True)
class Holder:
    pid: int
    host: str
    since: str

    @property
    def is_gone(self) -> bool:
        """Returns True only if the process was on this machine and no longer runs an engine."""
        return self.host == socket.gethostname() and not runs_pulumi(self.pid)

    def __str__(self) -> str:
        return f"process {self.pid} on {self.host} since {self.since}"


def release_stale(deployment: Deployment, error: ConcurrentUpdateError, listener: Listener) -> None:
    """Releases the lock of a killed engine. Raises LockedError if its holder may still run."""
    from clickhouse_byoc.operations.deployments.deployment import error_summary

    found = holders(deployment.environment, deployment.name)
    release(deployment, found, listener, error_summary(error))


def release(
    deployment: Deployment,
    found: Sequence[Holder],
    listener: Listener,
    unknown: str = "somebody",
) -> None:
    from clickhouse_byoc.operations.deployments.deployment import translate_errors

    if not found or not all(holder.is_gone for holder in found):
        who = "; ".join(map(str, found)) or unknown
        raise LockedError(
            f"Stack {deployment.name} is locked by another operation: {who}.",
            "Wait until it ends, or interrupt it. If it no longer runs, use"
            f" `pulumi cancel --stack {deployment.name}`.",
        )
    listener.tell(f"Releasing the lock of {deployment.name}: its engine was killed ({found[0]}).")
    with translate_errors(deployment.name):
        deployment.stack.cancel()


def holders(env: Mapping[str, str], stack: str) -> list[Holder]:
    """Returns an empty list unless the backend is a file backend."""
    home = folder(env)
    if home is None:
        return []
    return [
        holder for file in (home / "locks").glob(f"**/{stack}/*.json") if (holder := read(file))
    ]


def read(file: Path) -> Holder | None:
    try:
        lock = json.loads(file.read_text())
        return Holder(pid=lock["pid"], host=lock["hostname"], since=lock.get("timestamp", "?"))
    except OSError, ValueError, KeyError:
        return None  # just released, or written by something else: the holder may still run


def runs_pulumi(pid: int) -> bool:
    try:
        return b"pulumi" in Path(f"/proc/{pid}/cmdline").read_bytes()
    except FileNotFoundError:
        return not Path("/proc/self").exists()  # cannot tell without /proc
    except OSError:
        return True
