"""Google Cloud KMS keys are rotated at least once a year."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import KEYS
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """Only symmetric keys can be rotated; Google creates them by default."""
    if (at(props, "purpose") or "ENCRYPT_DECRYPT") != "ENCRYPT_DECRYPT":
        return
    period = at(props, "rotationPeriod")
    if not period:
        yield "The key is never rotated."
    elif float(period.removesuffix("s")) > parameters["maximumSeconds"]:
        yield f"The key is rotated only every {period}."


RULE = Rule(
    name="gcp-key-rotation",
    severity=Severity.HIGH,
    summary="Google Cloud KMS keys are rotated at least once a year.",
    remedy='Set rotation_period="7776000s".',
    resource_types=("gcp:kms/cryptoKey:CryptoKey",),
    frameworks=(*KEYS,),
    parameters={"maximumSeconds": 31536000},
    check=check,
)
