"""The resource group of a deployment, and what all resources in it have in common."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import TypedDict

import pulumi

from clickhouse_byoc.permissions.azure.names import Scope
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG, PROVENANCE_TAG


class Placement(TypedDict):
    resource_group_name: pulumi.Input[str]
    location: str
    tags: Mapping[str, str]


@dataclass(frozen=True, kw_only=True)
class Group:
    scope: Scope
    name: pulumi.Input[str]
    """An output if the stack creates the group, so that it is deleted after everything in it."""
    tags: Mapping[str, str]

    @property
    def id(self) -> pulumi.Output[str]:
        return pulumi.Output.concat(self.scope.subscription_id, "/resourceGroups/", self.name)

    @property
    def own_tags(self) -> dict[str, str]:
        """Omits the owner's: a key takes 15 tags, and DNS drops names with a space or colon."""
        return {k: v for k, v in self.tags.items() if k in (DEPLOYMENT_TAG, PROVENANCE_TAG)}

    @property
    def placement(self) -> Placement:
        return {"resource_group_name": self.name, "location": self.scope.region, "tags": self.tags}


def named_child(parent: pulumi.Resource, *after: pulumi.Resource) -> pulumi.ResourceOptions:
    """Returns options for a resource with a fixed name, which cannot exist twice."""
    return pulumi.ResourceOptions(parent=parent, depends_on=after, delete_before_replace=True)
