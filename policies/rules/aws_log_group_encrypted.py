"""Log groups are encrypted with a customer-managed key."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import LOG_GROUP
from clickhouse_byoc.policies.frameworks import AT_REST, KEYS
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    if "kmsKeyId" not in set(props):
        yield "The log group is encrypted with an AWS-owned key, which you cannot revoke."


RULE = Rule(
    name="aws-log-group-encrypted",
    severity=Severity.MEDIUM,
    summary="Log groups are encrypted with a customer-managed key.",
    remedy="Set kms_key_id to the ARN of a KMS key.",
    resource_types=(LOG_GROUP,),
    frameworks=(
        *AT_REST,
        *KEYS,
    ),
    check=check,
)
