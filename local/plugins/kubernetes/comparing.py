"""The object as the API server holds it, cut down to the fields that the program sets.

The official plugin compares the program with this, not with the program's earlier inputs. So a
value that the server drops or rewrites is a change at every `up`. Built-in kinds are exempt: the
plugin passes them through Go's types first, which treat zero values and quantities as the server
does.
"""

from __future__ import annotations

import base64
from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.common.quantity import quantity
from clickhouse_byoc.local.plugins.kubernetes.discovery import ObjectKind
from clickhouse_byoc.local.plugins.provider import Props, contains_unknown

SERVERS_OWN = (
    "uid",
    "resourceVersion",
    "generation",
    "creationTimestamp",
    "managedFields",
    "deletionTimestamp",
    "deletionGracePeriodSeconds",
)
QUANTITIES = frozenset({"requests", "limits", "capacity", "hard", "sizeLimit"})
"""Fields that hold a quantity, or a map of them."""

OMITTED_IF_FALSE = frozenset(
    {"readOnly", "publishNotReadyAddresses", "hostNetwork", "hostPID", "hostIPC", "globalDefault"}
)

OWN_PREFIX = "__"
"""The prefix of keys that the plugin adds to the state."""


def prune_to_shape(shape: Props, live: Props, kind: ObjectKind) -> Props:
    """Returns the part of `live` that `shape` has fields for. Equivalent values keep the form that
    they have in `shape`."""
    shape = {name: value for name, value in shape.items() if not name.startswith(OWN_PREFIX)}
    found: Props = _prune(shape, live, typed=is_typed(kind), field="")
    return found


def is_typed(kind: ObjectKind) -> bool:
    """Whether the official plugin has a Go type for it; it has none for definitions."""
    if kind.group == "apiextensions.k8s.io":
        return False
    return "." not in kind.group or kind.group.endswith(".k8s.io")


def _prune(shape: Any, live: Any, *, typed: bool, field: str) -> Any:
    if isinstance(shape, dict) and isinstance(live, dict):
        inner = field if field in QUANTITIES else None
        kept = {
            name: _prune(value, live[name], typed=typed, field=inner or name)
            for name, value in shape.items()
            if name in live
        }
        if typed:  # both sides leave out a zero value
            kept |= {n: v for n, v in shape.items() if n not in live and is_zero(v)}
        return kept
    if isinstance(shape, list) and isinstance(live, list):
        pairs = zip(shape, live, strict=False)
        return [_prune(ours, theirs, typed=typed, field=field) for ours, theirs in pairs]
    if typed and field in QUANTITIES and same_quantity(shape, live):
        return shape
    return live


def is_zero(value: Any) -> bool:
    if isinstance(value, dict):
        return all(is_zero(item) for item in value.values())
    return value in (None, False, 0, "", [])


def same_quantity(one: Any, other: Any) -> bool:
    try:
        return quantity(one) == quantity(other)
    except ValueError:
        return False


def importable_inputs(live: Props) -> Props:
    """What a program would set to describe an object that exists."""
    metadata = {k: v for k, v in live["metadata"].items() if k not in SERVERS_OWN}
    rest = {k: v for k, v in live.items() if k not in ("status", "metadata")}
    return rest | {"metadata": metadata}


def with_data(inputs: Props) -> Props:
    """A Secret's texts as the data that the server makes of them, once all of them are known."""
    texts = inputs.get("stringData")
    if inputs.get("kind") != "Secret" or not isinstance(texts, Mapping) or contains_unknown(texts):
        return inputs
    encoded = {name: base64.b64encode(str(text).encode()).decode() for name, text in texts.items()}
    rest = {name: value for name, value in inputs.items() if name != "stringData"}
    return rest | {"data": (inputs.get("data") or {}) | encoded}


def normalize(inputs: Props, kind: ObjectKind) -> Props:
    """Returns the inputs as the official plugin records them. It skips this while a value is
    unknown, so inputs that this function changes can violate a saved plan."""
    if not is_typed(kind) or contains_unknown(inputs):
        return with_data(inputs)
    normalized: Props = _omit_empty(with_data(inputs))
    return normalized


def _omit_empty(value: Any) -> Any:
    if isinstance(value, list):
        return [_omit_empty(item) for item in value]
    if not isinstance(value, dict):
        return value
    return {
        name: _omit_empty(item)
        for name, item in value.items()
        if item != [] and not (item is False and name in OMITTED_IF_FALSE)
    }
