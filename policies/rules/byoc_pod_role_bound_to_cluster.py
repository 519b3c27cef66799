"""Roles for pods can be assumed only from one cluster in one account."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROLE
from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    for statement in statements(props["assumeRolePolicy"]):
        if "pods.eks.amazonaws.com" not in statement.principals.get("Service", ()):
            continue
        if not statement.required_values("aws:SourceAccount"):
            yield "Pods in other accounts can assume the role: aws:SourceAccount is missing."
        arns = statement.required_values("aws:SourceArn")
        if not arns or any(arn.endswith("cluster/*") for arn in arns):
            yield (
                "Pods in every cluster can assume the role: aws:SourceArn does not name one"
                " cluster."
            )


RULE = Rule(
    name="byoc-pod-role-bound-to-cluster",
    severity=Severity.HIGH,
    summary="Roles for pods can be assumed only from one cluster in one account.",
    remedy="Create the trust policy with clickhouse_byoc.permissions.aws.trust.pod_trust.",
    resource_types=(ROLE,),
    frameworks=(*LEAST_PRIVILEGE,),
    check=check,
)
