"""Every namespace denies network traffic by default."""

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.pods import namespace
from clickhouse_byoc.policies.rule import Finding, Severity, Stack, StackRule
from clickhouse_byoc.policies.shapes import as_list, at

NETWORK_POLICY = "kubernetes:networking.k8s.io/v1:NetworkPolicy"


def check(stack: Stack) -> Iterator[Finding]:
    closed = {
        namespace(policy.props)
        for policy in stack.all(NETWORK_POLICY)
        if denies_all(policy.props["spec"])
    }
    for space in stack.all("kubernetes:core/v1:Namespace"):
        if at(space.props, "metadata.name") not in closed:
            yield (
                space,
                (
                    "No network policy denies traffic by default, so pods in the namespace can"
                    " connect anywhere."
                ),
            )


def denies_all(spec: Mapping[str, Any]) -> bool:
    selector = spec.get("podSelector") or {}
    everyone = not selector.get("matchLabels") and not selector.get("matchExpressions")
    both = {"Ingress", "Egress"} <= set(as_list(spec.get("policyTypes")))
    return everyone and both and not spec.get("ingress") and not spec.get("egress")


RULE = StackRule(
    name="byoc-namespace-default-deny",
    severity=Severity.HIGH,
    summary="Every namespace denies network traffic by default.",
    remedy=("Add a NetworkPolicy with podSelector: {} and policyTypes: [Ingress, Egress]."),
    resource_types=("kubernetes:core/v1:Namespace",),
    frameworks=(
        *NETWORK_BOUNDARY,
        "CIS EKS 1.5.0 4.3.2",
    ),
    check=check,
)
