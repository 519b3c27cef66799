"""Labels and metadata of Kubernetes objects in the stack."""

from collections.abc import Mapping
from typing import Any

import pulumi

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.names import API_GROUP, PART_OF
from clickhouse_byoc.contract.names import APP_LABEL

COMPONENT_LABEL = "app.kubernetes.io/component"
PART_OF_LABEL = "app.kubernetes.io/part-of"
NAMESPACE_NAME_LABEL = "kubernetes.io/metadata.name"

SKIP_AWAIT = "pulumi.com/skipAwait"
VOLUME_ANNOTATION = f"volume.{API_GROUP}/"
"""Prefix of the annotation with a volume's size, followed by the name of the claim. The
controller expands claims to this size."""


def selector(name: str) -> dict[str, str]:
    """Immutable selector labels of a workload."""
    return {APP_LABEL: name, PART_OF_LABEL: PART_OF}


def labels(deployment: Deployment, name: str, component: str) -> dict[str, str]:
    return selector(name) | {
        "app.kubernetes.io/instance": deployment.name,
        COMPONENT_LABEL: component,
        "app.kubernetes.io/managed-by": "pulumi",
    }


def metadata(
    deployment: Deployment,
    name: str,
    component: str,
    *,
    namespace: str | None = None,
    annotations: Mapping[str, pulumi.Input[str]] | None = None,
    awaited: bool = True,
) -> dict[str, Any]:
    """Metadata of an object. Without `awaited`, Pulumi does not wait until it is ready."""
    notes = dict(annotations or {}) | ({} if awaited else {SKIP_AWAIT: "true"})
    return {
        "name": name,
        "labels": labels(deployment, name, component),
        **({"namespace": namespace} if namespace else {}),
        **({"annotations": notes} if notes else {}),
    }
