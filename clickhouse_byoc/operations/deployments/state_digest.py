"""A digest of the recorded state, to notice that it has changed."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.operations.deployments.deployment_state import SECRET_MARK

VOLATILE_KEYS = ("created", "modified", "ciphertext")
"""The ciphertext of a secret changes every time it is written."""


def state_digest(state: Mapping[str, Any]) -> str:
    """Covers resources and pending operations."""
    content = {
        "resources": [without_volatile_keys(each) for each in state.get("resources") or ()],
        "pending": [without_volatile_keys(each) for each in state.get("pending_operations") or ()],
    }
    return hashlib.sha256(canonical(content)).hexdigest()


def without_volatile_keys(value: Any) -> Any:
    if isinstance(value, Mapping):
        sealed = SECRET_MARK in value
        return {
            key: without_volatile_keys(item)
            for key, item in value.items()
            if key not in VOLATILE_KEYS or (key == "ciphertext" and not sealed)
        }
    return [without_volatile_keys(item) for item in value] if isinstance(value, list) else value


def canonical(value: Any) -> bytes:
    return json.dumps(value, sort_keys=True, separators=(",", ":")).encode()
