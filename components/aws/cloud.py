"""AWS values for the Kubernetes components."""

from collections.abc import Mapping
from urllib.parse import urlsplit

import pulumi

from clickhouse_byoc.clouds.aws.servers import ENDPOINT
from clickhouse_byoc.components.aws.load_balancers import LoadBalancerController, load_balancers
from clickhouse_byoc.components.aws.tags import tags_for_cluster
from clickhouse_byoc.components.kubernetes.cloud import (
    Cloud,
    DnsSolver,
    NodeGroups,
    ObjectStore,
    PodIdentity,
    StorageClass,
)

POD_IDENTITY_AGENT = "169.254.170.23/32"


def aws_cloud(
    deployment: str,
    *,
    volumes_key_arn: pulumi.Input[str] | None = None,
    controller: LoadBalancerController = LoadBalancerController.CLOUD_PROVIDER,
    tags: Mapping[str, pulumi.Input[str]] | None = None,
) -> Cloud:
    """Returns the `cloud` of an EKS cluster for the name `deployment`. Volumes get the account's
    default key without `volumes_key_arn`. `controller` creates load balancers, with your `tags`."""
    owner = pulumi.Output.from_input(dict(tags)).apply(tags_for_cluster) if tags else None
    return Cloud(
        name="aws",
        pod_identity=PodIdentity(agent=POD_IDENTITY_AGENT),
        storage_class=storage_class(volumes_key_arn),
        load_balancers=load_balancers(deployment, controller, owner),
        owner_tags=owner,
    )


def storage_class(key_arn: pulumi.Input[str] | None) -> StorageClass:
    key = {"kmsKeyId": key_arn} if key_arn is not None else {}
    return StorageClass(
        name="gp3",
        provisioner="ebs.csi.aws.com",
        parameters={"type": "gp3", "encrypted": "true", **key},
        performance={"throughput": "{mib_s}", "iops": "{iops}"},
    )


def route53(hosted_zone_id: pulumi.Input[str], region: str) -> DnsSolver:
    settings = {"region": region, "hostedZoneID": hosted_zone_id}
    return DnsSolver(provider="route53", settings=settings)


def s3(bucket: pulumi.Input[str], region: str, endpoint_url: str | None = None) -> ObjectStore:
    """Returns the value of `thanos` for a bucket of S3. `endpoint_url` replaces the region's."""
    endpoint = urlsplit(endpoint_url or ENDPOINT.format(region=region))
    return ObjectStore(
        type="S3",
        bucket=bucket,
        settings={
            "region": region,
            "endpoint": endpoint.netloc,
            "insecure": endpoint.scheme == "http",
            "aws_sdk_auth": True,
        },
    )


def auto_scaling_groups(cluster_name: str, region: str) -> NodeGroups:
    """Selects only groups that EKS has tagged for this cluster."""
    tags = f"k8s.io/cluster-autoscaler/enabled,k8s.io/cluster-autoscaler/{cluster_name}=owned"
    return NodeGroups(
        flags=(
            "--cloud-provider=aws",
            f"--cluster-name={cluster_name}",
            f"--node-group-auto-discovery=asg:tag={tags}",
        ),
        environment={"AWS_REGION": region},
    )
