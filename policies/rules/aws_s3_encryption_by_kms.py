"""Buckets are encrypted with a customer-managed KMS key."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import BUCKET_ENCRYPTION
from clickhouse_byoc.policies.frameworks import AT_REST, KEYS
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """S3 cannot deliver access logs to a bucket that is encrypted with a KMS key."""
    if str(at(props, "bucket")).endswith(tuple(parameters["logSuffixes"])):
        return
    for rule in as_list(at(props, "rules")):
        algorithm = at(rule, "applyServerSideEncryptionByDefault.sseAlgorithm") or "AES256"
        if not algorithm.startswith("aws:kms"):
            yield f"The bucket is encrypted with {algorithm}, whose key you cannot revoke."
        elif "kmsMasterKeyId" not in set(at(rule, "applyServerSideEncryptionByDefault")):
            yield "The bucket is encrypted with the key aws/s3, whose policy you cannot change."


RULE = Rule(
    name="aws-s3-encryption-by-kms",
    severity=Severity.HIGH,
    summary="Buckets are encrypted with a customer-managed KMS key.",
    remedy='Set sse_algorithm="aws:kms" and kms_master_key_id.',
    resource_types=(BUCKET_ENCRYPTION,),
    frameworks=(
        *AT_REST,
        *KEYS,
    ),
    parameters={"logSuffixes": ["-logs"]},
    check=check,
)
