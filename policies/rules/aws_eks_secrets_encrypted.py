"""Kubernetes Secrets in EKS are encrypted with a customer-managed key."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import CLUSTER
from clickhouse_byoc.policies.frameworks import AT_REST, KEYS
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props) -> Iterator[str]:
    if "secrets" not in as_list(at(props, "encryptionConfig.resources")):
        yield "Secrets are encrypted with an AWS-owned key, which you cannot revoke."


RULE = Rule(
    name="aws-eks-secrets-encrypted",
    severity=Severity.HIGH,
    summary="Kubernetes Secrets in EKS are encrypted with a customer-managed key.",
    remedy='Set encryption_config={"resources": ["secrets"], "provider": {"key_arn": key.arn}}.',
    resource_types=(CLUSTER,),
    frameworks=(
        *AT_REST,
        *KEYS,
        "CIS EKS 1.5.0 5.3.1",
    ),
    check=check,
)
