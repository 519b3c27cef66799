"""Repairs a file backend after an engine was killed while writing.

The engine keeps an attributes file next to each state file and truncates it before writing. If it
is killed in between, no command can read the state. Without the attributes file, it is readable.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from pathlib import Path

FILE_SCHEME = "file://"


def folder(env: Mapping[str, str]) -> Path | None:
    """Returns the folder of a file backend, or None for other backends."""
    backend = env.get("PULUMI_BACKEND_URL", "")
    if not backend.startswith(FILE_SCHEME):
        return None
    return Path(backend.removeprefix(FILE_SCHEME)).expanduser() / ".pulumi"


def repair_state(env: Mapping[str, str], stack: str) -> None:
    """Safe while an engine runs, since it writes to the file that it already has open."""
    home = folder(env)
    for file in corrupt_attribute_files(home, stack) if home else ():
        file.unlink(missing_ok=True)


def corrupt_attribute_files(home: Path, stack: str) -> Iterator[Path]:
    for file in (home / "stacks").glob(f"**/{stack}.json*.attrs"):
        try:
            json.loads(file.read_text())
        except ValueError:
            yield file
        except OSError:
            continue
