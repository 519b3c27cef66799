"""The plugin's schema of a type: names, nesting and required marks are the SDK's."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from clickhouse_byoc.local.plugins.gcp.links import same_link
from clickhouse_byoc.local.plugins.provider import (
    UNKNOWN,
    AutoName,
    Failure,
    Property,
    Schema,
    in_any_order,
)
from clickhouse_byoc.local.plugins.sdk import SdkProperties, SdkType
from clickhouse_byoc.local.plugins.values import PropertyPath, path_text

LABELS = frozenset({"effectiveLabels", "pulumiLabels"})
"""The SDK has them as secrets, since they hold the provider's labels as well."""


@dataclass(frozen=True, kw_only=True)
class Rules:
    """What the SDK does not say. Names below others are paths such as nodeConfig.metadata."""

    replaces: Collection[str] = ()
    links: Collection[str] = ()
    """Values that name another resource, in any of Google's forms."""
    unordered: Collection[str] = ()
    any_case: Collection[str] = ()
    labels_of_google: Collection[str] = ()
    """Labels to which Google adds some of its own."""
    filled_in: Collection[str] = ()
    """Nested fields that Google sets if the program does not."""
    secret: Collection[str] = ()
    write_only: Collection[str] = ()
    defaults: Mapping[str, Any] = field(default_factory=dict)
    auto_name: AutoName | None = None
    volatile: Collection[str] = ()


def schema_for(sdk: SdkType, rules: Rules) -> Schema:
    schema: dict[str, Property] = {}
    for name, known in sdk.outputs.items():
        given = sdk.inputs.get(name)
        fields = properties(known.fields, rules, f"{name}.") if known.fields else None
        schema[name] = Property(
            required=given is not None and not given.optional,
            read_only=given is None,
            computed=given is not None and given.optional and name in sdk.always_there,
            volatile=name in rules.volatile,
            replaces=name in rules.replaces,
            secret=name in rules.secret or name in LABELS,
            write_only=name in rules.write_only,
            default=rules.defaults.get(name),
            auto_name=rules.auto_name if name == "name" else None,
            same=comparison(name, rules),
            fields=fields,
        )
    return schema


def properties(fields: SdkProperties, rules: Rules, where: str) -> Schema:
    return {
        name: Property(
            required=not known.optional,
            computed=f"{where}{name}" in rules.filled_in,
            replaces=f"{where}{name}" in rules.replaces,
            write_only=f"{where}{name}" in rules.write_only,
            same=comparison(f"{where}{name}", rules),
            fields=properties(known.fields, rules, f"{where}{name}.") if known.fields else None,
        )
        for name, known in fields.items()
    }


def comparison(path: str, rules: Rules) -> Any:
    if path in rules.links:
        return same_link
    if path in rules.any_case:
        return same_letters
    if path in rules.labels_of_google:
        return same_labels
    return in_any_order if path in rules.unordered else Property().same


def same_labels(old: Any, new: Any) -> bool:
    if not isinstance(old, Mapping) or not isinstance(new, Mapping):
        return bool(old == new)
    first, second = ({k: v for k, v in x.items() if not k.startswith("goog-")} for x in (old, new))
    return first == second


def same_letters(old: Any, new: Any) -> bool:
    return str(old).lower() == str(new).lower()


def wrong_values(
    known: SdkProperties, props: Mapping[str, Any], where: PropertyPath = ()
) -> Iterator[Failure]:
    """Values that the genuine provider refuses before it asks Google, so that a preview shows
    them."""
    for name, value in props.items():
        property_, path = known.get(name), (*where, name)
        if property_ is None or value is UNKNOWN:
            continue
        if property_.fields is not None:
            for index, item in enumerate(value if isinstance(value, list) else [value]):
                if isinstance(item, Mapping):
                    inner = (*path, index) if isinstance(value, list) else path
                    yield from wrong_values(property_.fields, item, inner)
        elif property_.values and isinstance(value, str) and value not in ("", *property_.values):
            accepted = ", ".join(property_.values)
            yield Failure(property=path_text(path), reason=f"must be one of {accepted}")
