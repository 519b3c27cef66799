"""`byoc service logs --since --grep`, from the kubelet's files to sorted lines."""

from datetime import timedelta

import pytest
from lightkube import Client, KubeConfig

from clickhouse_byoc.contract.names import REPLICA_LABEL, SERVICE_LABEL, WAREHOUSE_LABEL
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.pod_logs import LogQuery
from clickhouse_byoc.operations.services.logs import ServiceLogs
from clickhouse_byoc.operations.services.view import service_view
from tests.local.kubelet.cluster import FOREVER, shell

pytestmark = pytest.mark.cluster


def test_lines_of_all_replicas_are_found_in_order_of_time(new_kubelet, kube_api):
    _, cluster = new_kubelet()
    service = {SERVICE_LABEL: "primary", WAREHOUSE_LABEL: "main"}
    for replica in ("a1", "b2"):
        script = f"echo wanted by {replica}; echo other; {FOREVER}"
        labels = service | {REPLICA_LABEL: replica}
        cluster.create(cluster.pod(replica, shell(script), labels=labels))
        cluster.wait_logs(replica, "other")
    view = service_view(
        {
            "metadata": {"name": "primary", "namespace": cluster.namespace},
            "spec": {
                "warehouse": "main",
                "role": "primary",
                "replicas": 2,
                "memory": {"minGib": 8, "maxGib": 8},
            },
        }
    )
    client = Client(KubeConfig.from_file(kube_api.kubeconfig))
    logs = ServiceLogs(cluster=Cluster(client), view=view)
    found = logs.search(LogQuery(since=timedelta(minutes=10), text="WANTED", most=10))
    assert [(line.replica, line.text) for line in found] == [
        ("a1", "wanted by a1"),
        ("b2", "wanted by b2"),
    ]
    assert found[0].time < found[1].time
