"""Ends containers whose processes use more memory than their limit."""

from __future__ import annotations

import asyncio
import logging
import time
from collections.abc import Callable, Iterable

from clickhouse_byoc.common.quantity import whole_bytes
from clickhouse_byoc.local.kubelet.pods.slot import Slot
from clickhouse_byoc.local.kubelet.runtime.usage import scan, tree, unreclaimable_bytes

log = logging.getLogger(__name__)


SCAN_S = 5.0
"""New processes of a container are found this late: reading all processes of the machine costs more
than the memory of those that are known."""


async def enforce_memory_limits(slots: Callable[[], Iterable[Slot]], poll_s: float) -> None:
    trees = ProcessTrees()
    while True:
        limited = [
            slot for slot in slots() if slot.is_running and slot.container.limits.get("memory")
        ]
        if limited:
            roots = {
                slot.process.inner.pid: (slot, whole_bytes(slot.container.limits["memory"]))
                for slot in limited
                if slot.process
            }
            limits = {pid: limit for pid, (_, limit) in roots.items()}
            for pid in await asyncio.to_thread(find_exceeding, limits, trees):
                end(roots[pid][0], pid)
        await asyncio.sleep(poll_s)


class ProcessTrees:
    """The processes of each container, by its first one."""

    def __init__(self) -> None:
        self._found: dict[int, list[int]] = {}
        self._at_s = 0.0

    def trees_of(self, roots: Iterable[int]) -> dict[int, list[int]]:
        wanted = set(roots)
        if wanted != self._found.keys() or time.monotonic() - self._at_s > SCAN_S:
            processes = scan()
            self._found = {root: tree(root, processes) for root in wanted}
            self._at_s = time.monotonic()
        return self._found


def find_exceeding(limits: dict[int, int], trees: ProcessTrees) -> list[int]:
    found = trees.trees_of(limits)
    return [
        root for root, limit in limits.items() if unreclaimable_bytes(found[root], limit) > limit
    ]


def end(slot: Slot, pid: int) -> None:
    if slot.process is None or slot.process.inner.pid != pid:
        return
    log.warning("container %s is over its memory limit", slot.container.name)
    slot.is_out_of_memory = True
    slot.oom_kills += 1
    slot.process.kill()
