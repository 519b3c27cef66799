"""`python -m clickhouse_byoc.controller.start_repair`: prepares the volume of a server that a table
keeps from starting."""

import argparse
import sys
from collections.abc import Sequence
from pathlib import Path

from clickhouse_byoc.scaling.replicas import StartRepair
from clickhouse_byoc.warehouses.server.unloadable_tables import is_stored_outside


def main(argv: Sequence[str]) -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("repair", type=StartRepair)
    parser.add_argument("volume", type=Path)
    parser.add_argument("file", help="the table's definition on the volume")
    asked = parser.parse_args(argv)
    if asked.repair is StartRepair.DETACH_BROKEN_PARTS:
        allow_broken_parts(asked.volume)
    else:
        forget_definition(asked.volume, asked.file)


def allow_broken_parts(volume: Path) -> None:
    """Allows broken parts for one start. The server then removes the flag."""
    (volume / "flags").mkdir(exist_ok=True)
    (volume / "flags" / "force_restore_data").touch()


def forget_definition(volume: Path, file: str) -> None:
    """Moves a table's definition aside. The server notices that its database differs from Keeper's,
    and tries to create the table again every few seconds."""
    definition = volume / file
    if definition.exists() and is_stored_outside(definition.read_text(errors="replace")):
        definition.replace(volume / f"unloadable-{definition.parent.name}-{definition.name[:200]}")


if __name__ == "__main__":
    main(sys.argv[1:])
