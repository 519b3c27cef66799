"""`byoc status`: what is recorded, what runs, and what is unknown."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from clickhouse_byoc.cli import stack
from clickhouse_byoc.cli.deployments.status import print_cluster
from clickhouse_byoc.contract.names import POOL_LABEL
from clickhouse_byoc.infra import pulumi_cli
from clickhouse_byoc.operations.cluster import DEPLOYMENT, SERVICE
from clickhouse_byoc.operations.deployments.cluster_state import (
    ClusterState,
    WorkloadView,
    first_reason,
    node_view,
    workload_view,
)
from clickhouse_byoc.operations.deployments.deployment_state import SECRET_MARK, state_of
from clickhouse_byoc.operations.services.view import service_view
from clickhouse_byoc.operations.warehouses.view import warehouse_view
from tests.cli.conftest import Byoc
from tests.cli.play import play_on
from tests.controller.stage import PRIMARY
from tests.kube_api import KubeApi

URN = "urn:pulumi:local::clickhouse-byoc::"
SEALED = {SECRET_MARK: "1b47061264138c4ac30d75fd1eb44270", "ciphertext": "v1:abc"}


def recorded(**outputs: Any) -> dict[str, Any]:
    return {
        "resources": [
            {"urn": f"{URN}pulumi:pulumi:Stack::s", "outputs": outputs},
            {"urn": f"{URN}pulumi:providers:aws::aws"},
            {"urn": f"{URN}byoc:aws:Network::n", "modified": "2026-01-01T00:00:00Z"},
            {
                "urn": f"{URN}byoc:aws:Network$aws:ec2/vpc:Vpc::n",
                "modified": "2026-01-02T00:00:00.123456789Z",
            },
            {"urn": f"{URN}byoc:aws:Access::a"},
        ],
        "pending_operations": [
            {"type": "creating", "resource": {"urn": f"{URN}aws:s3/bucket:Bucket::b"}}
        ],
    }


def test_layers_are_counted_in_the_order_in_which_they_are_built() -> None:
    state = state_of("local", recorded())
    assert list(state.layers.items()) == [("access", 1), ("network", 2)]
    assert state.resources == 3
    assert state.changed_at is not None
    assert state.changed_at.day == 2
    assert state.pending == ("creating aws:s3:Bucket b",)


def test_secret_outputs_stay_sealed() -> None:
    state = state_of("local", recorded(a=SEALED, b={"deep": [SEALED]}, c="plain"))
    assert state.outputs == {"a": "[secret]", "b": {"deep": ["[secret]"]}, "c": "plain"}


def test_an_empty_stack() -> None:
    state = state_of("local", {})
    assert (state.resources, state.layers, state.changed_at) == (0, {}, None)


def test_a_node_without_labels_is_told_as_unknown() -> None:
    node = node_view({"metadata": {"name": "n"}})
    assert (node.ready, node.pool, node.zone, node.version) == ("unknown",) * 4
    conditions = [{"type": "Ready", "status": "False"}]
    labels = {POOL_LABEL: "system"}
    node = node_view(
        {"metadata": {"name": "n", "labels": labels}, "status": {"conditions": conditions}}
    )
    assert (node.ready, node.pool) == ("not ready", "system")


def pod(**status: Any) -> dict[str, Any]:
    return {"metadata": {"namespace": "byoc-system", "labels": {"app": "x"}}, "status": status}


def waiting(reason: str, message: str = "") -> dict[str, Any]:
    return {"name": "main", "state": {"waiting": {"reason": reason, "message": message}}}


REASONS = {
    "no pods": ([], "no pods"),
    "an image": ([pod(containerStatuses=[waiting("ImagePullBackOff")])], "main: ImagePullBackOff"),
    "a slow image": (
        [pod(containerStatuses=[waiting("ContainerCreating", "still being built")])],
        "main: still being built",
    ),
    "an init container": (
        [pod(initContainerStatuses=[waiting("CrashLoopBackOff")])],
        "main: CrashLoopBackOff",
    ),
    "no node": (
        [pod(conditions=[{"type": "PodScheduled", "status": "False", "message": "no room"}])],
        "no room",
    ),
    "the second pod tells": ([pod(), pod(containerStatuses=[waiting("X")])], "main: X"),
}


@pytest.mark.parametrize(("pods", "reason"), REASONS.values(), ids=REASONS.keys())
def test_why_a_workload_is_not_ready(pods: list[Any], reason: str) -> None:
    assert first_reason(pods) == reason


def test_a_workload_has_the_pods_that_its_selector_finds() -> None:
    document = {
        "metadata": {"namespace": "byoc-system", "name": "controller"},
        "spec": {
            "replicas": 2,
            "selector": {"matchLabels": {"app": "x"}},
            "template": {"spec": {"containers": [{"image": "control:1"}]}},
        },
        "status": {"readyReplicas": 1},
    }
    stranger = pod(containerStatuses=[waiting("Wrong")])
    stranger["metadata"]["labels"] = {"app": "y"}
    view = workload_view(
        DEPLOYMENT, document, [stranger, pod(containerStatuses=[waiting("Right")])]
    )
    assert (view.ready, view.wanted, view.is_ready, view.reason) == (1, 2, False, "main: Right")
    assert view.images == ("control:1",)


@pytest.fixture
def opened(folder: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """The recorded state of the stack; tests set its outputs."""
    deployment = recorded()
    monkeypatch.setattr(stack, "choose", lambda name: (folder, name))
    monkeypatch.setattr(stack, "export_state", lambda _project, _name: deployment)
    return deployment


def set_kubeconfig(deployment: dict[str, Any], text: Any) -> None:
    """The output is encrypted; the component has a plain copy."""
    deployment["resources"][0]["outputs"]["kubeconfig"] = SEALED
    component = {"urn": f"{URN}byoc:aws:Cluster::cluster", "outputs": {"kubeconfig": text}}
    deployment["resources"].append(component)


def test_the_state_of_an_earlier_release_is_decrypted(
    opened: dict[str, Any], byoc: Byoc, monkeypatch: pytest.MonkeyPatch
) -> None:
    def decrypt(arguments: list[str], *_: object) -> str:
        assert arguments[:4] == ["stack", "output", "kubeconfig", "--show-secrets"]
        return "not a kubeconfig"

    set_kubeconfig(opened, SEALED)
    monkeypatch.setattr(pulumi_cli, "read", decrypt)
    document = json.loads(byoc("status", "--stack", "local", "--json").ok().out)
    assert "is not a valid kubeconfig" in document["cluster"]["problem"]


def test_a_stack_without_a_cluster_is_told_alone(opened: dict[str, Any], byoc: Byoc) -> None:
    document = json.loads(byoc("status", "--stack", "local", "--json").ok().out)
    assert document["layers"] == {"access": 1, "network": 2}
    assert (document["cluster"], document["services"]) == (None, None)
    text = byoc("status", "--stack", "local").ok().out
    assert "access 1, network 2" in text
    assert "creating aws:s3:Bucket b" in text


def test_a_cluster_that_does_not_answer_is_unknown(opened: dict[str, Any], byoc: Byoc) -> None:
    set_kubeconfig(
        opened,
        json.dumps(
            {
                "current-context": "c",
                "clusters": [{"name": "c", "cluster": {"server": "https://127.0.0.1:1"}}],
                "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
                "users": [{"name": "u", "user": {"token": "t"}}],
            }
        ),
    )
    document = json.loads(byoc("status", "--stack", "local", "--json").ok().out)
    assert document["cluster"]["reachable"] is False
    assert document["cluster"]["version"] == "unknown"
    assert document["nodes"] is None
    assert "https://127.0.0.1:1: unknown." in byoc("status", "--stack", "local").ok().out


def test_versions_near_the_end_of_their_support_are_warned_of(
    opened: dict[str, Any], byoc: Byoc, monkeypatch: pytest.MonkeyPatch
) -> None:
    warehouse = {"metadata": {"name": "main", "namespace": "x"}, "status": {"version": "26.9"}}
    grafana = WorkloadView(
        namespace="x", kind="Deployment", name="g", ready=1, wanted=1, images=("grafana:12.2.0",)
    )
    cluster = ClusterState(
        server="https://127.0.0.1:1",
        reachable=True,
        version="v1.35.2-eks-f69f56f",
        warehouses=(warehouse_view(warehouse),),
        workloads=(grafana,),
    )
    set_kubeconfig(opened, "unused")
    monkeypatch.setattr("clickhouse_byoc.cli.deployments.status.cluster_of", lambda *_: cluster)
    monkeypatch.setenv("BYOC_SUPPORT_DAY", "2027-01-01")
    warnings = json.loads(byoc("status", "--stack", "local", "--json").ok().out)["warnings"]
    assert [each.partition(". ")[0] for each in warnings] == [
        "Support for EKS 1.35 ends on 2027-03-27",
        "Support for ClickHouse 26.9 ended around 2026-12-20",
        "Support for grafana 12.2 ended on 2026-06-23",
    ]
    assert "\nEnd of support\nSupport for EKS" in byoc("status", "--stack", "local").ok().out
    monkeypatch.setenv("BYOC_SUPPORT_DAY", "2026-01-01")
    assert "End of support" not in byoc("status", "--stack", "local").ok().out


def test_the_state_tells_that_a_version_without_suffix_is_of_aks(
    opened: dict[str, Any], byoc: Byoc, monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster = ClusterState(server="https://127.0.0.1:1", reachable=True, version="v1.35.3")
    set_kubeconfig(opened, "unused")
    monkeypatch.setattr("clickhouse_byoc.cli.deployments.status.cluster_of", lambda *_: cluster)
    monkeypatch.setenv("BYOC_SUPPORT_DAY", "2027-03-01")
    assert "End of support" not in byoc("status", "--stack", "local").ok().out
    group = "azure:core/resourceGroup:ResourceGroup"
    opened["resources"].append({"urn": f"{URN}{group}::group", "type": group})
    assert "Support for AKS 1.35 ends" in byoc("status", "--stack", "local").ok().out


@pytest.mark.cluster
def test_the_whole_of_it(opened: dict[str, Any], byoc: Byoc, kube_api: KubeApi) -> None:
    set_kubeconfig(opened, kube_api.kubeconfig.read_text())
    play = play_on(kube_api)
    spec = {
        "warehouse": "main",
        "role": "primary",
        "replicas": 2,
        "memory": {"minGib": 8, "maxGib": 8},
    }
    play.make(SERVICE, "whole", spec)
    play.reach("whole")
    document = json.loads(byoc("status", "--stack", "local", "--json").ok().out)
    assert document["cluster"]["reachable"] is True
    assert document["nodes"] == []
    services = {each["name"]: each for each in document["services"]}
    assert services["whole"]["phase"] == "Running"
    assert [each["name"] for each in document["warehouses"]] == ["main"]
    text = byoc("status", "--stack", "local").ok().out
    for title in ("Cluster", "Nodes", "Workloads", "Warehouses", "Services"):
        assert f"\n{title}\n" in text
    assert f"{kube_api.server}, Kubernetes v1." in text
    play.client.delete(SERVICE.resource(), "whole", namespace="clickhouse")


def test_every_problem_is_shown_once_with_its_message(capsys: pytest.CaptureFixture[str]) -> None:
    def document(name: str, phase: str, **messages: str) -> dict[str, Any]:
        conditions = [{"type": k, "status": "False", "message": m} for k, m in messages.items()]
        meta = {"name": name, "namespace": "clickhouse"}
        return {"metadata": meta, "status": {"phase": phase, "conditions": conditions}}

    services = (
        document("a", "Degraded", Ready="no node", ReplicasHealthy="no node", New="run `this`"),
        document("b", "Stopped", Ready="stopped", Progressing="nothing", Asleep="no"),
        document("c", "Waking", Ready="waits for a node"),
    )
    print_cluster(
        ClusterState(
            server="s",
            reachable=True,
            warehouses=(warehouse_view(document("w", "Degraded", KeeperReady="1 of 3")),),
            services=tuple(service_view(each | {"spec": PRIMARY}) for each in services),
        )
    )
    assert [line for line in capsys.readouterr().out.splitlines() if line][-8:] == [
        "Starting",
        "service c: waits for a node",
        "Problems",
        "warehouse w: 1 of 3",
        "service a: no node",
        "service a: run `this`",
        "Recommended",
        "warehouse w: packed parts save about 90 % of the requests that small inserts make to the"
        " bucket. Run `byoc warehouse pack-parts w`",
    ]


def test_an_old_node_image_is_reported_also_without_the_cluster(
    opened: dict[str, Any], byoc: Byoc
) -> None:
    kind = "aws:eks/nodeGroup:NodeGroup"
    urn = f"{URN}byoc:aws:Cluster${kind}::cluster-pool-system"
    outputs = {"releaseVersion": "1.35.0-20260201"}
    opened["resources"].append({"urn": urn, "type": kind, "outputs": outputs})
    assert "Node images\nThe node image of system" in byoc("status", "--stack", "local").ok().out
    shown = json.loads(byoc("status", "--stack", "local", "--json").ok().out)
    assert "upgrade-plan --to 1.35" in shown["nodeImageWarnings"][0]


@pytest.mark.parametrize(
    ("component", "outputs", "says"),
    [
        ("Monitoring", {"has_receiver": False}, "Add a receiver"),
        ("Platform", {}, "monitoring is not installed"),
        ("Monitoring", {"has_receiver": True}, ""),
        ("Monitoring", {}, None),
    ],
)
def test_alerts_that_reach_nobody_are_reported(
    opened: dict[str, Any], byoc: Byoc, component: str, outputs: dict[str, bool], says: str | None
) -> None:
    opened["resources"].append({"urn": f"{URN}byoc:kubernetes:{component}::x", "outputs": outputs})
    warning = json.loads(byoc("status", "--stack", "local", "--json").ok().out)["alertWarning"]
    assert says in warning if says else warning == says
    assert ("Alerts reach nobody" in byoc("status", "--stack", "local").ok().out) is bool(says)
