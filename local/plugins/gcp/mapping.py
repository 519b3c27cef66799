"""Properties of the SDK as fields of Google's API, and back.

Most have the same name. The rows of a type name the others; a path of fields stands for a field of
a field, on either side.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from clickhouse_byoc.local.plugins.sdk import SdkProperties, SdkProperty
from clickhouse_byoc.local.plugins.values import Props

Document = dict[str, Any]


@dataclass(frozen=True, kw_only=True)
class Names:
    """`renamed` maps the SDK's path to the API's, relative to the same object. Properties that only
    the provider knows map to an empty path."""

    renamed: Mapping[str, str] = field(default_factory=dict)
    flags: frozenset[str] = frozenset()
    """Texts TRUE and FALSE that the API has as booleans."""

    def target(self, path: str) -> list[str]:
        target = self.renamed.get(path, path.rpartition(".")[2])
        return target.split(".") if target else []


def below(prefix: str, names: Mapping[str, str]) -> dict[str, str]:
    return {f"{prefix}.{path}": target for path, target in names.items()}


def to_api(fields: SdkProperties, props: Props, names: Names, where: str = "") -> Document:
    document: Document = {}
    for name, value in props.items():
        path = f"{where}{name}"
        if target := names.target(path):
            put(document, target, one_to_api(fields[name], value, names, path))
    return document


def one_to_api(known: SdkProperty, value: Any, names: Names, path: str) -> Any:
    if path in names.flags:
        return value == "TRUE"
    if known.fields is None or value is None:
        return value
    if isinstance(value, list):
        return [to_api(known.fields, item, names, f"{path}.") for item in value]
    return to_api(known.fields, value, names, f"{path}.")


def put(document: Document, target: list[str], value: Any) -> None:
    *outer, last = target
    for name in outer:
        document = document.setdefault(name, {})
    held = document.get(last)
    if isinstance(held, dict) and isinstance(value, dict):
        document[last] = held | value
    else:
        document[last] = value


def from_api(fields: SdkProperties, document: Document, names: Names, where: str = "") -> Props:
    props: Props = {}
    for name, known in fields.items():
        path = f"{where}{name}"
        target = names.target(path)
        value = take(document, target) if target else None
        if value is not None:
            props[name] = one_from_api(known, value, names, path)
    return props


def one_from_api(known: SdkProperty, value: Any, names: Names, path: str) -> Any:
    if known.is_list and not isinstance(value, list):
        value = [value]
    elif not known.is_list and isinstance(value, list):
        value = value[0] if value else None
    if known.fields is not None:
        if isinstance(value, list):
            return [from_api(known.fields, item, names, f"{path}.") for item in value]
        return from_api(known.fields, value, names, f"{path}.")
    if isinstance(value, list):
        return [plain(known.scalar, item) for item in value]
    return value if known.is_map else plain(known.scalar, value)


def plain(scalar: str, value: Any) -> Any:
    """The API writes large numbers as texts."""
    if scalar == "int":
        return int(value)
    if scalar == "str" and isinstance(value, bool):
        return str(value).upper()
    return str(value) if scalar == "str" and isinstance(value, int | float) else value


def take(document: Any, target: list[str]) -> Any:
    for name in target:
        document = document.get(name) if isinstance(document, dict) else None
    return document
