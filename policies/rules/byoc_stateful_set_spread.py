"""Pods of a StatefulSet are spread across zones."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.pods import pod_spec
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at

ZONE = "topology.kubernetes.io/zone"


def check(props: Props) -> Iterator[str]:
    spec = pod_spec(props)
    spread = {rule["topologyKey"] for rule in as_list(spec.get("topologySpreadConstraints"))}
    apart = at(spec, "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution")
    if ZONE not in spread | {term["topologyKey"] for term in as_list(apart)}:
        yield "All pods of the StatefulSet can be scheduled in one zone."


RULE = Rule(
    name="byoc-stateful-set-spread",
    severity=Severity.HIGH,
    summary="Pods of a StatefulSet are spread across zones.",
    remedy=(
        "Add topologySpreadConstraints with topologyKey: topology.kubernetes.io/zone to"
        " the pod template."
    ),
    resource_types=("kubernetes:apps/v1:StatefulSet",),
    frameworks=(*AVAILABILITY,),
    check=check,
)
