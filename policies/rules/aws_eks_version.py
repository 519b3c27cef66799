"""EKS clusters and node groups specify a Kubernetes version that AWS supports."""

from collections.abc import Iterator

from clickhouse_byoc.components.aws.eks_releases import CHECKED, oldest_supported
from clickhouse_byoc.policies.aws_types import CLUSTER, NODE_GROUP
from clickhouse_byoc.policies.frameworks import PATCHING
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    version = at(props, "version")
    if not version:
        yield "No version is set, so AWS chooses the default version at creation."
    elif release(version) < release(parameters["oldest"]):
        yield (
            f"Kubernetes {version} is no longer supported; the oldest supported version is"
            f" {parameters['oldest']}."
        )


def release(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in version.split("."))


RULE = Rule(
    name="aws-eks-version",
    severity=Severity.HIGH,
    summary="EKS clusters and node groups specify a Kubernetes version that AWS supports.",
    remedy="Set byoc:cluster.version to a version in standard support.",
    resource_types=(
        CLUSTER,
        NODE_GROUP,
    ),
    frameworks=(*PATCHING,),
    parameters={"oldest": oldest_supported(CHECKED)},
    check=check,
)
