"""Records image references in a stack file. Pulumi edits it, which keeps its comments."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra import pulumi_cli
from clickhouse_byoc.infra.images.manifest import ImageError


def write_images(file: Path, images: Mapping[str, str]) -> None:
    """The stack must exist in the current backend."""
    stack = file.stem.removeprefix("Pulumi.")
    words = ["config", "set-all", "--path", "--stack", stack, "--config-file", str(file.resolve())]
    for name, reference in images.items():
        words += ["--plaintext", f"byoc:platform.images.{name}={reference}"]
    try:
        done = pulumi_cli.run(words, file.parent, os.environ)
    except OperationError as error:
        raise ImageError(f"cannot write {file.name}: {error.problem}") from error
    if done.returncode:
        reason = done.stderr.strip().removeprefix("error: ")
        raise ImageError(f"cannot write {file.name}: {reason}")
