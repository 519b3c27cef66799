"""The cluster autoscaler adds nodes for pods that cannot be scheduled, and removes idle nodes."""

from datetime import timedelta

import pulumi

from clickhouse_byoc.components.kubernetes.containers import Compute, Container, Probe
from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.images import autoscaler_release, image
from clickhouse_byoc.components.kubernetes.names import (
    ImageName,
    Namespace,
    Priority,
    ServiceAccount,
)
from clickhouse_byoc.components.kubernetes.platform.args import ClusterAutoscalerArgs
from clickhouse_byoc.components.kubernetes.platform.cluster_autoscaler_rights import (
    CLUSTER_AUTOSCALER_RIGHTS,
    LEASE,
)
from clickhouse_byoc.components.kubernetes.rights import grant
from clickhouse_byoc.components.kubernetes.workload import Children, Metrics, Workload
from clickhouse_byoc.components.kubernetes.workloads import (
    create_deployment,
    create_service_account,
)

APP = "cluster-autoscaler"
PORT = 8085
NOBODY = 65534
REPLICAS = 2
"""Only the holder of the lease is active. The other replica takes over if its node is removed."""

UNNEEDED = timedelta(minutes=10)
"""How long a node must be unused before it is removed, so that services that wake up can still
use it."""
PROVISIONED = timedelta(minutes=15)
"""After this time, a node that has not started counts as failed, and another node group is
tried."""


def create_cluster_autoscaler(
    children: Children, deployment: Deployment, args: ClusterAutoscalerArgs, *, awaited: bool
) -> None:
    workload = cluster_autoscaler_workload(deployment, args, awaited=awaited)
    account = create_service_account(children, workload)
    bindings = grant(children, workload, CLUSTER_AUTOSCALER_RIGHTS)
    create_deployment(children, workload, account, *bindings)


def cluster_autoscaler_workload(
    deployment: Deployment, args: ClusterAutoscalerArgs, *, awaited: bool
) -> Workload:
    container = Container(
        name=APP,
        image=pulumi.Output.from_input(args.kubernetes_version).apply(
            lambda version: image(
                deployment, ImageName.CLUSTER_AUTOSCALER, tag=autoscaler_release(version)
            )
        ),
        command=("/cluster-autoscaler",),
        args=flags(args),
        env=args.groups.environment,
        compute=Compute(cpu="100m", cpu_limit="1", memory="600Mi"),
        ports={"http": PORT},
        startup=Probe(path="/health-check", port="http", period_seconds=5, failure_threshold=60),
        readiness=Probe(path="/health-check", port="http"),
        liveness=Probe(path="/health-check", port="http", period_seconds=20),
    )
    return Workload(
        deployment=deployment,
        namespace=Namespace.SYSTEM,
        name=APP,
        component=APP,
        service_account=ServiceAccount.CLUSTER_AUTOSCALER,
        uid=NOBODY,
        priority=Priority.CONTROL,
        containers=(container,),
        replicas=REPLICAS,
        calls_api=True,
        metrics=Metrics(port=PORT),
        awaited=awaited,
    )


def flags(args: ClusterAutoscalerArgs) -> tuple[str, ...]:
    """Flags that the releases for all offered Kubernetes versions support."""
    return (
        *args.groups.flags,
        "--namespace=$(POD_NAMESPACE)",
        f"--address=$(LISTEN_ADDRESS):{PORT}",
        "--leader-elect=true",
        f"--leader-elect-resource-name={LEASE}",
        # Volumes cannot leave their zone, so pools have one group per zone. The autoscaler balances
        # the groups.
        "--balance-similar-node-groups=true",
        # Chooses the pool that leaves the least capacity unused.
        "--expander=least-waste",
        # Enforces the minimum number of nodes, even right after it was raised.
        "--enforce-node-group-min-size=true",
        f"--max-node-provision-time={seconds(PROVISIONED)}",
        f"--scale-down-unneeded-time={seconds(UNNEEDED)}",
        f"--scale-down-delay-after-add={seconds(UNNEEDED)}",
        # Pods with local data block the removal of a node, unless they allow it.
        "--skip-nodes-with-local-storage=true",
        "--skip-nodes-with-system-pods=true",
        # Its metrics have the same information, without permission to write ConfigMaps.
        "--write-status-configmap=false",
        "--v=2",
    )


def seconds(duration: timedelta) -> str:
    return f"{int(duration.total_seconds())}s"
