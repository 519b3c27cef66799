"""Resources in the Pulumi state are not orphans, nor are those of an existing cluster."""

from collections.abc import Iterable, Mapping
from typing import Any

from clickhouse_byoc.components.aws.inventory import CLUSTER
from clickhouse_byoc.infra.aws.orphans.item import Item, cluster_tags
from clickhouse_byoc.infra.aws.orphans.scan import Expected
from clickhouse_byoc.permissions.aws.names import Scope

Resource = Mapping[str, Any]


def of_state(resources: Iterable[Resource], scope: Scope) -> Expected:
    held = [resource for resource in resources if resource.get("custom")]
    known = {text for resource in held for text in identities(resource)}
    stands = any(resource["type"] == CLUSTER.type for resource in held)
    marks = cluster_tags(scope)

    def is_expected(_kind: str, item: Item) -> bool:
        if not known.isdisjoint({item.id, *item.names}):
            return True
        return stands and any(item.tags.get(key) == value for key, value in marks)

    return is_expected


def identities(resource: Resource) -> Iterable[str]:
    """IDs as AWS lists them: ID, ARN or name. The ID of a node group starts with its cluster."""
    outputs = resource.get("outputs") or {}
    told = (
        resource.get("id"),
        outputs.get("arn"),
        outputs.get("name"),
        outputs.get("allocationId"),
    )
    for text in told:
        if isinstance(text, str) and text:
            yield text
    yield str(resource.get("id", "")).rpartition(":")[2]
