"""Namespaces enforce the pod security level restricted."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import ISOLATION
from clickhouse_byoc.policies.pods import AGENT_NAMESPACES, AGENTS
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at

LABEL = "pod-security.kubernetes.io/enforce"


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """By default, Kubernetes allows privileged pods."""
    level = (at(props, "metadata.labels") or {}).get(LABEL, "privileged")
    of_agents = at(props, "metadata.name") in parameters[AGENT_NAMESPACES]
    if level not in parameters["levels"] and not of_agents:
        yield f"The namespace enforces the pod security level {level}."


RULE = Rule(
    name="kubernetes-namespace-pod-security",
    severity=Severity.HIGH,
    summary="Namespaces enforce the pod security level restricted.",
    remedy="Add the label pod-security.kubernetes.io/enforce: restricted.",
    resource_types=("kubernetes:core/v1:Namespace",),
    frameworks=(
        *ISOLATION,
        "CIS EKS 1.5.0 4.2.1",
    ),
    parameters={"levels": ["restricted"], **AGENTS},
    check=check,
)
