"""Versions that a deployment keeps when the defaults move.

The controller applies the deployment's images to every warehouse that names no version, so a new
default of ClickHouse must not reach an existing deployment. The version is therefore a label of a
namespace, and the engine ignores later changes of it.
"""

from collections.abc import Mapping, Sequence
from typing import Any

import pulumi
import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.images import VERSION_LABEL, image, kept_tags
from clickhouse_byoc.components.kubernetes.names import ImageName, Namespace
from clickhouse_byoc.contract.releases import CLICKHOUSE_VERSION

LABELS = {VERSION_LABEL: CLICKHOUSE_VERSION}
IGNORED = f"metadata.labels.{VERSION_LABEL}"


def kept_image(
    deployment: Deployment, name: ImageName, foundation: Sequence[pulumi.Resource]
) -> pulumi.Input[str]:
    """An image that the owner has chosen takes precedence."""
    found = [each.metadata for each in foundation if isinstance(each, k8s.core.v1.Namespace)]
    if name in deployment.images or not found:
        return image(deployment, name)
    tags = pulumi.Output.all(*found).apply(tags_in)
    return tags.apply(lambda kept: image(deployment, name, tag=kept.get(name)))


def tags_in(namespaces: Sequence[Mapping[str, Any]]) -> Mapping[ImageName, str]:
    own = (kept_tags(each["labels"]) for each in namespaces if each["name"] == Namespace.CLICKHOUSE)
    return next(own, {})
