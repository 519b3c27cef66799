"""No pod or container runs as user ID 0."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel, field
from clickhouse_byoc.policies.frameworks import ISOLATION, LEAST_PRIVILEGE
from clickhouse_byoc.policies.pods import AGENTS, WORKLOADS, containers, except_agents, pod_spec
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at

USER = "securityContext.runAsUser"


def check(props: Props) -> Iterator[str]:
    if at(pod_spec(props), USER) == 0:
        yield "The pod runs as root."
    for container in containers(props):
        if at(container, USER) == 0:
            yield f"Container {container['name']} runs as root."


RULE = Rule(
    name="kubernetes-user-not-zero",
    severity=Severity.HIGH,
    summary="No pod or container runs as user ID 0.",
    remedy="Set runAsUser to a number above 0, or remove it.",
    resource_types=WORKLOADS,
    frameworks=(
        *ISOLATION,
        *LEAST_PRIVILEGE,
    ),
    parameters=AGENTS,
    check=except_agents(check),
    cel=Cel(
        holds=" && ".join(
            (
                field("variables.pod", USER, "1") + " != 0",
                "variables.containers.all(c, " + field("c", USER, "1") + " != 0)",
            )
        )
    ),
)
