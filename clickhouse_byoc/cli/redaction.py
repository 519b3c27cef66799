"""Removes secrets from what a command prints, including the values of this process's variables."""

from __future__ import annotations

import os

from clickhouse_byoc.operations import redaction


def redact(text: str) -> str:
    return redaction.redact(text, os.environ)
