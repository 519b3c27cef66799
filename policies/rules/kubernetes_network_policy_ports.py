"""Network policies list the allowed ports."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props) -> Iterator[str]:
    for direction in ("ingress", "egress"):
        for rule in as_list(at(props, f"spec.{direction}")):
            if not as_list(rule.get("ports")):
                yield f"A rule for {direction} allows every port."


RULE = Rule(
    name="kubernetes-network-policy-ports",
    severity=Severity.MEDIUM,
    summary="Network policies list the allowed ports.",
    remedy="Add ports to the rule.",
    resource_types=("kubernetes:networking.k8s.io/v1:NetworkPolicy",),
    frameworks=(*NETWORK_BOUNDARY,),
    check=check,
)
