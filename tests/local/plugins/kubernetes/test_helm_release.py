"""The genuine chart of cert-manager against a genuine API server. tests/stack_gcp runs its pod."""

import pytest

from clickhouse_byoc.local.plugins.kubernetes.helm_chart import CHART
from clickhouse_byoc.local.plugins.kubernetes.helm_release import TYPE, HelmRelease
from clickhouse_byoc.local.plugins.kubernetes.provider import connect
from clickhouse_byoc.local.plugins.provider import Call, InvalidInputsError, PluginError

pytestmark = pytest.mark.cluster

CALL = Call(urn=f"urn:pulumi:s::p::{TYPE}::release", type=TYPE, name="release")
INPUTS = CHART | {"name": "release", "namespace": "helm", "createNamespace": True}


@pytest.fixture
def cluster(kube_api):
    return connect({"kubeconfig": str(kube_api.kubeconfig)})


def test_a_release_is_installed_changed_and_removed(cluster):
    def with_account(name):
        return INPUTS | {"values": {"serviceAccount": {"name": name}}}

    def accounts():
        found = cluster.client.get("/api/v1/namespaces/helm/serviceaccounts")["items"]
        return {each["metadata"]["name"] for each in found} - {"default"}

    release = HelmRelease(lambda: cluster)
    state = release.create(CALL, with_account("first"))
    assert accounts() == {"first"}
    state.outputs.update(release.update(CALL, state, with_account("second")))
    assert accounts() == {"second"}
    release.delete(CALL, state)
    assert accounts() == set()


def test_unknown_values_and_versions_are_refused(cluster):
    release = HelmRelease(lambda: cluster)
    with pytest.raises(PluginError, match="serviceAcount"):
        release.create(CALL, INPUTS | {"values": {"serviceAcount": {}}})
    with pytest.raises(InvalidInputsError, match="only has"):
        release.check(CALL, INPUTS | {"version": "v1.0.0"}, None)
