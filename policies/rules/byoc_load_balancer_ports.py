"""Load balancers expose only the TLS ports of ClickHouse."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import IN_TRANSIT
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    if at(props, "spec.type") != "LoadBalancer":
        return
    for entry in as_list(at(props, "spec.ports")):
        if entry["port"] not in parameters["ports"]:
            yield f"The load balancer exposes port {entry['port']:g}."


RULE = Rule(
    name="byoc-load-balancer-ports",
    severity=Severity.HIGH,
    summary="Load balancers expose only the TLS ports of ClickHouse.",
    remedy="Keep only the ports 443, 3306, 8443 and 9440; 8123, 9000 and 9004 are not encrypted.",
    resource_types=("kubernetes:core/v1:Service",),
    frameworks=(*IN_TRANSIT,),
    parameters={"ports": [443, 3306, 8443, 9440]},
    check=check,
)
