"""Service accounts do not mount tokens by default."""

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_off

RULE = Rule(
    name="kubernetes-service-account-token",
    severity=Severity.MEDIUM,
    summary="Service accounts do not mount tokens by default.",
    remedy=(
        "Set automountServiceAccountToken to false; pods that call the Kubernetes API set"
        " it to true."
    ),
    resource_types=("kubernetes:core/v1:ServiceAccount",),
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS EKS 1.5.0 4.1.6",
    ),
    check=require_off(
        "automountServiceAccountToken",
        "Every pod that uses the service account gets a token.",
        default=True,
    ),
)
