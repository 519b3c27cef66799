"""Pods of a Deployment with several replicas are spread across nodes or zones."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.pods import DEPLOYMENT, pod_spec
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    """The default is a single pod, which cannot be spread."""
    spec = pod_spec(props)
    spread = spec.get("topologySpreadConstraints") or at(spec, "affinity.podAntiAffinity")
    if (at(props, "spec.replicas") or 1) > 1 and not spread:
        yield "All pods of the Deployment can be scheduled on one node."


RULE = Rule(
    name="kubernetes-service-spread",
    severity=Severity.MEDIUM,
    summary="Pods of a Deployment with several replicas are spread across nodes or zones.",
    remedy="Add topologySpreadConstraints to the pod template.",
    resource_types=(DEPLOYMENT,),
    frameworks=(*AVAILABILITY,),
    check=check,
)
