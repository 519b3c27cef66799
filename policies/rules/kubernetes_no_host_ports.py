"""Containers do not open ports on their node."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel, Each
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.pods import WORKLOADS, containers
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list


def check(props: Props) -> Iterator[str]:
    for container in containers(props):
        for port in as_list(container.get("ports")):
            if port.get("hostPort"):
                yield (
                    f"Container {container['name']} opens port {port['hostPort']:g} on its node."
                )


RULE = Rule(
    name="kubernetes-no-host-ports",
    severity=Severity.HIGH,
    summary="Containers do not open ports on their node.",
    remedy="Remove hostPort, and use a Service.",
    resource_types=WORKLOADS,
    frameworks=(*NETWORK_BOUNDARY,),
    check=check,
    cel=Cel(each=Each.CONTAINER, holds="c.?ports.orValue([]).all(p, p.?hostPort.orValue(0) == 0)"),
)
