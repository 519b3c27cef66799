"""Pods do not mount directories of their node."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel
from clickhouse_byoc.policies.frameworks import ISOLATION
from clickhouse_byoc.policies.pods import AGENT_NAMESPACES, AGENTS, WORKLOADS, namespace, pod_spec
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    of_agent = namespace(props) in parameters[AGENT_NAMESPACES]
    allowed = parameters["agent_paths"] if of_agent else ()
    for volume in as_list(pod_spec(props).get("volumes")):
        if "hostPath" in set(volume):
            path = volume["hostPath"]["path"]
            if path in allowed:
                continue
            yield f"The volume {volume['name']} mounts the node's directory {path}."


RULE = Rule(
    name="kubernetes-no-host-paths",
    severity=Severity.CRITICAL,
    summary="Pods do not mount directories of their node.",
    remedy="Use a PersistentVolumeClaim, an emptyDir or a projected volume.",
    resource_types=WORKLOADS,
    frameworks=(*ISOLATION,),
    parameters={**AGENTS, "agent_paths": ["/var/log/pods", "/var/lib/byoc-logs"]},
    check=check,
    cel=Cel(holds="!variables.pod.?volumes.orValue([]).exists(v, has(v.hostPath))"),
)
