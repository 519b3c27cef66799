"""Workloads and resources in Keeper. Only the server program loads them and follows changes."""

from __future__ import annotations

import ctypes

from clickhouse_byoc.local.clickhouse.library import Library

KEEPER_STORAGE_TABLE = 0x20CA2FE8
LIST_SLOT, LIST = 9, 0x147C2300
LOAD, LOAD_CODE = 0x147D0840, "41574156534883ec504989f64889fb"
FIND_STORAGE = "SELECT name FROM system.workloads FORMAT Null"
"""The engine makes their storage at its first use."""


class Workloads:
    def __init__(self, library: Library) -> None:
        self.library = library
        self.storage = 0
        library.expect(LOAD, LOAD_CODE)
        prototype = ctypes.CFUNCTYPE(None, ctypes.c_uint64, ctypes.c_uint64)
        callback = library.callback(prototype, self.capture_storage)
        library.precede_slot(KEEPER_STORAGE_TABLE + 8 * LIST_SLOT, LIST, callback)

    def capture_storage(self, result: int, storage: int) -> None:
        self.storage = storage

    def load(self, engine_config: int) -> None:
        """Call this after FIND_STORAGE. It does nothing unless workloads are stored in Keeper."""
        if self.storage:
            self.library.call(LOAD, self.storage, engine_config)
