"""The genuine kube-state-metrics has all series that rules and panels use, with its own rights."""

import re

import httpx2
import pytest
import yaml

from clickhouse_byoc.components.kubernetes.monitoring.alerts import ALERTS
from clickhouse_byoc.components.kubernetes.monitoring.recordings import RECORDINGS
from clickhouse_byoc.panels.boards import BOARDS
from tests.components.kubernetes.baseline import containers, everything, found
from tests.components.kubernetes.processes import in_folder, started
from tests.programs import program
from tests.waiting import wait_for

pytestmark = pytest.mark.cluster

USED = {
    name
    for text in (
        *(rule.expression for rule in (*ALERTS, *RECORDINGS)),
        *(line.expression for board in BOARDS for panel in board.panels for line in panel.lines),
    )
    for name in re.findall(r"\bkube_(?:pod|persistent|deploy|stateful)\w+", text)
}


def names_of(url: str) -> set[str]:
    try:
        return set(
            re.findall(r"^# TYPE (\S+)", httpx2.get(url, trust_env=False).text, re.MULTILINE)
        )
    except httpx2.HTTPError:
        return set()


def make_objects(cluster):
    """A pod that was killed once, and a claim: series without an object do not appear."""
    ended = {"exitCode": 137, "reason": "OOMKilled"}
    container = {
        "name": "main", "image": "x:1", "imageID": "", "ready": True, "restartCount": 1,
        "state": {"running": {}}, "lastState": {"terminated": ended},
    }  # fmt: skip
    status = {
        "phase": "Running",
        "conditions": [{"type": "Ready", "status": "True"}],
        "containerStatuses": [container],
    }
    place = {"namespace": "clickhouse", "name": "killed-once"}
    pods = "/api/v1/namespaces/clickhouse/pods"
    context = {
        "runAsNonRoot": True, "runAsUser": 1000, "allowPrivilegeEscalation": False,
        "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"},
    }  # fmt: skip
    spec = {
        "serviceAccountName": "clickhouse-server",
        "containers": [{"name": "main", "image": "x:1", "securityContext": context}],
    }
    cluster.create(pods, {"apiVersion": "v1", "kind": "Pod", "metadata": place, "spec": spec})
    patched = cluster.http.patch(
        f"{pods}/killed-once/status",
        json={"status": status},
        headers={"Content-Type": "application/merge-patch+json"},
    )
    cluster.answered(patched)
    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    claims = "/api/v1/namespaces/clickhouse/persistentvolumeclaims"
    cluster.create(
        claims,
        {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": place, "spec": claim},
    )


def test_all_series_that_we_use_exist(cluster, kube_api, tmp_path):
    exporter = program("kube-state-metrics")
    address = f"127.{kube_api.block}.64.11"
    (container,) = containers(found(everything(), "Deployment", "kube-state-metrics"))
    folder = tmp_path / "etc" / "kube-state-metrics"
    folder.mkdir(parents=True)
    for name, text in found(everything(), "ConfigMap", "kube-state-metrics")["data"].items():
        (folder / name).write_text(text)
    config = yaml.safe_load(kube_api.kubeconfig.read_text())
    config["users"][0]["user"] = {"token": cluster.token("byoc-monitoring", "kube-state-metrics")}
    (tmp_path / "kubeconfig").write_text(yaml.safe_dump(config))
    arguments = in_folder(container["args"], tmp_path, {"LISTEN_ADDRESS": address})
    argv = [exporter, *arguments, f"--kubeconfig={tmp_path}/kubeconfig"]
    make_objects(cluster)
    log = tmp_path / "log"
    with started(argv, {}, log):
        wait_for(
            lambda: names_of(f"http://{address}:8080/metrics") >= USED,
            within_s=30,
            what=f"all of {sorted(USED)}",
        )
    assert "forbidden" not in log.read_text()
