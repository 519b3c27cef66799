"""Kubernetes permissions of the cluster autoscaler, with reasons."""

from collections.abc import Mapping

from clickhouse_byoc.components.kubernetes.names import Namespace
from clickhouse_byoc.components.kubernetes.rights import Right

LEASE = "cluster-autoscaler"

LIST, WATCH = "list", "watch"

# It simulates the scheduler, so it reads everything that the scheduler reads. API group and
# resource, with the reason.
SEEN = (
    ("", "namespaces", "which pods an affinity rule selects"),
    ("", "persistentvolumeclaims", "which volume a pod is waiting for"),
    ("", "persistentvolumes", "the zone of that volume"),
    ("", "services", "which pods the scheduler spreads"),
    ("", "replicationcontrollers", "whether an evicted pod is recreated"),
    ("apps", "daemonsets", "which pods run on every new node"),
    ("apps", "replicasets", "whether an evicted pod is recreated"),
    ("apps", "statefulsets", "whether an evicted pod is recreated"),
    ("batch", "jobs", "whether an evicted pod is recreated"),
    ("policy", "poddisruptionbudgets", "how many pods of a service may be evicted at a time"),
    ("storage.k8s.io", "storageclasses", "in which zones a volume can be created"),
    ("storage.k8s.io", "csinodes", "how many volumes a node supports"),
    ("storage.k8s.io", "csidrivers", "whether a driver reports its capacity"),
    ("storage.k8s.io", "csistoragecapacities", "the reported capacity"),
    ("storage.k8s.io", "volumeattachments", "how many volumes a node has"),
    ("resource.k8s.io", "deviceclasses", "which devices a pod is waiting for"),
    ("resource.k8s.io", "resourceclaims", "which devices a pod is waiting for"),
    ("resource.k8s.io", "resourceslices", "which devices a node has"),
)


def right(
    feature: str,
    group: str,
    resource: str,
    reasons: Mapping[str, str],
    *,
    namespaces: tuple[Namespace, ...] = (),
    names: tuple[str, ...] = (),
) -> Right:
    return Right(
        feature=feature,
        group=group,
        resource=resource,
        reasons=reasons,
        namespaces=namespaces,
        names=names,
    )


CLUSTER_AUTOSCALER_RIGHTS = (
    *(
        right("simulation", group, resource, {LIST: f"reads {seen}", WATCH: "receives changes"})
        for group, resource, seen in SEEN
    ),
    right(
        "pods",
        "",
        "pods",
        {
            LIST: "finds pods that cannot be scheduled, and pods on nodes that could be removed",
            WATCH: "receives new pods that cannot be scheduled",
            "get": "waits until an evicted pod has stopped before it removes the node",
        },
    ),
    right(
        "nodes",
        "",
        "nodes",
        {
            LIST: "reads the utilization of each node",
            WATCH: "sees that a node has started",
            "get": "reads the current state of a node before it adds a taint",
            "update": "taints a node before removing it, so that no new pods are scheduled",
        },
    ),
    right(
        "scale-down",
        "",
        "pods/eviction",
        {"create": "drains a node within the limits of disruption budgets"},
    ),
    right(
        "explain",
        "",
        "events",
        {
            "create": "records on a pod that a node is being added, which the controller checks",
            "patch": "counts repeated events",
        },
    ),
    right(
        "leader",
        "coordination.k8s.io",
        "leases",
        {"create": "creates the lease at the first start"},
        namespaces=(Namespace.SYSTEM,),
    ),
    right(
        "leader",
        "coordination.k8s.io",
        "leases",
        {
            "get": "reads which replica is the leader",
            "update": "renews the lease, or takes it over",
        },
        namespaces=(Namespace.SYSTEM,),
        names=(LEASE,),
    ),
)
