"""Where the genuine scheduler places replicas while the ones they replace still run."""

from collections.abc import Iterator, Mapping
from copy import replace

import pytest
from lightkube import Client
from lightkube.models.core_v1 import (
    Capabilities,
    Container,
    NodeStatus,
    PodSecurityContext,
    PodSpec,
    SeccompProfile,
    SecurityContext,
    Toleration,
)
from lightkube.models.meta_v1 import ObjectMeta
from lightkube.resources.core_v1 import Node, Pod, ServiceAccount

from clickhouse_byoc.contract.names import REPLICA_LABEL
from clickhouse_byoc.warehouses.manifests.replica import replica_manifests
from tests.waiting import wait_for
from tests.warehouses.samples import DEPLOYMENT, LAKE, MAIN

pytestmark = pytest.mark.cluster

POOL = {"pool": "of-this-test"}
NODES = {"spread-a": "zone-a", "spread-b": "zone-b", "spread-c": "zone-c"}
RESTRICTED = SecurityContext(
    allowPrivilegeEscalation=False, capabilities=Capabilities(drop=["ALL"])
)
OLD = {"old-1": "spread-a", "old-2": "spread-a", "old-3": "spread-b", "old-4": "spread-b"}


@pytest.fixture
def nodes(kube_client: Client) -> Iterator[None]:
    room = {"cpu": "16", "memory": "64Gi", "pods": "100"}
    for name, zone in NODES.items():
        places = {"topology.kubernetes.io/zone": zone, "kubernetes.io/hostname": name}
        meta = ObjectMeta(name=name, labels=POOL | places)
        kube_client.create(Node(metadata=meta, status=NodeStatus(allocatable=room, capacity=room)))
    wait_for(
        lambda: list(kube_client.list(ServiceAccount, namespace="clickhouse")),
        within_s=60,
        what="the account that pods need",
    )
    yield
    for pod in kube_client.list(Pod, namespace="clickhouse", labels=POOL):
        assert pod.metadata and pod.metadata.name
        kube_client.delete(Pod, pod.metadata.name, namespace="clickhouse", grace_period=0)
    for name in NODES:
        kube_client.delete(Node, name)


@pytest.mark.usefixtures("nodes")
def test_new_replicas_spread_among_themselves(kube_client: Client) -> None:
    """The emptiest node does not get all of them: it alone would hold them once the old ones are
    gone."""
    for rid, node in OLD.items():
        kube_client.create(replica_pod(rid, restart="", node=node))
    for rid in ("new-1", "new-2"):
        kube_client.create(replica_pod(rid, restart="again"))
        wait_for(lambda rid=rid: nodes_of(kube_client).get(rid), within_s=60, what=f"{rid} placed")
    placed = nodes_of(kube_client)
    assert placed["new-1"] != placed["new-2"]


@pytest.mark.usefixtures("nodes")
def test_a_zone_safe_replica_waits_rather_than_share_a_zone(kube_client: Client) -> None:
    def is_refused() -> bool:
        status = kube_client.get(Pod, "safe-4", namespace="clickhouse").status
        return "anti-affinity" in str(status and status.conditions)

    kube_client.create(replica_pod("old", restart="", node="spread-a", zone_safe=True))
    for rid in ("safe-1", "safe-2", "safe-3"):
        kube_client.create(replica_pod(rid, restart="again", zone_safe=True))
        wait_for(lambda rid=rid: nodes_of(kube_client).get(rid), within_s=60, what=f"{rid} placed")
    kube_client.create(replica_pod("safe-4", restart="again", zone_safe=True))
    wait_for(is_refused, within_s=60, what="the fourth is refused")


def replica_pod(rid: str, *, restart: str, node: str | None = None, zone_safe: bool = False) -> Pod:
    """Labels and spread of a replica. Other parts of its pod need volumes."""
    service = replace(MAIN, restart_token=restart, zone_safe_inserts=zone_safe)
    template = replica_manifests(DEPLOYMENT, LAKE, service, rid)[-1]["spec"]["template"]
    spread = PodSpec.from_dict(
        {
            "containers": [],
            "affinity": template["spec"].get("affinity"),
            "topologySpreadConstraints": template["spec"]["topologySpreadConstraints"],
        }
    )
    spec = replace(
        spread,
        containers=[Container(name="server", image="server", securityContext=RESTRICTED)],
        securityContext=PodSecurityContext(
            runAsNonRoot=True, seccompProfile=SeccompProfile(type="RuntimeDefault")
        ),
        nodeName=node,
        nodeSelector=POOL,
        tolerations=[Toleration(operator="Exists")],
    )
    meta = ObjectMeta(
        name=rid, namespace="clickhouse", labels=template["metadata"]["labels"] | POOL
    )
    return Pod(metadata=meta, spec=spec)


def nodes_of(kube_client: Client) -> Mapping[str, str | None]:
    pods = kube_client.list(Pod, namespace="clickhouse", labels=POOL)
    return {
        (pod.metadata.labels or {})[REPLICA_LABEL]: pod.spec.nodeName
        for pod in pods
        if pod.metadata and pod.spec
    }
