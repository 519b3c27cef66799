"""Building blocks for the schemas of Warehouse, Service and Backup."""

from collections.abc import Sequence
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.names import GROUP, VERSION

Schema = dict[str, Any]


def text(description: str, **more: Any) -> Schema:
    return {"type": "string", "description": description, **more}


def integer(description: str, **more: Any) -> Schema:
    return {"type": "integer", "description": description, **more}


def switch(description: str, **more: Any) -> Schema:
    return {"type": "boolean", "description": description, **more}


def values_of(words: type[StrEnum]) -> list[str]:
    return [word.value for word in words]


def choice(description: str, values: Sequence[str], **more: Any) -> Schema:
    return text(description, enum=list(values), **more)


def moment(description: str) -> Schema:
    return text(description, format="date-time")


def record(
    description: str,
    properties: dict[str, Schema],
    *,
    required: Sequence[str] = (),
    rules: Sequence[Schema] = (),
    **more: Any,
) -> Schema:
    schema: Schema = {"type": "object", "description": description, "properties": properties}
    if required:
        schema["required"] = list(required)
    if rules:
        schema["x-kubernetes-validations"] = list(rules)
    return schema | more


def rule(expression: str, message: str) -> Schema:
    return {"rule": expression, "message": message}


def immutable_rule(what: str) -> Schema:
    return rule("self == oldSelf", f"{what} is fixed at creation")


def listing(description: str, item: Schema, longest: int, **more: Any) -> Schema:
    return {"type": "array", "description": description, "items": item, "maxItems": longest, **more}


def named_list(description: str, item: Schema, *, key: str, longest: int) -> Schema:
    return {
        "type": "array",
        "description": description,
        "items": item,
        "maxItems": longest,
        "x-kubernetes-list-type": "map",
        "x-kubernetes-list-map-keys": [key],
    }


def short_name_rule(kind: str, longest: int) -> Schema:
    """Pod and StatefulSet names contain it, and Kubernetes limits those to 63 characters."""
    return rule(
        f"self.metadata.name.size() <= {longest}"
        " && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",
        f"the name of a {kind} must have 1 to {longest} lowercase letters, digits and hyphens,"
        " and start with a letter",
    )


CONDITIONS = named_list(
    "Current conditions of the object.",
    record(
        "One condition.",
        {
            "type": text("Type of the condition.", maxLength=64),
            "status": choice("Whether the condition holds.", ["True", "False", "Unknown"]),
            "reason": text("Reason for the status.", maxLength=128),
            "message": text("Human-readable details.", maxLength=2048),
            "observedGeneration": integer(
                "Generation of the spec that the condition describes.", minimum=0
            ),
            "lastTransitionTime": moment("Time at which the status last changed."),
        },
        required=["type", "status", "reason", "lastTransitionTime"],
    ),
    key="type",
    longest=16,
)


def column(name: str, path: str, kind: str = "string", *, wide: bool = False) -> Schema:
    """Only `kubectl get -o wide` shows `wide` columns.

    The API server drops a priority of 0, so setting it would show up as a difference in every
    comparison.
    """
    priority = {"priority": 1} if wide else {}
    return {"name": name, "type": kind, "jsonPath": path, **priority}


def crd(
    *,
    kind: str,
    plural: str,
    short_name: str,
    root: Schema,
    columns: Sequence[Schema],
) -> Schema:
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {
            "name": f"{plural}.{GROUP}",
            "labels": {"app.kubernetes.io/part-of": "clickhouse-byoc"},
        },
        "spec": {
            "group": GROUP,
            "scope": "Namespaced",
            "names": {
                "kind": kind,
                "listKind": f"{kind}List",
                "plural": plural,
                "singular": kind.lower(),
                "shortNames": [short_name],
                "categories": ["byoc"],
            },
            "versions": [
                {
                    "name": VERSION,
                    "served": True,
                    "storage": True,
                    "schema": {"openAPIV3Schema": root},
                    "subresources": {"status": {}},
                    "additionalPrinterColumns": list(columns),
                }
            ],
        },
    }
