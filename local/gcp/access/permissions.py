"""Google's permissions: which a method needs, and which a predefined role has."""

from __future__ import annotations

import json
from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Any, Final

FILE: Final = Path(__file__).parent / "permissions.json"
"""Written by `permission_source`, from Google's documentation of August 2026."""


@cache
def load_permissions() -> Mapping[str, Any]:
    found: Mapping[str, Any] = json.loads(FILE.read_text())
    return found


def of_method(method: str) -> tuple[str, ...]:
    return tuple(load_permissions()["methods"].get(method, ()))


@cache
def all_permissions() -> frozenset[str]:
    kinds = load_permissions()["permissions"].items()
    return frozenset(f"{kind}.{verb}" for kind, verbs in kinds for verb in verbs.split())


def is_role(name: str) -> bool:
    return name.removeprefix("roles/") in load_permissions()["roles"]


@cache
def of_role(name: str) -> frozenset[str]:
    """The permissions of a predefined role, such as roles/storage.objectUser."""
    every = load_permissions()["permissions"]
    return frozenset(
        f"{kind}.{verb}"
        for kind, verbs in load_permissions()["roles"][name.removeprefix("roles/")].items()
        for verb in (every[kind] if verbs == "*" else verbs).split()
    )
