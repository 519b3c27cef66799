"""EKS clusters have every add-on that pods require."""

from collections.abc import Iterator
from functools import cache

from clickhouse_byoc.policies.aws_types import ADDON, CLUSTER
from clickhouse_byoc.policies.frameworks import SUPPLY_CHAIN
from clickhouse_byoc.policies.rule import Finding, Parameters, Severity, Stack, StackRule


def check(stack: Stack, parameters: Parameters) -> Iterator[Finding]:
    present = cache(lambda: {addon.props["addonName"] for addon in stack.all(ADDON)})
    for cluster in stack.all(CLUSTER):
        for addon in sorted(set(parameters["addons"]) - present()):
            yield cluster, f"The cluster does not have the add-on {addon}."


RULE = StackRule(
    name="byoc-addon-set",
    severity=Severity.HIGH,
    summary="EKS clusters have every add-on that pods require.",
    remedy=(
        "Add eks.Addon with the addon_name of the missing add-on, as components/aws/addons.py does."
    ),
    resource_types=(CLUSTER,),
    frameworks=(*SUPPLY_CHAIN,),
    parameters={
        "addons": [
            "vpc-cni",
            "kube-proxy",
            "coredns",
            "eks-pod-identity-agent",
            "aws-ebs-csi-driver",
        ]
    },
    check=check,
)
