"""Rules for the privileges of pods."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel, Each, field, inherited_field, quoted_list
from clickhouse_byoc.policies.frameworks import (
    HARDENING,
    ISOLATION,
    LEAST_PRIVILEGE,
    NETWORK_BOUNDARY,
)
from clickhouse_byoc.policies.pods import (
    AGENT_NAMESPACES,
    AGENTS,
    WORKLOADS,
    containers,
    except_agents,
    inherited_check,
    namespace,
    per_container,
    pod_spec,
)
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at

DROPS_CAPABILITIES = Rule(
    name="kubernetes-drops-capabilities",
    severity=Severity.MEDIUM,
    summary="Containers drop all Linux capabilities.",
    remedy="Set securityContext.capabilities.drop to [ALL].",
    resource_types=WORKLOADS,
    frameworks=ISOLATION,
    check=per_container(
        lambda c: "ALL" not in as_list(at(c, "securityContext.capabilities.drop")),
        "does not drop all Linux capabilities.",
    ),
    cel=Cel(
        each=Each.CONTAINER,
        holds="'ALL' in " + field("c", "securityContext.capabilities.drop", "[]"),
    ),
)


LABEL = "pod-security.kubernetes.io/enforce"


def check_namespace_pod_security(props: Props, parameters: Parameters) -> Iterator[str]:
    """By default, Kubernetes allows privileged pods."""
    level = (at(props, "metadata.labels") or {}).get(LABEL, "privileged")
    of_agents = at(props, "metadata.name") in parameters[AGENT_NAMESPACES]
    if level not in parameters["levels"] and not of_agents:
        yield f"The namespace enforces the pod security level {level}."


NAMESPACE_POD_SECURITY = Rule(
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
    check=check_namespace_pod_security,
)


def check_no_added_capabilities(props: Props, parameters: Parameters) -> Iterator[str]:
    for container in containers(props):
        for capability in as_list(at(container, "securityContext.capabilities.add")):
            if capability not in parameters["allowed"]:
                yield f"Container {container['name']} adds the capability {capability}."


def only_allowed(parameters: Parameters) -> str:
    added = field("c", "securityContext.capabilities.add", "[]")
    return f"{added}.all(a, a in {quoted_list(parameters['allowed'])})"


NO_ADDED_CAPABILITIES = Rule(
    name="kubernetes-no-added-capabilities",
    severity=Severity.HIGH,
    summary="Containers add no Linux capability except NET_BIND_SERVICE.",
    remedy="Remove the capability from securityContext.capabilities.add.",
    resource_types=WORKLOADS,
    frameworks=ISOLATION,
    parameters={"allowed": ["NET_BIND_SERVICE"]},
    check=check_no_added_capabilities,
    cel=Cel(each=Each.CONTAINER, holds=only_allowed),
)


def check_no_host_paths(props: Props, parameters: Parameters) -> Iterator[str]:
    of_agent = namespace(props) in parameters[AGENT_NAMESPACES]
    allowed = parameters["agent_paths"] if of_agent else ()
    for volume in as_list(pod_spec(props).get("volumes")):
        if "hostPath" in set(volume):
            path = volume["hostPath"]["path"]
            if path in allowed:
                continue
            yield f"The volume {volume['name']} mounts the node's directory {path}."


NO_HOST_PATHS = Rule(
    name="kubernetes-no-host-paths",
    severity=Severity.CRITICAL,
    summary="Pods do not mount directories of their node.",
    remedy="Use a PersistentVolumeClaim, an emptyDir or a projected volume.",
    resource_types=WORKLOADS,
    frameworks=ISOLATION,
    parameters={**AGENTS, "agent_paths": ["/var/log/pods", "/var/lib/byoc-logs"]},
    check=check_no_host_paths,
    cel=Cel(holds="!variables.pod.?volumes.orValue([]).exists(v, has(v.hostPath))"),
)


def check_no_host_ports(props: Props) -> Iterator[str]:
    for container in containers(props):
        for port in as_list(container.get("ports")):
            if port.get("hostPort"):
                yield (
                    f"Container {container['name']} opens port {port['hostPort']:g} on its node."
                )


NO_HOST_PORTS = Rule(
    name="kubernetes-no-host-ports",
    severity=Severity.HIGH,
    summary="Containers do not open ports on their node.",
    remedy="Remove hostPort, and use a Service.",
    resource_types=WORKLOADS,
    frameworks=NETWORK_BOUNDARY,
    check=check_no_host_ports,
    cel=Cel(each=Each.CONTAINER, holds="c.?ports.orValue([]).all(p, p.?hostPort.orValue(0) == 0)"),
)


NO_PRIVILEGE_ESCALATION = Rule(
    name="kubernetes-no-privilege-escalation",
    severity=Severity.HIGH,
    summary="Containers cannot gain more privileges than they start with.",
    remedy="Set securityContext.allowPrivilegeEscalation to false.",
    resource_types=WORKLOADS,
    frameworks=(
        *ISOLATION,
        "CIS EKS 1.5.0 4.2.5",
    ),
    check=per_container(
        lambda c: at(c, "securityContext.allowPrivilegeEscalation") is not False,
        "can gain privileges, for example through setuid programs.",
    ),
    cel=Cel(
        each=Each.CONTAINER,
        holds="!" + field("c", "securityContext.allowPrivilegeEscalation", "true"),
    ),
)


NO_PRIVILEGED_CONTAINERS = Rule(
    name="kubernetes-no-privileged-containers",
    severity=Severity.CRITICAL,
    summary="Containers are not privileged.",
    remedy="Remove securityContext.privileged, or set it to false.",
    resource_types=WORKLOADS,
    frameworks=(
        *ISOLATION,
        "CIS EKS 1.5.0 4.2.1",
    ),
    check=per_container(
        lambda c: bool(at(c, "securityContext.privileged")),
        ("is privileged, so it has full control of its node."),
    ),
    cel=Cel(each=Each.CONTAINER, holds="!" + field("c", "securityContext.privileged", "false")),
)


NON_ROOT = Rule(
    name="kubernetes-non-root",
    severity=Severity.HIGH,
    summary="Containers do not run as root.",
    remedy="Set securityContext.runAsNonRoot to true in the pod or the container.",
    resource_types=WORKLOADS,
    frameworks=(*ISOLATION, *LEAST_PRIVILEGE),
    parameters=AGENTS,
    check=except_agents(inherited_check("runAsNonRoot", True, "can run as root.")),
    cel=Cel(
        each=Each.CONTAINER,
        holds=inherited_field("securityContext.runAsNonRoot", "false"),
    ),
)


def check_not_default_namespace(props: Props) -> Iterator[str]:
    if namespace(props) == "default":
        yield (
            "The workload runs in the default namespace, where pods are not isolated from"
            " each other."
        )


NOT_DEFAULT_NAMESPACE = Rule(
    name="kubernetes-not-default-namespace",
    severity=Severity.MEDIUM,
    summary="Nothing runs in the default namespace.",
    remedy="Set metadata.namespace to another namespace.",
    resource_types=WORKLOADS,
    frameworks=(
        *ISOLATION,
        "CIS EKS 1.5.0 4.5.3",
    ),
    check=check_not_default_namespace,
)


READ_ONLY_ROOT = Rule(
    name="kubernetes-read-only-root",
    severity=Severity.MEDIUM,
    summary="Containers have a read-only root filesystem.",
    remedy=(
        "Set securityContext.readOnlyRootFilesystem to true, and mount an emptyDir for"
        " files that the container writes."
    ),
    resource_types=WORKLOADS,
    frameworks=(*ISOLATION, *HARDENING),
    check=per_container(
        lambda c: not at(c, "securityContext.readOnlyRootFilesystem"),
        "has a writable root filesystem, so it can change its own programs.",
    ),
    cel=Cel(
        each=Each.CONTAINER, holds=field("c", "securityContext.readOnlyRootFilesystem", "false")
    ),
)


FILTERED = ("RuntimeDefault", "Localhost")
PROFILE = "securityContext.seccompProfile.type"


def check_seccomp(props: Props) -> Iterator[str]:
    """By default, the kubelet applies no profile."""
    of_pod = at(pod_spec(props), PROFILE)
    for container in containers(props):
        profile = at(container, PROFILE) or of_pod
        if profile not in FILTERED:
            yield (
                f"Container {container['name']} has no seccomp profile, so it can make every"
                " system call."
            )


SECCOMP = Rule(
    name="kubernetes-seccomp",
    severity=Severity.MEDIUM,
    summary="Containers use a seccomp profile.",
    remedy="Set securityContext.seccompProfile.type to RuntimeDefault in the pod.",
    resource_types=WORKLOADS,
    frameworks=ISOLATION,
    check=check_seccomp,
    cel=Cel(
        each=Each.CONTAINER,
        holds=inherited_field(PROFILE, "''") + f" in {quoted_list(FILTERED)}",
    ),
)


USER = "securityContext.runAsUser"


def check_user_not_zero(props: Props) -> Iterator[str]:
    if at(pod_spec(props), USER) == 0:
        yield "The pod runs as root."
    for container in containers(props):
        if at(container, USER) == 0:
            yield f"Container {container['name']} runs as root."


USER_NOT_ZERO = Rule(
    name="kubernetes-user-not-zero",
    severity=Severity.HIGH,
    summary="No pod or container runs as user ID 0.",
    remedy="Set runAsUser to a number above 0, or remove it.",
    resource_types=WORKLOADS,
    frameworks=(*ISOLATION, *LEAST_PRIVILEGE),
    parameters=AGENTS,
    check=except_agents(check_user_not_zero),
    cel=Cel(
        holds=" && ".join(
            (
                field("variables.pod", USER, "1") + " != 0",
                "variables.containers.all(c, " + field("c", USER, "1") + " != 0)",
            )
        )
    ),
)
