"""The replicas of each warehouse, in a file that the updater writes and the translator reads."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path


@dataclass(frozen=True, kw_only=True, order=True)
class Replica:
    name: str
    """The server's display name."""
    address: str
    client_service: str
    warehouse: str
    serving: bool
    """The replica is admitted and ready, so it gets clients."""
    read_only: bool = False


def write_directory(file: Path, replicas: Iterable[Replica]) -> None:
    draft = file.with_suffix(".new")
    draft.write_text(json.dumps([asdict(each) for each in replicas], separators=(",", ":")))
    draft.replace(file)


class Directory:
    """Reads the file again whenever it has changed."""

    def __init__(self, file: Path) -> None:
        self.file = file
        self.version = (0, 0)
        self.by_name: Mapping[str, Replica] = {}

    def find(self, name: str) -> Replica | None:
        self.refresh()
        return self.by_name.get(name)

    def warehouse_of(self, replica: Replica) -> Sequence[Replica]:
        self.refresh()
        return [each for each in self.by_name.values() if each.warehouse == replica.warehouse]

    def refresh(self) -> None:
        try:
            found = self.file.stat()
        except FileNotFoundError:
            return
        if (found.st_ino, found.st_mtime_ns) != self.version:
            self.version = (found.st_ino, found.st_mtime_ns)
            rows = json.loads(self.file.read_text())
            self.by_name = {row["name"]: Replica(**row) for row in rows}
