"""Rules for the resources and availability of pods."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cel import Cel, Each, field
from clickhouse_byoc.policies.frameworks import AVAILABILITY, CAPACITY
from clickhouse_byoc.policies.pods import (
    DEPLOYMENT,
    SERVICES,
    STATEFUL_SET,
    WORKLOADS,
    containers,
    main_containers,
    per_container,
    pod_spec,
)
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at

CPU_REQUEST = Rule(
    name="kubernetes-cpu-request",
    severity=Severity.MEDIUM,
    summary="Containers request CPU.",
    remedy="Set resources.requests.cpu.",
    resource_types=WORKLOADS,
    frameworks=CAPACITY,
    check=per_container(
        lambda c: not (at(c, "resources.requests.cpu") or at(c, "resources.limits.cpu")),
        "does not request CPU.",
    ),
    cel=Cel(
        each=Each.RESERVED,
        holds="c.?resources.?requests.?cpu.hasValue() || c.?resources.?limits.?cpu.hasValue()",
    ),
)


LIMIT = field("c", "resources.limits.memory", "''")
REQUEST = field("c", "resources.requests.memory", LIMIT)


def check_memory_guaranteed(props: Props) -> Iterator[str]:
    """The request defaults to the limit."""
    for container in containers(props):
        limit = at(container, "resources.limits.memory")
        request = at(container, "resources.requests.memory") or limit
        if limit and request != limit:
            yield (
                f"Container {container['name']} requests {request} but can use {limit}, so it is"
                " killed first when its node runs out of memory."
            )


MEMORY_GUARANTEED = Rule(
    name="kubernetes-memory-guaranteed",
    severity=Severity.LOW,
    summary="Containers of a StatefulSet request all the memory they can use.",
    remedy="Set resources.requests.memory to the value of resources.limits.memory.",
    resource_types=(STATEFUL_SET,),
    frameworks=CAPACITY,
    check=check_memory_guaranteed,
    cel=Cel(
        each=Each.RESERVED,
        kinds=("StatefulSet",),
        holds=f"{LIMIT} == '' || {REQUEST} == {LIMIT}",
    ),
)


MEMORY_LIMIT = Rule(
    name="kubernetes-memory-limit",
    severity=Severity.HIGH,
    summary="Containers have a memory limit.",
    remedy="Set resources.limits.memory.",
    resource_types=WORKLOADS,
    frameworks=CAPACITY,
    check=per_container(
        lambda c: not (at(c, "resources.limits.memory")),
        ("has no memory limit, so it can use all the memory of its node."),
    ),
    cel=Cel(each=Each.RESERVED, holds=field("c", "resources.limits.memory", "''") + " != ''"),
)


MEMORY_REQUEST = Rule(
    name="kubernetes-memory-request",
    severity=Severity.HIGH,
    summary="Containers request memory.",
    remedy="Set resources.requests.memory.",
    resource_types=WORKLOADS,
    frameworks=CAPACITY,
    check=per_container(
        lambda c: not (at(c, "resources.requests.memory") or at(c, "resources.limits.memory")),
        "does not request memory.",
    ),
    cel=Cel(
        each=Each.RESERVED,
        holds="c.?resources.?requests.?memory.hasValue()"
        " || c.?resources.?limits.?memory.hasValue()",
    ),
)


READINESS_PROBE = Rule(
    name="kubernetes-readiness-probe",
    severity=Severity.MEDIUM,
    summary="Servers have a readiness probe.",
    remedy="Add readinessProbe to the container.",
    resource_types=SERVICES,
    frameworks=AVAILABILITY,
    check=main_containers(
        lambda c: not c.get("readinessProbe"),
        ("has no readiness probe, so it gets requests before it can respond."),
    ),
    cel=Cel(
        each=Each.SERVER,
        kinds=("Deployment", "StatefulSet", "DaemonSet"),
        holds="has(c.readinessProbe)",
    ),
)


def check_service_spread(props: Props) -> Iterator[str]:
    """The default is a single pod, which cannot be spread."""
    spec = pod_spec(props)
    spread = spec.get("topologySpreadConstraints") or at(spec, "affinity.podAntiAffinity")
    if (at(props, "spec.replicas") or 1) > 1 and not spread:
        yield "All pods of the Deployment can be scheduled on one node."


SERVICE_SPREAD = Rule(
    name="kubernetes-service-spread",
    severity=Severity.MEDIUM,
    summary="Pods of a Deployment with several replicas are spread across nodes or zones.",
    remedy="Add topologySpreadConstraints to the pod template.",
    resource_types=(DEPLOYMENT,),
    frameworks=AVAILABILITY,
    check=check_service_spread,
)
