"""No bucket is a static website."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import BUCKET
from clickhouse_byoc.policies.frameworks import IN_TRANSIT, PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at

KEYS = ("indexDocument", "redirectAllRequestsTo", "website")


def check(props: Props) -> Iterator[str]:
    if any(at(props, key) for key in KEYS):
        yield "The bucket serves a website over unencrypted HTTP."


RULE = Rule(
    name="aws-s3-no-website",
    severity=Severity.HIGH,
    summary="No bucket is a static website.",
    remedy="Remove the website configuration, and serve the files through CloudFront.",
    resource_types=(
        "aws:s3/bucketWebsiteConfiguration:BucketWebsiteConfiguration",
        BUCKET,
    ),
    frameworks=(
        *PUBLIC_ACCESS,
        *IN_TRANSIT,
    ),
    check=check,
)
