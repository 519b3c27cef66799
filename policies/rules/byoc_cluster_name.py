"""EKS cluster names match the operator's permissions."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import CLUSTER
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at

PREFIX = "clickhouse-cloud-"


def check(props: Props) -> Iterator[str]:
    """Without a name, Pulumi generates one from the resource's name."""
    name = at(props, "name") or ""
    if not name.startswith(PREFIX) or name == PREFIX:
        yield (
            f"The name {name!r} does not start with {PREFIX}, so the access role cannot manage"
            " the cluster."
        )


RULE = Rule(
    name="byoc-cluster-name",
    severity=Severity.HIGH,
    summary="EKS cluster names match the operator's permissions.",
    remedy="Set name to clickhouse-cloud-<name of the deployment>.",
    resource_types=(CLUSTER,),
    frameworks=(*LEAST_PRIVILEGE,),
    check=check,
)
