"""KMS keys are rotated automatically."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import KMS_KEY
from clickhouse_byoc.policies.frameworks import KEYS
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on


def check(props: Props) -> Iterator[str]:
    """Only symmetric keys can be rotated; AWS creates them by default."""
    kind = at(props, "customerMasterKeySpec") or "SYMMETRIC_DEFAULT"
    if kind == "SYMMETRIC_DEFAULT" and not is_on(at(props, "enableKeyRotation")):
        yield "The key is never rotated."


RULE = Rule(
    name="aws-kms-rotation",
    severity=Severity.HIGH,
    summary="KMS keys are rotated automatically.",
    remedy="Set enable_key_rotation=True.",
    resource_types=(KMS_KEY,),
    frameworks=(
        *KEYS,
        "CIS AWS 3.0.0 3.6",
    ),
    check=check,
)
