"""Google Cloud Storage buckets cannot be made public."""

from clickhouse_byoc.policies.frameworks import PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import one_of

RULE = Rule(
    name="gcp-bucket-not-public",
    severity=Severity.CRITICAL,
    summary="Google Cloud Storage buckets cannot be made public.",
    remedy='Set public_access_prevention="enforced".',
    resource_types=("gcp:storage/bucket:Bucket",),
    frameworks=(*PUBLIC_ACCESS,),
    check=one_of(
        "publicAccessPrevention",
        ("enforced",),
        "The bucket can be made public: public access prevention is {value}.",
        default="inherited",
    ),
)
