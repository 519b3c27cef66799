"""No Google Cloud role is granted to everyone."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at

EVERYONE = {"allUsers", "allAuthenticatedUsers"}


def check(props: Props) -> Iterator[str]:
    members = {*as_list(at(props, "member")), *as_list(at(props, "members"))}
    for member in sorted(members & EVERYONE):
        yield f"{at(props, 'role') or 'A role'} is granted to {member}."


RULE = Rule(
    name="gcp-iam-not-public",
    severity=Severity.CRITICAL,
    summary="No Google Cloud role is granted to everyone.",
    remedy="Set the member to a service account or a group.",
    resource_types=(
        "gcp:storage/bucketIAMMember:BucketIAMMember",
        "gcp:storage/bucketIAMBinding:BucketIAMBinding",
        "gcp:projects/iAMMember:IAMMember",
        "gcp:projects/iAMBinding:IAMBinding",
    ),
    frameworks=(*PUBLIC_ACCESS,),
    check=check,
)
