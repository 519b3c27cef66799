"""EKS clusters do not enter paid extended support."""

from clickhouse_byoc.policies.aws_types import CLUSTER
from clickhouse_byoc.policies.frameworks import PATCHING
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import one_of

RULE = Rule(
    name="aws-eks-standard-support",
    severity=Severity.LOW,
    summary="EKS clusters do not enter paid extended support.",
    remedy='Set upgrade_policy={"support_type": "STANDARD"}.',
    resource_types=(CLUSTER,),
    frameworks=(*PATCHING,),
    check=one_of(
        "upgradePolicy.supportType",
        ("STANDARD",),
        (
            "The cluster can stay on an old version in extended support, which costs six"
            " times as much."
        ),
        default="EXTENDED",
    ),
)
