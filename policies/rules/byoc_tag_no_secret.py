"""No tag contains a secret, because anyone who can list resources can read tags."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import (
    BUCKET,
    BUCKET_V2,
    CLUSTER,
    IAM_POLICY,
    KMS_KEY,
    LAUNCH_TEMPLATE,
    NODE_GROUP,
    ROLE,
    SUBNET,
    VPC,
)
from clickhouse_byoc.policies.frameworks import SECRETS
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.secrets import looks_secret, named_like_secret
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    for key, value in (at(props, "tags") or {}).items():
        if named_like_secret(key) and value:
            yield f"The name of the tag {key} suggests a secret."
        elif looks_secret(value):
            yield f"The tag {key} contains a private key or an access key."


RULE = Rule(
    name="byoc-tag-no-secret",
    severity=Severity.CRITICAL,
    summary="No tag contains a secret, because anyone who can list resources can read tags.",
    remedy="Remove the tag from byoc:tags, and replace the secret.",
    resource_types=(
        VPC,
        SUBNET,
        LAUNCH_TEMPLATE,
        CLUSTER,
        NODE_GROUP,
        ROLE,
        IAM_POLICY,
        KMS_KEY,
        BUCKET,
        BUCKET_V2,
    ),
    frameworks=(*SECRETS,),
    check=check,
)
