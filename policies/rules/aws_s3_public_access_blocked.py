"""All four settings that block public access to S3 are enabled."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on

SWITCHES = ("blockPublicAcls", "blockPublicPolicy", "ignorePublicAcls", "restrictPublicBuckets")


def check(props: Props) -> Iterator[str]:
    """Each is disabled by default."""
    for switch in SWITCHES:
        if not is_on(at(props, switch)):
            yield f"{switch} is disabled."


RULE = Rule(
    name="aws-s3-public-access-blocked",
    severity=Severity.CRITICAL,
    summary="All four settings that block public access to S3 are enabled.",
    remedy=(
        "Set block_public_acls, block_public_policy, ignore_public_acls and"
        " restrict_public_buckets to True."
    ),
    resource_types=(
        "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock",
        "aws:s3/accountPublicAccessBlock:AccountPublicAccessBlock",
    ),
    frameworks=(
        *PUBLIC_ACCESS,
        "CIS AWS 3.0.0 2.1.4",
    ),
    check=check,
)
