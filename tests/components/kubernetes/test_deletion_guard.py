"""A genuine API server refuses the deletions with which data would be lost by accident."""

from datetime import UTC, datetime

import pytest

from clickhouse_byoc.components.kubernetes.platform.deletion_guard import CONTROLLER
from clickhouse_byoc.contract.crds import crd_documents
from clickhouse_byoc.contract.names import (
    COPY_LABEL,
    DELETE_ANYWAY,
    DEPLOYMENT_GUARD,
    NAMESPACE,
    REPLICA_LABEL,
    VOLUME_GUARD,
    WAREHOUSE_LABEL,
)
from clickhouse_byoc.operations.deployments.propagation import is_lingering
from tests.components.kubernetes.baseline import everything, found
from tests.components.kubernetes.cluster import collection
from tests.waiting import wait_for

CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
OWN_NAMESPACE = f"/api/v1/namespaces/{NAMESPACE}"
COLLECTOR = "system:serviceaccount:kube-system:generic-garbage-collector"
CLAIM = "PersistentVolumeClaim"
REPLICA, COPY = {REPLICA_LABEL: "abc"}, {COPY_LABEL: "true"}
ANYWAY = {DELETE_ANYWAY: "true"}


def refusal(cluster, path, user=None, **query):
    """Empty if the deletion would be accepted. Every user has all permissions."""
    headers = {"Impersonate-User": user, "Impersonate-Group": "system:masters"} if user else {}
    answer = cluster.http.delete(path, params={"dryRun": "All", **query}, headers=headers)
    assert answer.is_success or answer.status_code == 403, answer.text
    return "" if answer.is_success else answer.json()["message"]


@pytest.fixture(scope="module")
def guarded(cluster):
    wait_for(lambda: refusal(cluster, OWN_NAMESPACE), within_s=60, what="the guard")
    return cluster


@pytest.fixture
def create(guarded):
    paths = []

    def create(kind, labels=None, annotations=None, namespace=NAMESPACE):
        meta = {"generateName": "guard-", "namespace": namespace}
        meta |= {"labels": labels, "annotations": annotations}
        document = {"apiVersion": "v1", "kind": kind, "metadata": meta}
        if kind == CLAIM:
            size = {"requests": {"storage": "1Gi"}}
            document["spec"] = {"accessModes": ["ReadWriteOnce"], "resources": size}
        name = guarded.create(collection(document), document)["metadata"]["name"]
        paths.append(f"{collection(document)}/{name}")
        return paths[-1]

    yield create
    headers = {"Impersonate-User": CONTROLLER, "Impersonate-Group": "system:masters"}
    for path in paths:
        guarded.http.delete(path, headers=headers)


@pytest.mark.cluster
def test_the_namespace_and_every_definition_stay(guarded):
    for path in (OWN_NAMESPACE, *(f"{CRDS}/{d['metadata']['name']}" for d in crd_documents())):
        assert "run `byoc destroy`" in refusal(guarded, path)
    assert DEPLOYMENT_GUARD in refusal(guarded, CRDS), "also as a collection"
    assert not refusal(guarded, "/api/v1/namespaces/byoc-ingress")


@pytest.mark.cluster
def test_a_destroy_is_repeated_while_the_deleted_policy_still_refuses(guarded):
    now = datetime.now(UTC)
    assert is_lingering([refusal(guarded, OWN_NAMESPACE)], first_failure=now, now=now)


@pytest.mark.cluster
@pytest.mark.parametrize(
    ("kind", "labels", "annotations", "user", "says"),
    [
        (CLAIM, REPLICA, None, None, "byoc replica discard"),
        (CLAIM, REPLICA, ANYWAY, None, ""),
        (CLAIM, REPLICA, None, CONTROLLER, ""),
        (CLAIM, {WAREHOUSE_LABEL: "keeper-or-kept"}, None, None, ""),
        (CLAIM, None, None, None, ""),
        ("ConfigMap", REPLICA, None, None, ""),
        ("ConfigMap", COPY, None, None, DELETE_ANYWAY),
        ("Secret", COPY, None, None, DELETE_ANYWAY),
        ("Secret", COPY, None, COLLECTOR, ""),
        ("Secret", None, None, None, ""),
    ],
)
def test_volumes_and_copies(guarded, create, kind, labels, annotations, user, says):
    message = refusal(guarded, create(kind, labels, annotations), user)
    assert (says in message and VOLUME_GUARD in message) if says else not message


@pytest.mark.cluster
def test_other_namespaces_are_not_affected(guarded, create):
    assert not refusal(guarded, create(CLAIM, REPLICA, namespace="byoc-monitoring"))


@pytest.mark.parametrize("name", [DEPLOYMENT_GUARD, VOLUME_GUARD])
def test_a_destroy_deletes_the_guard_first(name):
    seen = everything()
    assert found(seen, "ValidatingAdmissionPolicyBinding", name)["spec"]["policyName"] == name
    protected = [
        each
        for each in seen.resources
        if each.type.endswith(":CustomResourceDefinition")
        or (each.type.endswith(":Namespace") and each.inputs["metadata"]["name"] == NAMESPACE)
    ]
    [controller] = [
        each
        for each in seen.all("kubernetes:apps/v1:Deployment")
        if each.inputs["metadata"]["name"] == "controller"
    ]
    guards = [each for each in seen.resources if each.name.endswith(name)]
    assert len(guards) == 2
    assert all(controller.urn in each.depends_on for each in guards)
    assert {each.urn for each in protected} <= controller.depends_on
