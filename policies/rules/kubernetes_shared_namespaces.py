"""Linux namespaces that pods share neither with their node nor among their containers."""

from clickhouse_byoc.policies.cel import Cel, field
from clickhouse_byoc.policies.frameworks import ISOLATION
from clickhouse_byoc.policies.pods import WORKLOADS, pod_field_off
from clickhouse_byoc.policies.rule import Rule, Severity


def namespace_rule(
    name: str, key: str, summary: str, says: str, severity: Severity, *controls: str
) -> Rule:
    """Pods leave the field `key` unset: Kubernetes shares nothing by default."""
    return Rule(
        name=f"kubernetes-no-{name}",
        severity=severity,
        summary=summary,
        remedy=f"Remove {key} from the pod spec, or set it to false.",
        resource_types=WORKLOADS,
        frameworks=(*ISOLATION, *controls),
        check=pod_field_off(key, says),
        cel=Cel(holds="!" + field("variables.pod", key, "false")),
    )


RULES = (
    namespace_rule(
        "host-ipc",
        "hostIPC",
        "Pods do not share memory with processes on their node.",
        "The pod shares memory with processes on its node.",
        Severity.CRITICAL,
        "CIS EKS 1.5.0 4.2.3",
    ),
    namespace_rule(
        "host-network",
        "hostNetwork",
        "Pods do not use the network of their node.",
        "The pod uses the network of its node, where network policies do not apply.",
        Severity.CRITICAL,
        "CIS EKS 1.5.0 4.2.4",
    ),
    namespace_rule(
        "host-processes",
        "hostPID",
        "Pods cannot see the processes of their node.",
        "The pod can see and signal every process on its node.",
        Severity.CRITICAL,
        "CIS EKS 1.5.0 4.2.2",
    ),
    namespace_rule(
        "shared-processes",
        "shareProcessNamespace",
        "The containers of a pod cannot see each other's processes.",
        "Each container can read the memory and environment variables of the others.",
        Severity.MEDIUM,
    ),
)
