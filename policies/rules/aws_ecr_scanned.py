"""ECR scans images when they are pushed."""

from clickhouse_byoc.policies.frameworks import PATCHING
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="aws-ecr-scanned",
    severity=Severity.MEDIUM,
    summary="ECR scans images when they are pushed.",
    remedy='Set image_scanning_configuration={"scan_on_push": True}.',
    resource_types=("aws:ecr/repository:Repository",),
    frameworks=(
        *PATCHING,
        "CIS EKS 1.5.0 5.1.1",
    ),
    check=require_on(
        "imageScanningConfiguration.scanOnPush",
        ("The repository does not scan images when they are pushed."),
        default=False,
    ),
)
