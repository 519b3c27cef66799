"""Pods inside the objects that create them."""

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from clickhouse_byoc.policies.rule import Check, ParameterCheck, Parameters, Props
from clickhouse_byoc.policies.shapes import as_list, at

CRON_JOB = "kubernetes:batch/v1:CronJob"
DAEMON_SET = "kubernetes:apps/v1:DaemonSet"
DEPLOYMENT = "kubernetes:apps/v1:Deployment"
JOB = "kubernetes:batch/v1:Job"
POD = "kubernetes:core/v1:Pod"
REPLICA_SET = "kubernetes:apps/v1:ReplicaSet"
STATEFUL_SET = "kubernetes:apps/v1:StatefulSet"

SERVICES = (DEPLOYMENT, STATEFUL_SET, DAEMON_SET)
"""Workloads that run until they are deleted."""
WORKLOADS = (*SERVICES, REPLICA_SET, POD, JOB, CRON_JOB)

AGENT_NAMESPACES = "agent_namespaces"
AGENTS: Parameters = {AGENT_NAMESPACES: ["byoc-logs"]}
"""Agents that read files of their node have a namespace of their own. There, admission policies
leave out the rules with this parameter."""

Block = Mapping[str, Any]


def template(props: Props) -> Block:
    """The pod, or the template from which an object creates pods: metadata and spec."""
    found = at(props, "spec.jobTemplate.spec.template") or at(props, "spec.template")
    return found or props


def pod_spec(props: Props) -> Block:
    return template(props).get("spec") or {}


def pod_labels(props: Props) -> Block:
    return at(template(props), "metadata.labels") or {}


def namespace(props: Props) -> str:
    return at(props, "metadata.namespace") or "default"


def containers(props: Props) -> Iterator[Block]:
    spec = pod_spec(props)
    for key in ("initContainers", "containers", "ephemeralContainers"):
        yield from as_list(spec.get(key))


def except_agents(check: Check) -> ParameterCheck:
    """Exempts the namespaces in the parameter `agent_namespaces`."""

    def check_unless_agent(props: Props, parameters: Parameters) -> Iterator[str]:
        if namespace(props) not in parameters[AGENT_NAMESPACES]:
            yield from check(props)

    return check_unless_agent


def per_container(wrong: Callable[[Block], bool], says: str) -> Check:
    """One sentence per violating container: 'Container web ' and `says`."""

    def check(props: Props) -> Iterator[str]:
        for container in containers(props):
            if wrong(container):
                yield f"Container {container['name']} {says}"

    return check


def main_containers(wrong: Callable[[Block], bool], says: str) -> Check:
    """Works like per_container, but skips init containers."""

    def check(props: Props) -> Iterator[str]:
        for container in as_list(pod_spec(props).get("containers")):
            if wrong(container):
                yield f"Container {container['name']} {says}"

    return check


def inherited_check(key: str, wanted: object, says: str) -> Check:
    """A field of the security context that a container inherits from its pod."""

    def check(props: Props) -> Iterator[str]:
        of_pod = at(pod_spec(props), f"securityContext.{key}")
        for container in containers(props):
            own = at(container, f"securityContext.{key}")
            if (of_pod if own is None else own) != wanted:
                yield f"Container {container['name']} {says}"

    return check


def pod_field_off(key: str, says: str) -> Check:
    """A switch of the pod that is off by default."""

    def check(props: Props) -> Iterator[str]:
        if pod_spec(props).get(key):
            yield says

    return check


def selects(selector: Any, labels: Block) -> bool:
    """Whether a label selector matches these labels; an empty one matches everything."""
    wanted = at(selector, "matchLabels") or {}
    if not all(labels.get(key) == value for key, value in wanted.items()):
        return False
    return all(
        _holds(expression, labels) for expression in as_list(at(selector, "matchExpressions"))
    )


def _holds(expression: Block, labels: Block) -> bool:
    key, values = expression["key"], as_list(expression.get("values"))
    match expression["operator"]:
        case "In":
            return labels.get(key) in values
        case "NotIn":
            return labels.get(key) not in values
        case "Exists":
            return key in labels
        case operator:
            return operator == "DoesNotExist" and key not in labels
