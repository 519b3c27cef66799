"""Network namespaces: making one, and opening sockets or starting programs in another."""

from __future__ import annotations

import os
import socket
import subprocess
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

T = TypeVar("T")
OWN = Path("/proc/thread-self/ns/net")


@dataclass(frozen=True, kw_only=True)
class Network:
    descriptor: int

    @classmethod
    def current(cls) -> Network:
        return cls(descriptor=os.open(OWN, os.O_RDONLY | os.O_CLOEXEC))

    @classmethod
    def enter_new(cls) -> Network:
        os.unshare(os.CLONE_NEWNET)
        return cls.current()

    def new_socket(self) -> socket.socket:
        """A socket belongs for ever to the namespace in which it was made."""
        made = self._run_there(socket.socket)
        made.setblocking(False)
        return made

    def start(self, argv: Sequence[str]) -> subprocess.Popen[bytes]:
        return self._run_there(lambda: subprocess.Popen(argv))

    def _run_there(self, work: Callable[[], T]) -> T:
        """Enters the namespace in a separate thread, so that this process can still be found in its
        own."""

        def visit() -> T:
            os.setns(self.descriptor, os.CLONE_NEWNET)
            return work()

        with ThreadPoolExecutor(max_workers=1) as visitor:
            return visitor.submit(visit).result()
