"""A controller for another cloud than the deployment's."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest

from clickhouse_byoc.clouds.gcp.servers import gcs_servers
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.objects import deployment_from
from clickhouse_byoc.controller.kubernetes.cluster import KubernetesCluster
from tests.controller.memory_kube import MemoryKube


def cluster(facts: dict[str, str]) -> KubernetesCluster:
    kube = MemoryKube()
    meta = {"name": "deployment", "namespace": "byoc-system"}
    kube.put({"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": facts})
    return KubernetesCluster(
        kube, clock=lambda: datetime.now(UTC), server_cloud=lambda _: gcs_servers(), cloud="gcp"
    )


def test_it_refuses_to_configure_servers() -> None:
    with pytest.raises(ClusterError, match="use the control image for aws"):
        cluster({"cloud": "aws"}).deployment()


@pytest.mark.parametrize("facts", [{"cloud": "gcp"}, {}])
def test_its_own_cloud_is_accepted(facts: dict[str, str]) -> None:
    assert cluster(facts).deployment() == deployment_from(facts, gcs_servers())
