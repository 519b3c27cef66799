"""Deletion of a KMS key can be canceled for at least two weeks."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import KMS_KEY
from clickhouse_byoc.policies.frameworks import KEYS, RECOVERY
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """By default, AWS waits 30 days."""
    days = at(props, "deletionWindowInDays") or 30
    if days < parameters["minimumDays"]:
        yield (
            f"The key is deleted after {days:g} days, and everything it encrypts becomes"
            " unreadable."
        )


RULE = Rule(
    name="aws-kms-deletion-window",
    severity=Severity.HIGH,
    summary="Deletion of a KMS key can be canceled for at least two weeks.",
    remedy=("Set deletion_window_in_days to 14 or more."),
    resource_types=(KMS_KEY,),
    frameworks=(
        *KEYS,
        *RECOVERY,
    ),
    parameters={"minimumDays": 14},
    check=check,
)
