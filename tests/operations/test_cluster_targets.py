"""`byoc refresh --cluster` must read nothing else, because shrunk access allows no more."""

from fnmatch import fnmatchcase

import pytest

from clickhouse_byoc.operations.deployments.protection import CLUSTER_URNS


@pytest.mark.parametrize(
    ("type_", "is_target"),
    [
        ("byoc:aws:Cluster$aws:eks/cluster:Cluster", True),
        ("byoc:gcp:Cluster$gcp:container/cluster:Cluster", True),
        ("byoc:azure:Cluster$azure:containerservice/kubernetesCluster:KubernetesCluster", True),
        ("byoc:aws:Cluster$aws:eks/nodeGroup:NodeGroup", False),
        ("byoc:aws:Storage$aws:s3/bucket:Bucket", False),
    ],
)
def test_only_the_cluster_is_a_target(type_, is_target):
    urn = f"urn:pulumi:acme::clickhouse-byoc::{type_}::name"
    assert any(fnmatchcase(urn, pattern) for pattern in CLUSTER_URNS) is is_target
