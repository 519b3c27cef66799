"""Containers use a seccomp profile."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel, Each, inherited_field, quoted_list
from clickhouse_byoc.policies.frameworks import ISOLATION
from clickhouse_byoc.policies.pods import WORKLOADS, containers, pod_spec
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at

FILTERED = ("RuntimeDefault", "Localhost")
PROFILE = "securityContext.seccompProfile.type"


def check(props: Props) -> Iterator[str]:
    """By default, the kubelet applies no profile."""
    of_pod = at(pod_spec(props), PROFILE)
    for container in containers(props):
        profile = at(container, PROFILE) or of_pod
        if profile not in FILTERED:
            yield (
                f"Container {container['name']} has no seccomp profile, so it can make every"
                " system call."
            )


RULE = Rule(
    name="kubernetes-seccomp",
    severity=Severity.MEDIUM,
    summary="Containers use a seccomp profile.",
    remedy="Set securityContext.seccompProfile.type to RuntimeDefault in the pod.",
    resource_types=WORKLOADS,
    frameworks=(*ISOLATION,),
    check=check,
    cel=Cel(
        each=Each.CONTAINER,
        holds=inherited_field(PROFILE, "''") + f" in {quoted_list(FILTERED)}",
    ),
)
