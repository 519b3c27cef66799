"""New credentials of disks in conf.d. Only the server program notices that files have changed.

It then calls each disk as this does. The disks' own code is the same.
"""

from __future__ import annotations

import ctypes
import struct
import threading
from contextlib import suppress

from clickhouse_byoc.local.clickhouse import server_setup
from clickhouse_byoc.local.clickhouse.distributed_ddl import HOLD
from clickhouse_byoc.local.clickhouse.library import Library, number_at, text
from clickhouse_byoc.local.clickhouse.server_config import ServerConfig, parse

OBJECT_DISK_TABLE = 0x20C92170
START_SLOT, START = 79, 0x135FFE80
APPLY, APPLY_CODE = 0x136062C0, "554157415641554154534883ec78"
NAME_FIELD, STRING_BYTES = 0x18, 24
SET_SLOT = 10
"""The slot in the virtual table of a configuration."""
DISKS = "storage_configuration.disks"
INTERVAL_S = 2
"""The real server uses the same interval."""


class DiskReload:
    def __init__(self, library: Library, config: ServerConfig) -> None:
        self.library, self.config = library, config
        self.folder = config.main_file.parent / "conf.d"
        self.disks: dict[str, int] = {}
        if self.folder.is_dir():
            library.expect(APPLY, APPLY_CODE)
            callback = library.callback(ctypes.CFUNCTYPE(None, ctypes.c_uint64), self.capture_disk)
            library.precede_slot(OBJECT_DISK_TABLE + 8 * START_SLOT, START, callback)

    def capture_disk(self, disk: int) -> None:
        """Keeps only disks of the configuration, because they live as long as the process."""
        name = string_at(disk + NAME_FIELD)
        if self.config.has(f"{DISKS}.{name}"):
            self.disks.setdefault(name, disk)

    def follow(self, engine_config: int, stop: threading.Event) -> None:
        """Returns when the server stops."""
        applied: dict[str, str] = {}
        while not stop.wait(INTERVAL_S if self.folder.is_dir() else None):
            with suppress(FileNotFoundError):
                if self.disks and (found := self.credentials()) != applied:
                    self.apply(applied := found, engine_config)

    def credentials(self) -> dict[str, str]:
        roots = (parse(file) for file in sorted(self.folder.glob("*.xml")))
        disks = (disk for root in roots for disk in root.findall(f"{DISKS.replace('.', '/')}/*"))
        return {f"{disk.tag}.{each.tag}": each.text for disk in disks for each in disk if each.text}

    def apply(self, credentials: dict[str, str], engine_config: int) -> None:
        library = self.library
        set_value = number_at(number_at(engine_config) + 8 * SET_SLOT) - library.base
        for name, value in credentials.items():
            key = text(library, f"{DISKS}.{name}")
            library.call(set_value, engine_config, key, text(library, value))
        context, owner = server_setup.global_context(library)
        hold = ctypes.CFUNCTYPE(None, ctypes.c_uint64)(library.add_code(HOLD))
        for name, disk in list(self.disks.items()):
            hold(owner)
            prefix = text(library, f"{DISKS}.{name}")
            library.call(APPLY, disk, engine_config, context, owner, prefix, 0)


def string_at(address: int) -> str:
    """The reverse of `string_object`."""
    raw = ctypes.string_at(address, STRING_BYTES)
    is_long = raw[-1] & 0x80
    return (
        ctypes.string_at(*struct.unpack_from("<QQ", raw)) if is_long else raw[: raw[-1]]
    ).decode()
