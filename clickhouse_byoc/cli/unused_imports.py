"""httpx imports its command line and HTTP/2 whenever their packages are installed. No command uses
them, and they take a third of the time to the first request."""

from __future__ import annotations

import sys
from typing import Any

UNUSED_MODULES = ("httpx._main", "h2")


def block_unused_imports() -> None:
    modules: dict[str, Any] = sys.modules
    for name in UNUSED_MODULES:
        modules.setdefault(name, None)  # None makes an import fail
