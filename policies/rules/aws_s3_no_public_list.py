"""No access control list (ACL) makes a bucket or an object public."""

from clickhouse_byoc.policies.aws_types import BUCKET
from clickhouse_byoc.policies.frameworks import PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import none_of

OPEN = ("public-read", "public-read-write", "authenticated-read", "aws-exec-read")


RULE = Rule(
    name="aws-s3-no-public-list",
    severity=Severity.CRITICAL,
    summary="No access control list (ACL) makes a bucket or an object public.",
    remedy='Remove acl, or set it to "private".',
    resource_types=(
        BUCKET,
        "aws:s3/bucketAcl:BucketAcl",
        "aws:s3/bucketObject:BucketObject",
        "aws:s3/bucketObjectv2:BucketObjectv2",
    ),
    frameworks=(*PUBLIC_ACCESS,),
    check=none_of("acl", OPEN, "The access control list is {value}.", default="private"),
)
