"""Resource IDs, the JSON documents of resources, and Azure's errors."""

from __future__ import annotations

import copy
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

Document = dict[str, Any]
SUBSCRIPTIONS = "Microsoft.Resources/subscriptions"
GROUPS = f"{SUBSCRIPTIONS}/resourceGroups"


class AzureError(Exception):
    def __init__(self, status: int, code: str, message: str) -> None:
        super().__init__(f"{code}: {message}")
        self.status, self.code, self.message = status, code, message


def require(holds: object, code: str, message: str, status: int = 400) -> None:
    if not holds:
        raise AzureError(status, code, message)


@dataclass(frozen=True, kw_only=True)
class ResourcePath:
    """The path of a resource, or of a collection, which has no name."""

    text: str
    type: str
    name: str
    parent: str
    """The resource that holds it, or the scope of an extension such as a role assignment."""

    @property
    def subscription(self) -> str:
        return "/".join(self.text.split("/")[:3])

    @property
    def group(self) -> str:
        parts = self.text.split("/")
        return "/".join(parts[:5]) if len(parts) > 4 and same(parts[3], "resourceGroups") else ""


def parse(text: str) -> ResourcePath:
    parts = [part for part in text.split("/") if part]
    types, name, parent, own = ["Microsoft.Resources"], "", 0, 0
    for index in range(0, len(parts), 2):
        kind, name = parts[index], "".join(parts[index + 1 : index + 2])
        if same(kind, "providers") and index + 2 < len(parts):
            types = [name]
        else:
            types.append(kind)
            parent, own = own, index + 2
    return ResourcePath(
        text="/" + "/".join(parts),
        type="/".join(types),
        name=name,
        parent="/" + "/".join(parts[:parent]),
    )


def same(one: object, other: object) -> bool:
    """Azure ignores case in IDs, names of actions and enums."""
    return str(one).lower() == str(other).lower()


def is_within(id_: str, scope: str) -> bool:
    return f"{id_.lower()}/".startswith(f"{scope.lower().rstrip('/')}/")


def at(document: Any, path: str, default: Any = None) -> Any:
    for key in path.split("."):
        document = document.get(key) if isinstance(document, dict) else None
    return default if document is None else document


def merged(base: Document, changes: Document) -> Document:
    """Returns a merged copy. Nulls and empty strings do not replace an existing value."""
    result = copy.deepcopy(base)
    for key, value in changes.items():
        if isinstance(value, dict) and isinstance(result.get(key), dict):
            result[key] = merged(result[key], value)
        elif value not in (None, "") or (value == "" and key not in result):
            result[key] = copy.deepcopy(value)
    return result


def references(value: Any) -> Iterator[str]:
    """Every resource ID in a document, also as a key."""
    if isinstance(value, dict):
        value = [*value, *(item for key, item in value.items() if key != "tags")]
    if isinstance(value, list):
        for item in value:
            yield from references(item)
    elif isinstance(value, str) and value.lower().startswith("/subscriptions/"):
        yield value


def timestamp() -> str:
    return datetime.now(UTC).isoformat().replace("+00:00", "Z")
