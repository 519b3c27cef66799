"""The EKS control plane writes all five logs, including the audit log."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import CLUSTER
from clickhouse_byoc.policies.frameworks import LOGGING
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at

LOGS = ("api", "audit", "authenticator", "controllerManager", "scheduler")


def check(props: Props) -> Iterator[str]:
    missing = [log for log in LOGS if log not in as_list(at(props, "enabledClusterLogTypes"))]
    if missing:
        yield f"The control plane does not write these logs: {', '.join(missing)}."


RULE = Rule(
    name="aws-eks-control-plane-logs",
    severity=Severity.HIGH,
    summary="The EKS control plane writes all five logs, including the audit log.",
    remedy=(
        'Set enabled_cluster_log_types=["api", "audit", "authenticator",'
        ' "controllerManager", "scheduler"].'
    ),
    resource_types=(CLUSTER,),
    frameworks=(
        *LOGGING,
        "CIS EKS 1.5.0 2.1.1",
    ),
    check=check,
)
