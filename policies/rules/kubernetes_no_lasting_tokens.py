"""No Secret contains a service account token that never expires."""

from clickhouse_byoc.policies.frameworks import CREDENTIALS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import none_of

RULE = Rule(
    name="kubernetes-no-lasting-tokens",
    severity=Severity.HIGH,
    summary="No Secret contains a service account token that never expires.",
    remedy=(
        "Remove the Secret; pods get tokens that expire, and `kubectl create token` creates others."
    ),
    resource_types=("kubernetes:core/v1:Secret",),
    frameworks=(*CREDENTIALS,),
    check=none_of(
        "type",
        ("kubernetes.io/service-account-token",),
        "The service account token in the Secret never expires.",
        default="Opaque",
    ),
)
