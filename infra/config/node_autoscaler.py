"""Selects how the number of nodes is controlled."""

from collections.abc import Iterator
from enum import StrEnum
from typing import Annotated, Any

from pydantic import BeforeValidator

from clickhouse_byoc.infra.config.section import wrong


class NodeAutoscaler(StrEnum):
    NONE = "none"
    CLUSTER_AUTOSCALER = "cluster-autoscaler"


OLDER = {True: NodeAutoscaler.CLUSTER_AUTOSCALER, False: NodeAutoscaler.NONE}
"""Earlier versions used true and false; existing stack files may still have them."""


def _by_name(value: Any) -> Any:
    if isinstance(value, bool):
        return OLDER[value]
    if value == "karpenter":
        raise wrong(
            "is not supported (see docs/decisions/0041-node-autoscaler.md)",
            f"Use {NodeAutoscaler.CLUSTER_AUTOSCALER.value}",
        )
    return value


ChosenAutoscaler = Annotated[NodeAutoscaler, BeforeValidator(_by_name)]


def deprecation_warnings(document: Any) -> Iterator[str]:
    """Warnings for values that still work but have a newer spelling."""
    cluster = document.get("cluster") if isinstance(document, dict) else None
    said = cluster.get("autoscaling") if isinstance(cluster, dict) else None
    if isinstance(said, bool):
        yield (
            f"byoc:cluster.autoscaling: {str(said).lower()} is deprecated. Use {OLDER[said].value}"
        )
