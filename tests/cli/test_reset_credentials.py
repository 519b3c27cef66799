"""`byoc warehouse reset-credentials`, against the genuine API server."""

from collections.abc import Iterator
from contextlib import suppress

import pytest

from clickhouse_byoc.contract.names import APP_LABEL, NAMESPACE, WAREHOUSE_LABEL
from clickhouse_byoc.errors import NotFoundError, OperationError
from clickhouse_byoc.operations.cluster import POD, SECRET, WAREHOUSE, Cluster
from clickhouse_byoc.operations.warehouses.credentials import CredentialsReset
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses
from clickhouse_byoc.scaling.steps import Reason
from clickhouse_byoc.warehouses.manifests.parts import KEEPER_APP, SERVER_APP
from clickhouse_byoc.warehouses.server.credentials import lacking_in
from tests.cli.play import Play, play_on
from tests.kube_api import KubeApi

pytestmark = [pytest.mark.cluster]
NAME, CREDENTIALS = "reset", "reset-credentials"
APPS = (KEEPER_APP, SERVER_APP)


@pytest.fixture
def play(kube_api: KubeApi) -> Iterator[Play]:
    made = play_on(kube_api)
    made.make(WAREHOUSE, NAME, {})
    cluster = Cluster(made.client)
    for app in APPS:
        labels = {WAREHOUSE_LABEL: NAME, APP_LABEL: app}
        meta = {"name": app, "namespace": NAMESPACE, "labels": labels}
        security = {
            "allowPrivilegeEscalation": False,
            "runAsNonRoot": True,
            "capabilities": {"drop": ["ALL"]},
            "seccompProfile": {"type": "RuntimeDefault"},
        }
        spec = {"containers": [{"name": "main", "image": "any", "securityContext": security}]}
        cluster.create(POD, {"apiVersion": "v1", "kind": "Pod", "metadata": meta, "spec": spec})
    yield made
    for kind, name in ((WAREHOUSE, NAME), (SECRET, CREDENTIALS), *((POD, app) for app in APPS)):
        with suppress(NotFoundError):
            cluster.delete(kind, name, NAMESPACE)


def report_loss(play: Play) -> None:
    condition = {"type": "Ready", "status": "False", "reason": Reason.CREDENTIALS_LOST.value}
    condition |= {"message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}
    play.report(WAREHOUSE, NAME, {"conditions": [condition]})


def reset(cluster: Cluster) -> None:
    CredentialsReset(warehouses=Warehouses(cluster=cluster), name=NAME).reset()


def pods(cluster: Cluster) -> list[str]:
    found = cluster.list(POD, NAMESPACE, labels={WAREHOUSE_LABEL: NAME})
    return sorted(each["metadata"]["name"] for each in found)


def test_it_refuses_while_the_controller_may_restore_the_secret(play: Play) -> None:
    cluster = Cluster(play.client)
    with pytest.raises(OperationError, match="does not report lost credentials"):
        reset(cluster)
    assert (cluster.find(SECRET, CREDENTIALS, NAMESPACE), pods(cluster)) == (None, sorted(APPS))


def test_new_internal_passwords_restart_all_servers_once(play: Play) -> None:
    cluster = Cluster(play.client)
    report_loss(play)
    reset(cluster)
    assert not lacking_in(cluster.get(SECRET, CREDENTIALS, NAMESPACE)["data"])
    assert pods(cluster) == [KEEPER_APP]
    with pytest.raises(OperationError):
        reset(cluster)


def test_only_what_is_lost_is_replaced(play: Play) -> None:
    cluster = Cluster(play.client)
    kept = dict.fromkeys(("default_password", "interserver_password", "cluster_secret"), "a2VwdA==")
    meta = {"name": CREDENTIALS, "namespace": NAMESPACE}
    cluster.create(SECRET, {"apiVersion": "v1", "kind": "Secret", "metadata": meta, "data": kept})
    report_loss(play)
    reset(cluster)
    data = cluster.get(SECRET, CREDENTIALS, NAMESPACE)["data"]
    assert (lacking_in(data), pods(cluster)) == ((), sorted(APPS))
    assert kept.items() <= data.items()
