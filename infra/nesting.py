"""Places the layers of a deployment in the tree of a stack's resources.

The stack file's program puts them at the root. A `Deployment` component is their parent, and its
name comes before theirs, so that several fit into one stack.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.common.clouds import Cloud

if TYPE_CHECKING:
    import pulumi

SEPARATOR = "."
"""A hyphen would be ambiguous: prod-logs could be a deployment, or the logs of the deployment
prod."""
Resource = Mapping[str, Any]


def nested_name(name: str, opts: pulumi.ResourceOptions | None) -> str:
    parent = opts.parent if opts else None
    return name if parent is None else f"{parent.pulumi_resource_name}{SEPARATOR}{name}"


def deployment_type(cloud: str) -> str:
    return f"byoc:{cloud}:Deployment"


def find_components(resources: Iterable[Resource]) -> list[Resource]:
    """The `Deployment` components in a state."""
    types = {deployment_type(cloud) for cloud in Cloud}
    return [each for each in resources if each.get("type") in types and not each.get("delete")]


def as_own_stack(component: Resource, resources: Iterable[Resource]) -> list[Resource]:
    """The state that the stack file's program would have for the deployment of a component."""
    place, name = component["urn"].rsplit("::", 1)
    stack = place.rpartition("::")[0]
    root = {
        **component,
        "urn": f"{stack}::pulumi:pulumi:Stack::{name}",
        "type": "pulumi:pulumi:Stack",
    }
    members = []
    for each in resources:
        types, _, own_name = each["urn"].removeprefix(f"{place}$").partition("::")
        if each["urn"].startswith(f"{place}$") and own_name.startswith(name + SEPARATOR):
            urn = f"{stack}::{types}::{own_name.removeprefix(name + SEPARATOR)}"
            members.append({**each, "urn": urn})
    return [root, *members]
