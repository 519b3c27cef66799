"""EKS add-ons have a fixed version."""

from clickhouse_byoc.policies.aws_types import ADDON
from clickhouse_byoc.policies.frameworks import SUPPLY_CHAIN
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_value

RULE = Rule(
    name="byoc-addons-pinned",
    severity=Severity.HIGH,
    summary="EKS add-ons have a fixed version.",
    remedy="Pass addon_version from components/aws/eks_releases.py.",
    resource_types=(ADDON,),
    frameworks=(*SUPPLY_CHAIN,),
    check=require_value(
        "addonVersion", ("No version is set, so AWS chooses the default version at creation.")
    ),
)
