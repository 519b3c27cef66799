"""Containers add no Linux capability except NET_BIND_SERVICE."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel, Each, field, quoted_list
from clickhouse_byoc.policies.frameworks import ISOLATION
from clickhouse_byoc.policies.pods import WORKLOADS, containers
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    for container in containers(props):
        for capability in as_list(at(container, "securityContext.capabilities.add")):
            if capability not in parameters["allowed"]:
                yield f"Container {container['name']} adds the capability {capability}."


def only_allowed(parameters: Parameters) -> str:
    added = field("c", "securityContext.capabilities.add", "[]")
    return f"{added}.all(a, a in {quoted_list(parameters['allowed'])})"


RULE = Rule(
    name="kubernetes-no-added-capabilities",
    severity=Severity.HIGH,
    summary="Containers add no Linux capability except NET_BIND_SERVICE.",
    remedy="Remove the capability from securityContext.capabilities.add.",
    resource_types=WORKLOADS,
    frameworks=(*ISOLATION,),
    parameters={"allowed": ["NET_BIND_SERVICE"]},
    check=check,
    cel=Cel(each=Each.CONTAINER, holds=only_allowed),
)
