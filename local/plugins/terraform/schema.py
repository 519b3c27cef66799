"""The type of a Terraform value, as a provider describes it."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from clickhouse_byoc.local.plugins.terraform.protocol import NESTINGS


@dataclass(frozen=True, kw_only=True)
class ValueType:
    kind: str
    """string, number, bool, list, set, map or object."""
    element: ValueType | None = None
    fields: Mapping[str, ValueType] = field(default_factory=dict)
    required: bool = False
    computed: bool = False
    sensitive: bool = False
    is_block: bool = False

    @property
    def item(self) -> ValueType:
        assert self.element is not None, self.kind
        return self.element

    @property
    def has_secrets(self) -> bool:
        inner = (*self.fields.values(), *filter(None, [self.element]))
        return self.sensitive or any(each.has_secrets for each in inner)

    @property
    def is_sequence(self) -> bool:
        return self.kind in ("list", "set")

    @property
    def unset(self) -> Any:
        """The value in a configuration that does not mention it."""
        if not self.is_block or self.kind == "object":
            return None
        return [] if self.is_sequence else {}


def block_type(block: Any) -> ValueType:
    fields = {
        each.name: replace(
            attribute_type(json.loads(each.type)),
            required=each.required,
            computed=each.computed,
            sensitive=each.sensitive,
        )
        for each in block.attributes
    }
    for each in block.blocks:
        inner, kind = block_type(each.block), NESTINGS[each.nesting]
        many = ValueType(kind=kind, element=inner, is_block=True)
        fields[each.name] = inner if kind == "object" else many
    return ValueType(kind="object", fields=fields, is_block=True)


def attribute_type(written: Any) -> ValueType:
    """Parses a type such as `"string"` or `["list", "string"]`."""
    if isinstance(written, str):
        return ValueType(kind=written)
    kind, inner, *_ = written
    if kind == "object":
        fields = {name: attribute_type(each) for name, each in inner.items()}
        return ValueType(kind=kind, fields=fields)
    return ValueType(kind=kind, element=attribute_type(inner))
