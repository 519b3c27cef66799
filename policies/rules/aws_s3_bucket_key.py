"""Buckets use a bucket key, which reduces calls to KMS."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.aws_types import BUCKET_ENCRYPTION
from clickhouse_byoc.policies.frameworks import CAPACITY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import at, each, is_on


def check_rule(rule: Mapping[str, Any]) -> Iterator[str]:
    """Encryption with AES256 does not use KMS."""
    by_s3 = at(rule, "applyServerSideEncryptionByDefault.sseAlgorithm") == "AES256"
    if not by_s3 and not is_on(rule.get("bucketKeyEnabled")):
        yield (
            "Every object needs its own call to KMS, which adds cost and can exceed the rate limit."
        )


RULE = Rule(
    name="aws-s3-bucket-key",
    severity=Severity.LOW,
    summary="Buckets use a bucket key, which reduces calls to KMS.",
    remedy=("Set bucket_key_enabled=True."),
    resource_types=(BUCKET_ENCRYPTION,),
    frameworks=(*CAPACITY,),
    check=each("rules", check_rule),
)
