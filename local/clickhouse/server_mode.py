"""The engine as a server: it confines file() and format schemas to their folders, keeps its cloud
identity from queries, and recognizes itself in a cluster."""

from __future__ import annotations

import ctypes
from pathlib import Path

from clickhouse_byoc.local.clickhouse.library import Library, jump, number_at
from clickhouse_byoc.local.clickhouse.server_config import ServerConfig
from clickhouse_byoc.local.clickhouse.server_setup import shared_context

APPLICATION_TYPE_FIELD, SERVER = 0x12B0, b"\x00"
STARTED_FIELD = 0x1360
USER_FILES_FIELD, SCHEMAS_FIELD, GOOGLE_PROTOS_FIELD = 0x1F0, 0xEE0, 0xEF8
SET_USER_FILES, SET_USER_FILES_CODE = 0x14701CC0, "41574156534989f64989ff488b1f4883c310"
ASSIGN_TO_EMPTY_STRING = 0x206256A0


def use_folders(library: Library, config: ServerConfig, data: Path) -> None:
    """clickhouse-local ignores these settings. They take effect before tables are loaded."""
    paths = {GOOGLE_PROTOS_FIELD: config.text("google_protos_path")}
    for field, folder in (
        (USER_FILES_FIELD, data / config.text("user_files_path", "user_files")),
        (SCHEMAS_FIELD, data / config.text("format_schema_path", "format_schemas")),
    ):
        folder.mkdir(parents=True, exist_ok=True)
        paths[field] = f"{folder}/"

    def set_paths(context: int) -> None:
        for field, path in paths.items():
            text = ctypes.create_string_buffer(path.encode())
            target = number_at(context) + field
            library.call(ASSIGN_TO_EMPTY_STRING, target, ctypes.addressof(text), len(text.value))

    callback = library.callback(ctypes.CFUNCTYPE(None, ctypes.c_uint64), set_paths)
    library.replace(SET_USER_FILES, SET_USER_FILES_CODE, jump(callback))


def enter(library: Library) -> None:
    """Call this once the tables are loaded, before any client or replicated DDL arrives."""
    ctypes.memmove(shared_context(library) + APPLICATION_TYPE_FIELD, SERVER, 1)


def mark_as_started(library: Library) -> None:
    """Until this is called, a server's queue tables feed no views."""
    ctypes.c_bool.from_address(shared_context(library) + STARTED_FIELD).value = True
