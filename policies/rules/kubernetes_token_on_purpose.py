"""Pods specify whether they need a Kubernetes API token."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.pods import WORKLOADS, pod_spec
from clickhouse_byoc.policies.rule import Props, Rule, Severity


def check(props: Props) -> Iterator[str]:
    """By default, Kubernetes mounts a token."""
    if pod_spec(props).get("automountServiceAccountToken") is None:
        yield "The pod gets a Kubernetes API token even if it does not call the API."


RULE = Rule(
    name="kubernetes-token-on-purpose",
    severity=Severity.MEDIUM,
    summary="Pods specify whether they need a Kubernetes API token.",
    remedy=(
        "Set automountServiceAccountToken to false, or to true if the pod calls the Kubernetes API."
    ),
    resource_types=WORKLOADS,
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS EKS 1.5.0 4.1.6",
    ),
    check=check,
    cel=Cel(holds="has(variables.pod.automountServiceAccountToken)"),
)
