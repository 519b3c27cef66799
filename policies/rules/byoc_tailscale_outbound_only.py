"""Tailscale pods accept no inbound connections."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.pods import namespace
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    if namespace(props) != parameters["namespace"]:
        return
    if as_list(at(props, "spec.ingress")):
        yield "The network policy allows inbound connections to Tailscale pods."
    if "Ingress" not in as_list(at(props, "spec.policyTypes") or ["Ingress"]):
        yield "The network policy does not restrict inbound connections."


RULE = Rule(
    name="byoc-tailscale-outbound-only",
    severity=Severity.CRITICAL,
    summary="Tailscale pods accept no inbound connections.",
    remedy=(
        "Remove the ingress rules from the network policies of the Tailscale namespace,"
        " and add Ingress to policyTypes."
    ),
    resource_types=("kubernetes:networking.k8s.io/v1:NetworkPolicy",),
    frameworks=(*NETWORK_BOUNDARY,),
    parameters={"namespace": "byoc-tailscale"},
    check=check,
)
