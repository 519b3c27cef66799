"""Values that the cluster layers get from the AWS layers."""

import os
from collections.abc import Mapping

import pulumi

from clickhouse_byoc.components.aws.cloud import auto_scaling_groups, aws_cloud, route53, s3
from clickhouse_byoc.components.aws.key_policies import KeyPurpose
from clickhouse_byoc.components.aws.load_balancers import LoadBalancerController
from clickhouse_byoc.components.aws.storage import days_of_copies
from clickhouse_byoc.components.kubernetes.cloud import DnsSolver, KeyService, NodeGroups
from clickhouse_byoc.components.kubernetes.deployment import Addresses
from clickhouse_byoc.components.kubernetes.monitoring import TelemetryArgs
from clickhouse_byoc.components.kubernetes.platform import Buckets
from clickhouse_byoc.infra.aws import scope
from clickhouse_byoc.infra.aws.layers import Layers
from clickhouse_byoc.infra.cloud_facts import CloudFacts, PrivateService
from clickhouse_byoc.infra.config.aws.node_fit import workload_room
from clickhouse_byoc.infra.config.aws.private_link import private_dns_name
from clickhouse_byoc.infra.config.node_autoscaler import NodeAutoscaler
from clickhouse_byoc.infra.config.platform import LoadBalancers
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.permissions.aws.reading import READERS
from clickhouse_byoc.permissions.names import BucketPurpose

CONTROLLERS = {
    LoadBalancers.CLOUD_PROVIDER: LoadBalancerController.CLOUD_PROVIDER,
    LoadBalancers.CONTROLLER: LoadBalancerController.AWS_LOAD_BALANCER_CONTROLLER,
}


def cloud_facts(config: AwsStackConfig, layers: Layers) -> CloudFacts:
    buckets, keys = layers.storage.bucket_names, layers.encryption.key_arns
    endpoint_url = s3_endpoint(config.region, os.environ)
    return CloudFacts(
        cloud=aws_cloud(
            config.name,
            volumes_key_arn=keys[KeyPurpose.VOLUMES],
            controller=CONTROLLERS[config.endpoints.load_balancers],
            tags=config.tags,
        ),
        account=config.account,
        addresses=addresses(config),
        buckets=Buckets(
            data=buckets[BucketPurpose.DATA],
            backup=buckets[BucketPurpose.BACKUP],
            monitoring=buckets[BucketPurpose.MONITORING],
            identities=tuple(
                (each, buckets[BucketPurpose.DATA], buckets[BucketPurpose.BACKUP])
                for each in layers.pool
            ),
            deleted_objects_days=config.retention.noncurrent_days
            if config.storage.versioning
            else 0,
            backup_expiry_days=config.retention.backup_days,
            backup_copy_days=days_of_copies(replica.expiry_days, config.retention.backup_days)
            if (replica := config.storage.backup_replica)
            else 0,
        ),
        metrics_store=s3(buckets[BucketPurpose.MONITORING], config.region, endpoint_url),
        private_networks=private_networks(config),
        data_keys=data_keys(config, keys),
        node_groups=node_groups(config),
        kubernetes_version=layers.cluster.version,
        largest_replica_gib=room.fits if (room := workload_room(config)) else None,
        dns_solver=dns_solver(config),
        private_service=private_service(config),
        readers=READERS if scope.reading_entry(config) else None,
        cert_manager=(layers.cluster.late_addons,),
        telemetry=telemetry(config),
    )


def addresses(config: AwsStackConfig) -> Addresses:
    return Addresses(
        vpc_cidrs=(str(config.network.cidr),), service_cidr=str(config.cluster.service_cidr)
    )


def telemetry(config: AwsStackConfig) -> TelemetryArgs:
    monitoring = config.monitoring
    return TelemetryArgs(
        state_queue_url=monitoring.state_queue_url,
        state_writer=monitoring.state_role_arn,
        usage_bucket=monitoring.usage_bucket,
        usage_writer=monitoring.usage_role_arn,
    )


def s3_endpoint(region: str, environment: Mapping[str, str]) -> str:
    """The S3 endpoint as AWS SDKs choose it: environment variables first, then the region."""
    return (
        environment.get("AWS_ENDPOINT_URL_S3")
        or environment.get("AWS_ENDPOINT_URL")
        or f"https://s3.{region}.amazonaws.com"
    )


def private_networks(config: AwsStackConfig) -> tuple[str, ...]:
    peers = (cidr for peer in config.peering for cidr in peer.cidrs)
    return tuple(map(str, (config.network.cidr, *peers)))


def data_keys(
    config: AwsStackConfig, key_arns: Mapping[KeyPurpose, pulumi.Output[str]]
) -> KeyService | None:
    if not config.encryption.tde:
        return None
    return KeyService(
        key=key_arns[KeyPurpose.TDE], opener=scope.scope(config).role_arn("tde-delegate")
    )


def node_groups(config: AwsStackConfig) -> NodeGroups | None:
    if config.cluster.autoscaling is not NodeAutoscaler.CLUSTER_AUTOSCALER:
        return None
    return auto_scaling_groups(scope.scope(config).cluster_name, config.region)


def dns_solver(config: AwsStackConfig) -> DnsSolver | None:
    zone = config.endpoints.hosted_zone_id
    return None if zone is None else route53(zone, config.region)


def private_service(config: AwsStackConfig) -> PrivateService | None:
    link = config.endpoints.private_link
    if link is None:
        return None
    return PrivateService(
        domain=private_dns_name(config), waits_for_load_balancer=link.load_balancer_arn is None
    )
