"""Finds resources and their values in a stack's state."""

from collections.abc import Iterable, Mapping
from typing import Any

STACK = "pulumi:pulumi:Stack"
STORAGE_CLASS = "kubernetes:storage.k8s.io/v1:StorageClass"
KUBERNETES_PROVIDER = "pulumi:providers:kubernetes"
KUBERNETES_NAMESPACE = "kubernetes:core/v1:Namespace"
DEFINITION = "kubernetes:apiextensions.k8s.io/v1:CustomResourceDefinition"

Resource = Mapping[str, Any]
"""Every resource has `urn` and `type`. A running program sees only `outputs` beside them, and a
resource that was adopted after an interruption has only `inputs`."""


def of_type(resources: Iterable[Resource], type_: str) -> list[Resource]:
    return [each for each in resources if each["type"] == type_ and not each.get("delete")]


def name_of(resource: Resource) -> str:
    """The name in the program."""
    return str(resource["urn"]).rpartition("::")[2]


def values_of(resource: Resource) -> Mapping[str, Any]:
    """Inputs and outputs; outputs also have the values that the cloud chose."""
    return {**(resource.get("inputs") or {}), **(resource.get("outputs") or {})}


def first_values(resources: Iterable[Resource], type_: str) -> Mapping[str, Any]:
    """Returns an empty mapping if there is no resource of the type."""
    return next(map(values_of, of_type(resources, type_)), {})


def text_at(value: Any, *path: str | int) -> str | None:
    for part in path:
        try:
            value = value[part]
        except KeyError, IndexError, TypeError:
            return None
    return value if isinstance(value, str) and value else None
