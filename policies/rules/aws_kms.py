"""Rules for KMS keys."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import KMS_KEY
from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import KEYS, PUBLIC_ACCESS, RECOVERY
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on


def check_deletion_window(props: Props, parameters: Parameters) -> Iterator[str]:
    """By default, AWS waits 30 days."""
    days = at(props, "deletionWindowInDays") or 30
    if days < parameters["minimumDays"]:
        yield (
            f"The key is deleted after {days:g} days, and everything it encrypts becomes"
            " unreadable."
        )


DELETION_WINDOW = Rule(
    name="aws-kms-deletion-window",
    severity=Severity.HIGH,
    summary="Deletion of a KMS key can be canceled for at least two weeks.",
    remedy="Set deletion_window_in_days to 14 or more.",
    resource_types=(KMS_KEY,),
    frameworks=(*KEYS, *RECOVERY),
    parameters={"minimumDays": 14},
    check=check_deletion_window,
)


NARROW = ("kms:CallerAccount", "aws:PrincipalAccount", "aws:SourceAccount", "aws:PrincipalOrgID")


def check_policy_not_public(props: Props) -> Iterator[str]:
    for statement in statements(at(props, "policy")):
        everyone = statement.allows and "*" in statement.accounts()
        if everyone and not any(statement.required_values(key) for key in NARROW):
            yield f"The key policy allows everyone to use {', '.join(statement.actions)}."


POLICY_NOT_PUBLIC = Rule(
    name="aws-kms-policy-not-public",
    severity=Severity.CRITICAL,
    summary="No KMS key policy allows everyone to use the key.",
    remedy="List the principals, or add a condition on kms:CallerAccount.",
    resource_types=(KMS_KEY,),
    frameworks=(*KEYS, *PUBLIC_ACCESS),
    check=check_policy_not_public,
)


def check_rotation(props: Props) -> Iterator[str]:
    """Only symmetric keys can be rotated; AWS creates them by default."""
    kind = at(props, "customerMasterKeySpec") or "SYMMETRIC_DEFAULT"
    if kind == "SYMMETRIC_DEFAULT" and not is_on(at(props, "enableKeyRotation")):
        yield "The key is never rotated."


ROTATION = Rule(
    name="aws-kms-rotation",
    severity=Severity.HIGH,
    summary="KMS keys are rotated automatically.",
    remedy="Set enable_key_rotation=True.",
    resource_types=(KMS_KEY,),
    frameworks=(
        *KEYS,
        "CIS AWS 3.0.0 3.6",
    ),
    check=check_rotation,
)
