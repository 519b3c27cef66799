"""Whoever runs `up` again is shown no change: the API server keeps every field as it was sent."""

import threading
from dataclasses import replace
from typing import Any

import pytest

from clickhouse_byoc.local.plugins.kubernetes.client import Client
from clickhouse_byoc.local.plugins.kubernetes.cluster import Cluster as PluginCluster
from clickhouse_byoc.local.plugins.kubernetes.cluster import Settings
from clickhouse_byoc.local.plugins.kubernetes.identity import ObjectName
from clickhouse_byoc.local.plugins.kubernetes.kubeconfig import parse_kubeconfig
from clickhouse_byoc.local.plugins.kubernetes.objects import ClusterObject
from clickhouse_byoc.local.plugins.kubernetes.recorded_state import outputs_of
from clickhouse_byoc.local.plugins.provider import Call, State
from tests.components.aws.deployments import example
from tests.components.kubernetes.baseline import MONITORING, everything, monitoring, workloads
from tests.components.kubernetes.cluster import Cluster
from tests.components.kubernetes.conftest import FOREIGN
from tests.engine import Registered
from tests.kube_api import KubeApi

OWN = "kubernetes:byoc.clickhouse.dev/v1alpha1"
OBJECTS = {
    f"{item.type.rpartition(':')[2]} {item.name}": item
    for run, prefix in ((everything, "kubernetes:"), (example, OWN))
    for item in run().resources
    if item.type.startswith(prefix) and item.inputs["kind"] not in FOREIGN
}


@pytest.fixture(scope="module")
def plugin(kube_api: KubeApi) -> ClusterObject:
    client = Client(parse_kubeconfig(str(kube_api.kubeconfig)))
    kinds = frozenset({"ConfigMap", "Secret"})
    found = PluginCluster(client, Settings(force=True, mutable_kinds=kinds))
    return ClusterObject(lambda: found)


def call(item: Registered) -> Call:
    return Call(
        urn=item.urn,
        type=item.type,
        name=item.name,
        seed=b"seed",
        ignore_changes=item.ignore_changes,
        cancelled=threading.Event(),
    )


def made(item: Registered, plugin: ClusterObject, cluster: Cluster) -> tuple[State, dict[str, Any]]:
    """What the first `up` records, and what the program asks for in the second."""
    inputs = plugin.check(call(item), item.inputs, None)
    answered = cluster.apply(inputs, dry_run=True)
    id_ = str(ObjectName.of_object(answered))
    return State(id=id_, outputs=outputs_of(answered, inputs, "ours"), inputs=inputs), inputs


@pytest.mark.cluster
@pytest.mark.parametrize("name", sorted(OBJECTS))
def test_the_second_up_changes_nothing(name: str, plugin: ClusterObject, cluster: Cluster) -> None:
    state, inputs = made(OBJECTS[name], plugin, cluster)
    assert plugin.diff(call(OBJECTS[name]), state, inputs).changes == ()


LARGER = replace(
    MONITORING,
    prometheus=replace(MONITORING.prometheus, volume_gib=MONITORING.prometheus.volume_gib + 10),
    alertmanager=replace(MONITORING.alertmanager, volume_gib=50),
)


@pytest.mark.cluster
def test_a_larger_volume_replaces_no_stateful_set(plugin: ClusterObject, cluster: Cluster) -> None:
    """The official plugin replaces one whose claim templates change, and its data is gone."""
    sets = {item.name: item for item in workloads(monitoring(LARGER))}
    for name in ("monitoring-prometheus", "monitoring-alertmanager"):
        item = OBJECTS[f"StatefulSet {name}"]
        state, _ = made(item, plugin, cluster)
        larger = plugin.check(call(item), sets[name].inputs, state.inputs)
        changes = plugin.diff(call(sets[name]), state, larger).changes
        assert changes, "the annotation at least"
        assert not [change for change in changes if change.replaces]
        careless = replace(call(item), ignore_changes=())
        assert [
            change for change in plugin.diff(careless, state, larger).changes if change.replaces
        ]
