"""The node image that a stack file names."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator

from clickhouse_byoc.components.aws.node_images import build_day, kubernetes_of
from clickhouse_byoc.infra.config.section import Finding, wrong

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig


def _release(value: str) -> str:
    if build_day(value) is None:
        raise wrong(
            "is not a release of the EKS node image",
            "Use one such as 1.36.2-20260714; `byoc upgrade-plan` names the newest",
        )
    return value


NodeImage = Annotated[str, AfterValidator(_release)]


def check_node_image(config: AwsStackConfig) -> Iterator[Finding]:
    """EKS would refuse the image only after it has upgraded the control plane."""
    cluster = config.cluster
    if cluster.node_image is None:
        return
    path, also = ("cluster", "nodeImage"), (("cluster", "version"),)
    kubernetes, wanted = kubernetes_of(cluster.node_image), cluster.wanted_version
    if not cluster.names_version:
        right = f'Also set cluster.version: "{kubernetes}"'
        yield Finding(path, "fits only one Kubernetes version, and none is set", right, also)
    elif kubernetes != wanted:
        yield Finding(
            path,
            f"is for Kubernetes {kubernetes}, but cluster.version is {wanted}",
            f"Use an image for {wanted}, or remove the key: an upgrade then takes the newest",
            also,
        )
