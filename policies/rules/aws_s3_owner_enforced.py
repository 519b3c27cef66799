"""Access control lists (ACLs) are disabled for buckets."""

from clickhouse_byoc.policies.frameworks import PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import one_of

RULE = Rule(
    name="aws-s3-owner-enforced",
    severity=Severity.MEDIUM,
    summary="Access control lists (ACLs) are disabled for buckets.",
    remedy='Set rule={"object_ownership": "BucketOwnerEnforced"}.',
    resource_types=("aws:s3/bucketOwnershipControls:BucketOwnershipControls",),
    frameworks=(*PUBLIC_ACCESS,),
    check=one_of(
        "rule.objectOwnership",
        ("BucketOwnerEnforced",),
        "ACLs are still in effect: the object ownership is {value}.",
        default=None,
    ),
)
