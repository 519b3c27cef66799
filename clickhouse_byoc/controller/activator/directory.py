"""All services that clients can request, as last reported by the API server."""

import asyncio
from collections.abc import Callable, Iterable
from datetime import timedelta

from clickhouse_byoc.controller.activator.target import Target
from clickhouse_byoc.controller.cluster import Key


class Directory:
    def __init__(self) -> None:
        self.targets: dict[Key, Target] = {}
        self.synced = False
        self.ingress: frozenset[str] | None = None
        """Addresses of our ingress, which enforces the allow-list itself; None if not known yet."""
        self.ports_changed: Callable[[set[int]], None] = lambda ports: None
        self._changed: dict[Key, asyncio.Event] = {}

    def put(self, target: Target) -> None:
        before = self.targets.get(target.key)
        self.targets[target.key] = target
        if before != target:
            self._notify(target.key)
        if before is None or before.port != target.port:
            self.ports_changed(self.ports())

    def drop(self, key: Key) -> None:
        if self.targets.pop(key, None) is not None:
            self._notify(key)
            self.ports_changed(self.ports())

    def mark_synced(self) -> None:
        """The shared ports are opened even if there is no service."""
        self.synced = True
        self.ports_changed(self.ports())

    def find(self, key: Key) -> Target | None:
        return self.targets.get(key)

    def by_port(self, port: int) -> Target | None:
        """Returns the service with this port. If two claim it, returns None, so that the wrong one
        is not woken."""
        return single_target(target for target in self.targets.values() if target.port == port)

    def by_host(self, host: str) -> Target | None:
        return single_target(target for target in self.targets.values() if host in target.hosts)

    def ports(self) -> set[int]:
        return {target.port for target in self.targets.values() if target.port is not None}

    async def wait_for_change(self, key: Key, within: timedelta) -> None:
        """Returns when the service changes, or after a timeout."""
        event = self._changed.setdefault(key, asyncio.Event())
        try:
            async with asyncio.timeout(within.total_seconds()):
                await event.wait()
        except TimeoutError:
            return

    def _notify(self, key: Key) -> None:
        event = self._changed.pop(key, None)
        if event is not None:
            event.set()


def single_target(found: Iterable[Target]) -> Target | None:
    targets = list(found)
    return targets[0] if len(targets) == 1 else None
