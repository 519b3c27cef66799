"""Buckets delete incomplete uploads."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import BUCKET_LIFECYCLE
from clickhouse_byoc.policies.frameworks import CAPACITY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props) -> Iterator[str]:
    for rule in as_list(at(props, "rules")):
        days = at(rule, "abortIncompleteMultipartUpload.daysAfterInitiation")
        if rule["status"] == "Enabled" and days:
            return
    yield ("Incomplete uploads are kept forever: they are not listed, but you pay for them.")


RULE = Rule(
    name="aws-s3-aborts-uploads",
    severity=Severity.LOW,
    summary="Buckets delete incomplete uploads.",
    remedy=(
        'Add abort_incomplete_multipart_upload={"days_after_initiation": 7} to an enabled'
        " lifecycle rule."
    ),
    resource_types=(BUCKET_LIFECYCLE,),
    frameworks=(*CAPACITY,),
    check=check,
)
