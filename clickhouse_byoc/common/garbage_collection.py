"""Python's default collector takes a quarter of the time of a program that imports large SDKs."""

import atexit
import gc

GC_THRESHOLD = 50_000
"""Net allocations between two collections; Python's default is 700."""


def collect_rarely() -> None:
    """Call it before the imports. It also skips the last collection, when the process ends."""
    gc.set_threshold(GC_THRESHOLD)
    atexit.register(gc.freeze)
