"""No bucket policy allows access for everyone."""

from collections.abc import Iterator

from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        if statement.allows and ("*" in statement.accounts() or statement.not_principals):
            yield f"The bucket policy allows everyone to use {', '.join(statement.actions)}."


RULE = Rule(
    name="aws-s3-bucket-policy-not-public",
    severity=Severity.CRITICAL,
    summary="No bucket policy allows access for everyone.",
    remedy=('Remove the Allow statement, or set "Principal": {"AWS": "<ARN of a role>"}.'),
    resource_types=("aws:s3/bucketPolicy:BucketPolicy",),
    frameworks=(*PUBLIC_ACCESS,),
    check=check,
)
