"""GKE's side of the kubelet: pods get the tokens of their service accounts."""

from __future__ import annotations

import socket
import time

import pytest

from clickhouse_byoc.local.gcp.access.identity import member_of
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.iam.workload_identity import add_cluster_pool
from clickhouse_byoc.local.gcp.metadata.pods import ANNOTATION
from tests.local.gcp.clients import PROJECT, client
from tests.local.gcp.stand_ins import api
from tests.local.kubelet.cluster import python

pytestmark = pytest.mark.cluster

EMAIL = f"server@{PROJECT}.iam.gserviceaccount.com"
ASK = """
import google.auth, google.auth.exceptions, google.auth.transport.requests as transport
credentials, project = google.auth.default()
try:
    credentials.refresh(transport.Request())
    print(project, credentials.token)
except google.auth.exceptions.RefreshError as error:
    print(project, 403 if " 403 " in str(error) else error)
"""


@pytest.fixture(scope="module")
def cloud():
    made = Cloud()
    made.projects.enable(PROJECT, "iam.googleapis.com")
    add_cluster_pool(made.store, PROJECT)
    accounts = client(made, "iam").projects().serviceAccounts()
    accounts.create(name=f"projects/{PROJECT}", body={"accountId": "server"}).execute()
    return made


@pytest.fixture(scope="module")
def cluster(cloud, module_kubelet):
    try:
        socket.create_server(("127.0.0.1", 80)).close()
    except PermissionError:
        pytest.skip("port 80 needs root or net.ipv4.ip_unprivileged_port_start=80")
    with api(cloud) as url:
        yield module_kubelet("--google-endpoint", url)[1]


def answer(cluster, name: str, account: str) -> str:
    """What the pod learns: a member, or the status of a refusal."""
    cluster.run(name, python(ASK), serviceAccountName=account, restartPolicy="Never")
    cluster.wait_phase(name, "Succeeded", within_s=60)
    project, found = cluster.logs(name).split()
    assert project == PROJECT
    return found if found == "403" else member_of(found, time.time())


def test_a_pod_acts_as_the_google_account_that_admits_it(cloud, cluster):
    annotated = {"name": "server", "annotations": {ANNOTATION: EMAIL}}
    cluster.create({"kind": "ServiceAccount", "metadata": annotated})
    assert answer(cluster, "early", "server") == "403"
    itself = f"serviceAccount:{PROJECT}.svc.id.goog[{cluster.namespace}/server]"
    binding = {"role": "roles/iam.workloadIdentityUser", "members": [itself]}
    accounts = client(cloud, "iam").projects().serviceAccounts()
    resource = f"projects/{PROJECT}/serviceAccounts/{EMAIL}"
    accounts.setIamPolicy(resource=resource, body={"policy": {"bindings": [binding]}}).execute()
    assert answer(cluster, "bound", "server") == f"serviceAccount:{EMAIL}"


def test_a_pod_without_one_acts_under_its_own_name(cluster):
    cluster.create({"kind": "ServiceAccount", "metadata": {"name": "plain"}})
    found = answer(cluster, "plain", "plain")
    assert found.startswith("principal://iam.googleapis.com/projects/")
    assert found.endswith(f"{PROJECT}.svc.id.goog/subject/ns/{cluster.namespace}/sa/plain")
