"""The vpc-cni add-on enforces network policies."""

import json
from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ADDON
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on


def check(props: Props) -> Iterator[str]:
    if props["addonName"] != "vpc-cni":
        return
    values = json.loads(at(props, "configurationValues") or "{}")
    if not is_on(values.get("enableNetworkPolicy")):
        yield "Network policies have no effect: the vpc-cni add-on does not enforce them."


RULE = Rule(
    name="byoc-network-policy-enforced",
    severity=Severity.CRITICAL,
    summary="The vpc-cni add-on enforces network policies.",
    remedy=('Pass configuration_values=\'{"enableNetworkPolicy": "true"}\' to the vpc-cni add-on.'),
    resource_types=(ADDON,),
    frameworks=(
        *NETWORK_BOUNDARY,
        "CIS EKS 1.5.0 4.3.1",
    ),
    check=check,
)
