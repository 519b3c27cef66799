"""Finds the credentials for a source: a variable, or a prompt. Arguments would be visible."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable, Mapping

import typer

from clickhouse_byoc.cli.errors import UsageError

VARIABLE_PREFIX = "BYOC_PIPE_"
MULTILINE = ("certificate", "private_key")


def find_credentials(
    keys: Iterable[str], given: Mapping[str, str | None] | None = None
) -> dict[str, str]:
    """`given` holds the credentials that came from options."""
    return {str(key): (given or {}).get(key) or find_credential(key) for key in keys}


def find_credential(key: str) -> str:
    variable = VARIABLE_PREFIX + key.upper()
    if value := os.environ.get(variable):
        return value
    name = key.replace("_", " ")
    if sys.stdin.isatty() and key not in MULTILINE:
        return str(typer.prompt(f"The source's {name}", hide_input=True, err=True))
    raise UsageError(f"The {name} for the source is missing.", f"Set {variable}.")
