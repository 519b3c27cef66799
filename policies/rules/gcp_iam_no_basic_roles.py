"""Nobody is assigned the role Owner or Editor."""

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import none_of

RULE = Rule(
    name="gcp-iam-no-basic-roles",
    severity=Severity.HIGH,
    summary="Nobody is assigned the role Owner or Editor.",
    remedy="Set role to a predefined or custom role with only the required permissions.",
    resource_types=(
        "gcp:storage/bucketIAMMember:BucketIAMMember",
        "gcp:storage/bucketIAMBinding:BucketIAMBinding",
        "gcp:projects/iAMMember:IAMMember",
        "gcp:projects/iAMBinding:IAMBinding",
    ),
    frameworks=(*LEAST_PRIVILEGE,),
    check=none_of(
        "role",
        ("roles/owner", "roles/editor"),
        "The member is assigned the role {value}.",
        default=None,
    ),
)
