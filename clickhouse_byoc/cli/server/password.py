"""Reads a new password from a file, the environment or a prompt, never from an argument."""

from __future__ import annotations

import os
import sys
from pathlib import Path

import typer

from clickhouse_byoc.cli.errors import UsageError

VARIABLE = "BYOC_SERVER_PASSWORD"


def read_password(file: Path | None) -> str:
    if file is not None:
        try:
            return file.read_text().rstrip("\r\n")
        except (OSError, UnicodeDecodeError) as error:
            raise UsageError(f"Cannot read the password from {file}: {error}") from error
    if password := os.environ.get(VARIABLE):
        return password
    if not sys.stdin.isatty():
        raise UsageError(
            "A new password is needed, but stdin is not a terminal.",
            f"Use --password-file, or set the variable {VARIABLE}.",
        )
    return str(typer.prompt("New password", hide_input=True, confirmation_prompt=True, err=True))
