"""Google's errors: formats them for the user, and recognizes transient ones."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from typing import Any, Final

from clickhouse_byoc.local.plugins.provider import PluginError

BUSY: Final = ("incompatible operation", "resourceNotReady")


class RefusedError(PluginError):
    """A refusal by Google, with its status."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status


def is_busy(failure: RefusedError) -> bool:
    return failure.status in (400, 409) and any(text in str(failure) for text in BUSY)


def message_of(answer: Any) -> str:
    try:
        error = json.loads(answer.data)["error"]
        reasons = {entry.get("reason", "") for entry in error.get("errors", ())}
        reason = ", ".join(sorted(reasons)) or error.get("status", "")
        return f"Error {error['code']}: {error['message']}{f', {reason}' if reason else ''}"
    except ValueError, KeyError, TypeError:
        text = answer.data[:300].decode(errors="replace")
        return f"Error {answer.status}: {text or answer.reason}"


@contextlib.contextmanager
def readable(doing: str) -> Iterator[None]:
    try:
        yield
    except RefusedError as failure:
        raise RefusedError(failure.status, f"{doing}: {failure}") from failure


@contextlib.contextmanager
def missing_is_fine() -> Iterator[None]:
    try:
        yield
    except RefusedError as failure:
        if failure.status != 404:
            raise
