"""Only the load balancers of the ingress accept traffic from outside the cluster."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.pods import namespace
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    kind = at(props, "spec.type")
    if kind == "LoadBalancer" and namespace(props) not in parameters["namespaces"]:
        yield (f"The Service creates its own load balancer in the namespace {namespace(props)}.")
    if kind == "NodePort":
        yield "The Service opens a port on every node, which bypasses the load balancers."
    if as_list(at(props, "spec.externalIPs")):
        yield "The Service accepts traffic for external IP addresses (externalIPs)."


RULE = Rule(
    name="byoc-declared-load-balancers",
    severity=Severity.CRITICAL,
    summary="Only the load balancers of the ingress accept traffic from outside the cluster.",
    remedy=(
        "Set type to ClusterIP and route through the ingress, or add the namespace to"
        " this rule's parameters."
    ),
    resource_types=("kubernetes:core/v1:Service",),
    frameworks=(*NETWORK_BOUNDARY,),
    parameters={"namespaces": ["byoc-ingress"]},
    check=check,
)
