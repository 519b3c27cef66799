"""Writes result files atomically."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Any

from clickhouse_byoc.cli.errors import UsageError


def results_folder(folder: Path) -> Path:
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise UsageError(f"Cannot create the folder {folder}: {error.strerror}.") from None
    return folder


def write(file: Path, text: str) -> None:
    draft = file.with_name(f".{file.name}.{os.getpid()}")
    draft.write_text(text)
    draft.replace(file)


def write_json(file: Path, value: Any) -> None:
    write(file, json.dumps(value, indent=2, ensure_ascii=False) + "\n")
