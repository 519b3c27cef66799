"""Every bucket rejects requests without TLS."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import BUCKET
from clickhouse_byoc.policies.documents import Statement, statements
from clickhouse_byoc.policies.frameworks import IN_TRANSIT
from clickhouse_byoc.policies.rule import Finding, Severity, Stack, StackRule

BUCKET_POLICY = "aws:s3/bucketPolicy:BucketPolicy"


def check(stack: Stack) -> Iterator[Finding]:
    for bucket in stack.all(BUCKET):
        policies = stack.referrers_of(bucket, "bucket", BUCKET_POLICY)
        if not any(refuses_plain_text(s) for p in policies for s in statements(p.props["policy"])):
            yield bucket, "The bucket accepts unencrypted requests."


def refuses_plain_text(statement: Statement) -> bool:
    return (
        not statement.allows
        and bool({"s3:*", "*"}.intersection(statement.actions))
        and statement.accounts() == ("*",)
        and "false" in statement.required_values("aws:SecureTransport")
    )


RULE = StackRule(
    name="aws-s3-bucket-tls-only",
    severity=Severity.HIGH,
    summary="Every bucket rejects requests without TLS.",
    remedy=(
        "Add a bucket policy statement that denies s3:* to everyone when"
        " aws:SecureTransport is false."
    ),
    resource_types=(BUCKET,),
    frameworks=(
        *IN_TRANSIT,
        "CIS AWS 3.0.0 2.1.1",
    ),
    check=check,
)
