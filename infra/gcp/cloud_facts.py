"""Values that the cluster layers get from the Google Cloud layers."""

import pulumi

from clickhouse_byoc.components.gcp.cloud import cloud_dns, gcp_cloud, gcs
from clickhouse_byoc.components.gcp.service_agents import KeyPurpose
from clickhouse_byoc.components.kubernetes.cloud import KeyService
from clickhouse_byoc.components.kubernetes.deployment import Addresses
from clickhouse_byoc.components.kubernetes.monitoring.args import TelemetryArgs
from clickhouse_byoc.components.kubernetes.platform import Buckets
from clickhouse_byoc.contract.separation import is_from_pool
from clickhouse_byoc.infra.cloud_facts import CloudFacts, PrivateService
from clickhouse_byoc.infra.config.gcp.node_pools import disk_type, workload_room
from clickhouse_byoc.infra.config.gcp.private_service_connect import private_dns_name
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.gcp import scope
from clickhouse_byoc.infra.gcp.layers import Layers
from clickhouse_byoc.permissions.gcp.deployment import OPENER
from clickhouse_byoc.permissions.names import BucketPurpose


def cloud_facts(
    config: GcpStackConfig, layers: Layers, cert_manager: tuple[pulumi.Resource, ...]
) -> CloudFacts:
    buckets, network = layers.storage.bucket_names, config.network
    disks = disk_type(config.cluster.node_pools)
    assert disks is not None  # checked with the configuration
    zone = config.endpoints.dns_zone
    return CloudFacts(
        cloud=gcp_cloud(
            scope.scope(config),
            features=scope.features(config),
            identity=config.access.pod_identity,
            disk_type=disks.value,
            volumes_key=layers.encryption.key_names[KeyPurpose.VOLUMES],
        ),
        account=config.project,
        addresses=Addresses(
            vpc_cidrs=(str(network.cidr),),
            service_cidr=str(network.services_cidr),
            pod_cidr=str(network.pods_cidr),
        ),
        buckets=Buckets(
            data=buckets[BucketPurpose.DATA],
            backup=buckets[BucketPurpose.BACKUP],
            monitoring=buckets[BucketPurpose.MONITORING],
            deleted_objects_days=config.storage.soft_delete_days,
            backup_expiry_days=config.retention.backup_days,
            identities=tuple(
                (
                    name,
                    each.bucket_names[BucketPurpose.DATA],
                    each.bucket_names[BucketPurpose.BACKUP],
                )
                for name, each in layers.warehouses.items()
                if is_from_pool(name)
            ),
            warehouse_backups=tuple(
                each.bucket_names[BucketPurpose.BACKUP] for each in layers.warehouses.values()
            ),
        ),
        metrics_store=gcs(buckets[BucketPurpose.MONITORING]),
        private_networks=private_networks(config),
        private_service=private_service(config),
        data_keys=data_keys(config, layers),
        largest_replica_gib=workload_room(config.cluster.node_pools).fits,
        dns_solver=None if zone is None else cloud_dns(config.project, zone),
        readers=scope.reader(config),
        cert_manager=cert_manager,
        telemetry=TelemetryArgs(
            state_queue_url=config.monitoring.state_topic,
            state_writer=config.monitoring.state_service_account,
            usage_bucket=config.monitoring.usage_bucket,
            usage_writer=config.monitoring.usage_service_account,
        ),
    )


def private_networks(config: GcpStackConfig) -> tuple[str, ...]:
    network, offered = config.network, config.endpoints.private_service_connect
    peers = [str(cidr) for peering in config.peering for cidr in peering.cidrs]
    consumers = [] if offered is None else [str(offered.cidr)]
    return (str(network.cidr), str(network.pods_cidr), *peers, *consumers)


def private_service(config: GcpStackConfig) -> PrivateService | None:
    if config.endpoints.private_service_connect is None:
        return None
    return PrivateService(domain=private_dns_name(config), waits_for_load_balancer=True)


def data_keys(config: GcpStackConfig, layers: Layers) -> KeyService | None:
    if not config.encryption.tde:
        return None
    key = layers.encryption.key_names[KeyPurpose.TDE]
    return KeyService(key=key, opener=layers.emails[OPENER])
