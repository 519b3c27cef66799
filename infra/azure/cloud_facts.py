"""Values that the cluster layers get from the Azure layers."""

from collections.abc import Mapping

import pulumi

from clickhouse_byoc.components.azure import cloud
from clickhouse_byoc.components.azure.encryption import KeyPurpose
from clickhouse_byoc.components.azure.network import LINK
from clickhouse_byoc.components.kubernetes.cloud import KeyService
from clickhouse_byoc.components.kubernetes.deployment import Addresses
from clickhouse_byoc.components.kubernetes.monitoring.args import TelemetryArgs
from clickhouse_byoc.components.kubernetes.names import ServiceAccount
from clickhouse_byoc.components.kubernetes.platform import Buckets
from clickhouse_byoc.contract.separation import is_from_pool
from clickhouse_byoc.infra.azure.connections import ranges
from clickhouse_byoc.infra.azure.layers import Layers
from clickhouse_byoc.infra.cloud_facts import CloudFacts, PrivateService
from clickhouse_byoc.infra.config.azure.endpoints import LINK_SUBDOMAIN
from clickhouse_byoc.infra.config.azure.node_pools import workload_room
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.permissions.azure.deployment import DNS, OPENER
from clickhouse_byoc.permissions.azure.names import ResourceId, Scope
from clickhouse_byoc.permissions.names import BucketPurpose


def cloud_facts(
    config: AzureStackConfig, layers: Layers, cert_manager: tuple[pulumi.Resource, ...]
) -> CloudFacts:
    network, buckets, scope = config.network, layers.storage.buckets, layers.group.scope
    metrics, zone = buckets[BucketPurpose.MONITORING], config.endpoints.dns_zone
    solver, disk_key = layers.identities.get(DNS), layers.encryption.disk_key
    peers = (cidr for peering in config.peering for cidr in peering.cidrs)
    clients = (network.cidr, network.pods_cidr, *peers, ranges(config).get(LINK))
    return CloudFacts(
        cloud=cloud.azure_cloud(
            identity_annotations(config, layers),
            cloud.storage_class(
                config.cluster.disk_type, disk_key and disk_key.encryption_set, config.tags
            ),
            cloud.load_balancers(scope, network.cidr, link_annotations(config, scope)),
        ),
        account=config.subscription,
        addresses=Addresses(
            vpc_cidrs=(str(network.cidr), str(network.api_cidr)),
            service_cidr=str(network.services_cidr),
            pod_cidr=str(network.pods_cidr),
        ),
        buckets=Buckets(
            data=buckets[BucketPurpose.DATA].name,
            backup=buckets[BucketPurpose.BACKUP].name,
            monitoring=metrics.name,
            deleted_objects_days=config.storage.soft_delete_days,
            backup_expiry_days=config.retention.backup_days,
            identities=tuple(
                (name, each[BucketPurpose.DATA].name, each[BucketPurpose.BACKUP].name)
                for name, each in layers.storage.warehouse_buckets.items()
                if is_from_pool(name)
            ),
            warehouse_backups=tuple(
                each[BucketPurpose.BACKUP].name
                for each in layers.storage.warehouse_buckets.values()
            ),
        ),
        metrics_store=cloud.blob_store(metrics.account, metrics.container),
        private_networks=tuple(str(cidr) for cidr in clients if cidr is not None),
        private_service=private_service(config),
        data_keys=data_keys(layers),
        largest_replica_gib=workload_room(config.cluster.node_pools).fits,
        dns_solver=cloud.azure_dns(zone, solver.client_id) if zone and solver else None,
        readers=config.access.reader_id,
        cert_manager=cert_manager,
        telemetry=TelemetryArgs(
            state_queue_url=config.monitoring.state_queue,
            usage_bucket=config.monitoring.usage_bucket,
        ),
    )


def identity_annotations(
    config: AzureStackConfig, layers: Layers
) -> dict[ServiceAccount, Mapping[str, pulumi.Input[str]]]:
    """Servers ask for the opener of data keys by its client ID. The pods that send telemetry act as
    the operator's identities, which trust the cluster's tokens."""
    ours: dict[ServiceAccount, Mapping[str, pulumi.Input[str]]] = {
        ServiceAccount(account.name): {cloud.CLIENT_ID: identity.client_id}
        for suffix, identity in layers.identities.items()
        for account in identity.definition.used_by
        if suffix != OPENER and account.name in set(ServiceAccount)
    }
    monitoring = config.monitoring
    tenant = monitoring.operator_tenant or config.tenant
    return ours | {
        account: {cloud.CLIENT_ID: client_id, cloud.TENANT_ID: tenant}
        for account, client_id in (
            (ServiceAccount.STATE_EXPORTER, monitoring.state_client_id),
            (ServiceAccount.USAGE_SCRAPER, monitoring.usage_client_id),
        )
        if client_id is not None
    }


def link_annotations(config: AzureStackConfig, scope: Scope) -> dict[str, str]:
    if (link := config.endpoints.private_link) is None:
        return {}
    subnet = LINK if link.subnet is None else ResourceId.parse(link.subnet).names[-1]
    return cloud.link_service(scope, subnet, link.allowed_subscriptions)


def private_service(config: AzureStackConfig) -> PrivateService | None:
    if config.endpoints.private_link is None:
        return None
    domain = f"{LINK_SUBDOMAIN}.{config.endpoints.domain}"
    return PrivateService(domain=domain, waits_for_load_balancer=True)


def data_keys(layers: Layers) -> KeyService | None:
    key = layers.encryption.keys.get(KeyPurpose.TDE)
    return key and KeyService(key=key.url, opener=layers.identities[OPENER].client_id)
