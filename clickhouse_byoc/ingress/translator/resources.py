"""Shares the translator's memory and its event loop between clients."""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, field

from clickhouse_byoc.sql.forms import Result, failure

MAX_BYTES = 110 << 20
"""The container has 192 MiB, of which the program and one running parser need about 70."""
CLIENT_SHARE = 2 / 3
"""One client address may take this share of what the others leave."""
REQUEST_BYTES, BYTES_PER_BYTE, BYTES_PER_TOKEN = 64 << 10, 8, 700
"""Estimates that include the copies which a translation makes."""
MAX_INLINE_BYTES = 8 << 10
TOO_MANY_QUERIES = "202"
PARSER = ThreadPoolExecutor(max_workers=1)
"""Its thread starts with the first long statement."""


@dataclass
class Memory:
    used: Counter[str] = field(default_factory=Counter)
    """Bytes by client address."""

    @contextmanager
    def open_share(self, client: str) -> Iterator[Share]:
        share = Share(self, client)
        try:
            yield share
        finally:
            self.used[client] -= share.size
            if not self.used[client]:
                del self.used[client]


@dataclass
class Share:
    """What one statement holds."""

    memory: Memory
    client: str
    size: int = 0

    def reserve(self, text_bytes: int, tokens: int = 0) -> None:
        """Grows to what such a statement needs. Raises StepError if that is not free."""
        more = REQUEST_BYTES + BYTES_PER_BYTE * text_bytes + BYTES_PER_TOKEN * tokens - self.size
        if more <= 0:
            return
        used = self.memory.used
        own = used[self.client]
        if own + more > (MAX_BYTES - (used.total() - own)) * CLIENT_SHARE:
            problem = "The ingress has too little memory left for a statement of this size."
            raise failure(TOO_MANY_QUERIES, f"{problem} Send fewer at once, or smaller ones.")
        used[self.client] += more
        self.size += more


async def compute(text: bytes | str, work: Callable[[], Result]) -> Result:
    """Work on a long text leaves the event loop to the other clients."""
    if len(text) <= MAX_INLINE_BYTES:
        return work()
    return await asyncio.get_running_loop().run_in_executor(PARSER, work)
