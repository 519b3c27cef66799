"""Monitoring and the router alone, on an API server that has objects of a team."""

from lightkube import Client, KubeConfig
from lightkube.models.meta_v1 import ObjectMeta
from lightkube.resources.apps_v1 import Deployment, StatefulSet
from lightkube.resources.storage_v1 import StorageClass

from tests.pipeline.provider_project import HEAD, project

__all__ = ["project"]

DEFAULT = "storageclass.kubernetes.io/is-default-class"
ALONE = """
    from clickhouse_byoc import aws

    own = aws.ClusterDescription(
        name="acme",
        cloud=aws.aws_cloud("acme"),
        region="us-east-1",
        account="111111111111",
        addresses=aws.Addresses(vpc_cidrs=("10.0.0.0/16",), service_cidr="172.20.0.0/16"),
        features=frozenset({aws.ClusterFeature.MONITORING, aws.ClusterFeature.TAILSCALE}),
        images={"control": "registry.example.com/control:9.0.0"},
    )
    inside = pulumi.ResourceOptions(providers=[kube])
    base = aws.Foundation("base", aws.FoundationArgs(deployment=own), inside)
    common = {"deployment": own, "after": (base,), "await_workloads": False}
    aws.Monitoring("metrics", aws.MonitoringArgs(**common), inside)
    router = aws.SubnetRouterArgs(routes=("172.20.0.0/16",), auth_key="tskey-auth-x", **common)
    aws.SubnetRouter("router", router, inside)
"""


def test_the_cluster_accepts_them_and_keeps_its_default_class(project, kube_api):
    kube = Client(KubeConfig.from_file(kube_api.kubeconfig))
    metadata = ObjectMeta(name="gp3", annotations={DEFAULT: "true"})
    teams = kube.create(StorageClass(metadata=metadata, provisioner="example.com/disks"))
    try:
        project.write(HEAD + ALONE)
        project.up().check()
        assert kube.get(Deployment, "tailscale", namespace="byoc-tailscale")
        assert kube.get(StatefulSet, "prometheus", namespace="byoc-monitoring")
        classes = kube.list(StorageClass)
        assert [each for each in classes if each.metadata.annotations[DEFAULT] == "true"] == [teams]
        project.up("--expect-no-changes").check()
        project.run("destroy", "--yes", "--skip-preview").check()
        assert list(kube.list(StorageClass)) == [teams]
    finally:
        kube.delete(StorageClass, "gp3")
