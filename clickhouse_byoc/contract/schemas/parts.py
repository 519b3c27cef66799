"""Building blocks for custom resource definitions, and for fields that no dataclass declares."""

from collections.abc import Sequence
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.names import GROUP, VERSION

Schema = dict[str, Any]
OBJECT_PATTERN = r"^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
IMAGE_PATTERN = r"^[a-z0-9][a-zA-Z0-9._:@/-]*$"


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


def short_name_rule(kind: str, longest: int) -> Schema:
    """Pod and StatefulSet names contain it, and Kubernetes limits those to 63 characters."""
    return rule(
        f"self.metadata.name.size() <= {longest}"
        " && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",
        f"the name of a {kind} must have 1 to {longest} lowercase letters, digits and hyphens,"
        " and start with a letter",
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
    description: str,
    spec: Schema,
    status: Schema | None,
    rules: Sequence[Schema] = (),
    columns: Sequence[Schema],
) -> Schema:
    properties: dict[str, Schema] = {
        "apiVersion": {"type": "string"},
        "kind": {"type": "string"},
        "metadata": {"type": "object"},
        "spec": spec,
        **({"status": status} if status else {}),
    }
    root = record(description, properties, required=["spec"], rules=rules)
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


def fixed_rules(*fields: str) -> list[Schema]:
    """Makes fields immutable, even optional ones, whose own rules miss being added or removed."""
    return [
        rule(
            f"has(self.{name}) ? has(oldSelf.{name}) && self.{name} == oldSelf.{name}"
            f" : !has(oldSelf.{name})",
            f"{name} is fixed at creation",
        )
        for name in fields
    ]
