"""The Google Cloud layers of a deployment, created from its configuration."""

from collections.abc import Mapping
from datetime import timedelta
from typing import NamedTuple

import pulumi

from clickhouse_byoc.components.gcp.accounts import Accounts, AccountsArgs, Grants, GrantsArgs
from clickhouse_byoc.components.gcp.bucket import Lifecycle, Removal
from clickhouse_byoc.components.gcp.cluster import Cluster, ClusterArgs
from clickhouse_byoc.components.gcp.data_keys import DataKeys, DataKeysArgs
from clickhouse_byoc.components.gcp.encryption import Encryption, EncryptionArgs
from clickhouse_byoc.components.gcp.maintenance import Exclusion, Window
from clickhouse_byoc.components.gcp.network import Network, NetworkArgs
from clickhouse_byoc.components.gcp.node_pool import NodePool, Taint
from clickhouse_byoc.components.gcp.own_network import OwnNetwork, OwnNetworkArgs
from clickhouse_byoc.components.gcp.service_agents import (
    KeyPurpose,
    find_project_number,
    find_service_agents,
)
from clickhouse_byoc.components.gcp.storage import Storage, StorageArgs
from clickhouse_byoc.components.gcp.warehouse_storage import WarehouseStorage, WarehouseStorageArgs
from clickhouse_byoc.components.kubernetes.names import Pool
from clickhouse_byoc.components.kubernetes.server_accounts import server_account
from clickhouse_byoc.infra.config.gcp.cluster import ExclusionScope, MaintenanceWindowConfig
from clickhouse_byoc.infra.config.gcp.network import FlowLogs, zones_of
from clickhouse_byoc.infra.config.gcp.node_pools import NodePoolConfig, disk_type
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.config.node_pools import Architecture, TaintEffect
from clickhouse_byoc.infra.gcp import scope
from clickhouse_byoc.infra.identity_pool import find_pool
from clickhouse_byoc.infra.nesting import nested_name
from clickhouse_byoc.infra.operation import is_destroy
from clickhouse_byoc.permissions.gcp.deployment import (
    COLLECTOR,
    CONTROLLER,
    OPENER,
    SERVER,
    IdentityKind,
    created_accounts,
)

FLOW_LOG_SHARES = {FlowLogs.ALL: 1.0, FlowLogs.SAMPLED: 0.5, FlowLogs.NONE: 0.0}
TAINT_EFFECTS = {
    TaintEffect.NO_SCHEDULE: "NO_SCHEDULE",
    TaintEffect.PREFER_NO_SCHEDULE: "PREFER_NO_SCHEDULE",
    TaintEffect.NO_EXECUTE: "NO_EXECUTE",
}
EXCLUSION_SCOPES = {
    ExclusionScope.NO_UPGRADES: "NO_UPGRADES",
    ExclusionScope.NO_MINOR_UPGRADES: "NO_MINOR_UPGRADES",
    ExclusionScope.NO_MINOR_OR_NODE_UPGRADES: "NO_MINOR_OR_NODE_UPGRADES",
}


class Layers(NamedTuple):
    emails: Mapping[str, pulumi.Output[str]]
    encryption: Encryption
    network: Network | OwnNetwork
    storage: Storage
    cluster: Cluster
    grants: Grants
    warehouses: Mapping[str, WarehouseStorage]
    """Storage of warehouses that have their own buckets, and of the accounts of the pool."""
    data_keys: DataKeys | None


def create_layers(
    config: GcpStackConfig,
    provider: pulumi.ProviderResource,
    opts: pulumi.ResourceOptions | None = None,
) -> Layers:
    opts = pulumi.ResourceOptions.merge(opts, pulumi.ResourceOptions(providers=[provider]))
    number = find_project_number(config.project, pulumi.InvokeOptions(provider=provider))
    emails = create_accounts(config, opts)
    encryption = create_encryption(config, provider, opts)
    network = create_network(config, opts)
    storage = create_storage(config, encryption, opts)
    cluster = create_cluster(config, emails, encryption, network, opts)
    grants = Grants(
        nested_name("grants", opts),
        GrantsArgs(
            scope=scope.scope(config),
            features=scope.features(config),
            emails=emails,
            bucket_names=storage.bucket_names,
            dns_zone=config.endpoints.dns_zone,
            workload_pool=cluster.workload_pool,
            project_number=number,
        ),
        opts,
    )
    # An onboarding stack creates no service accounts for warehouses.
    kind = config.access.pod_identity if scope.makes_accounts(config) else IdentityKind.DIRECT
    warehouses = {
        name: WarehouseStorage(
            nested_name(f"warehouse-{name}", opts),
            WarehouseStorageArgs(
                warehouse=name,
                storage=storage_args(config, encryption),
                user=server_account(name),
                controller=grants.members[CONTROLLER],
                collector=grants.members[COLLECTOR],
                workload_pool=cluster.workload_pool,
                project_number=number,
                pod_identity=kind,
            ),
            opts,
        )
        for name in (*config.storage.warehouse_buckets, *find_pool(config, opts))
    }
    data_keys = create_data_keys(config, emails, encryption, grants, warehouses, opts)
    return Layers(emails, encryption, network, storage, cluster, grants, warehouses, data_keys)


def create_data_keys(
    config: GcpStackConfig,
    emails: Mapping[str, pulumi.Output[str]],
    encryption: Encryption,
    grants: Grants,
    warehouses: Mapping[str, WarehouseStorage],
    opts: pulumi.ResourceOptions,
) -> DataKeys | None:
    if not config.encryption.tde:
        return None
    own = {f"warehouse-{name}": made.member for name, made in warehouses.items()}
    return DataKeys(
        nested_name("data-keys", opts),
        DataKeysArgs(
            project=config.project,
            key_name=None
            if scope.owner_admits_to_keys(config)
            else encryption.key_names[KeyPurpose.TDE],
            opener=emails[OPENER],
            controller=grants.members[CONTROLLER],
            servers={SERVER: grants.members[SERVER], **own},
        ),
        opts,
    )


def create_accounts(
    config: GcpStackConfig,
    opts: pulumi.ResourceOptions,
    creators_of_nodes: Mapping[str, pulumi.Output[str]] | None = None,
    after: tuple[pulumi.Resource, ...] = (),
) -> Mapping[str, pulumi.Output[str]]:
    """Returns the emails by suffix. Accounts of the onboarding stack are referenced, not
    created."""
    of, features, identity = scope.scope(config), scope.features(config), config.access.pod_identity
    if scope.makes_accounts(config):
        args = AccountsArgs(
            scope=of,
            features=features,
            pod_identity=identity,
            creators_of_nodes=creators_of_nodes or {},
            after=after,
        )
        return Accounts(nested_name("accounts", opts), args, opts).emails
    return {
        account.suffix: pulumi.Output.from_input(of.account_email(account.suffix))
        for account in created_accounts(features, identity)
    }


def create_encryption(
    config: GcpStackConfig, provider: pulumi.ProviderResource, opts: pulumi.ResourceOptions
) -> Encryption:
    encryption, by_owner = config.encryption, scope.owner_admits_to_keys(config)
    invoking = pulumi.InvokeOptions(provider=provider)
    return Encryption(
        nested_name("encryption", opts),
        EncryptionArgs(
            scope=scope.scope(config),
            labels=scope.labels(config),
            agents={} if by_owner else find_service_agents(config.project, invoking),
            data_keys=encryption.tde,
            own_keys={KeyPurpose(purpose): name for purpose, name in encryption.own_keys.items()},
            key_ring=encryption.key_ring,
            rotation=timedelta(days=encryption.rotation_days),
            deletion_window=timedelta(days=encryption.deletion_window_days),
            protect_keys=opts.protect is not False and not is_destroy(),
        ),
        opts,
    )


def create_network(config: GcpStackConfig, opts: pulumi.ResourceOptions) -> Network | OwnNetwork:
    network, of = config.network, scope.scope(config)
    if network.vpc is not None:
        return OwnNetwork(
            nested_name("network", opts),
            OwnNetworkArgs(
                scope=of,
                network=network.vpc.name,
                subnetwork=network.vpc.subnetwork,
                pods_range=network.vpc.pods_range,
                services_range=network.vpc.services_range,
                host_project=network.vpc.host_project,
            ),
            opts,
        )
    return Network(
        nested_name("network", opts),
        NetworkArgs(
            scope=of,
            labels=scope.labels(config),
            nodes=network.cidr,
            pods=network.pods_cidr,
            services=network.services_cidr,
            nat_addresses=network.nat_addresses,
            flow_log_share=FLOW_LOG_SHARES[network.flow_logs],
        ),
        opts,
    )


def create_storage(
    config: GcpStackConfig, encryption: Encryption, opts: pulumi.ResourceOptions
) -> Storage:
    return Storage(nested_name("storage", opts), storage_args(config, encryption), opts)


def storage_args(config: GcpStackConfig, encryption: Encryption) -> StorageArgs:
    storage, retention = config.storage, config.retention
    return StorageArgs(
        scope=scope.scope(config),
        labels=scope.labels(config),
        key_name=encryption.key_names[KeyPurpose.BUCKETS],
        removal=Removal(storage.removal.value),
        backups=Lifecycle(
            incomplete_upload_days=retention.incomplete_upload_days,
            expiry_days=retention.backup_days,
            nearline_days=storage.backup_nearline_days,
            coldline_days=storage.backup_coldline_days,
        ),
        metrics_days=retention.metrics_days,
        soft_delete_days=storage.soft_delete_days,
        backup_lock_days=storage.backup_lock_days,
    )


def create_cluster(
    config: GcpStackConfig,
    emails: Mapping[str, pulumi.Output[str]],
    encryption: Encryption,
    network: Network | OwnNetwork,
    opts: pulumi.ResourceOptions,
) -> Cluster:
    cluster, zones = config.cluster, zones_of(config)
    disks = disk_type(cluster.node_pools)
    assert disks is not None  # checked with the configuration
    return Cluster(
        nested_name("cluster", opts),
        ClusterArgs(
            scope=scope.scope(config),
            labels=scope.labels(config),
            subnet=network.subnet,
            zones=zones,
            release_channel=cluster.release_channel.value.upper(),
            version=cluster.version,
            max_pods=cluster.max_pods_per_node,
            window=window(cluster.maintenance_window),
            exclusions=tuple(
                Exclusion(
                    name=each.name,
                    first_day=each.first_day,
                    last_day=each.last_day,
                    scope=EXCLUSION_SCOPES[each.scope],
                )
                for each in cluster.maintenance_exclusions
            ),
            pools=tuple(node_pool(pool, zones, disks.value) for pool in cluster.node_pools),
            node_account=emails["node"],
            secrets_key=encryption.key_names[KeyPurpose.SECRETS],
            volumes_key=encryption.key_names[KeyPurpose.VOLUMES],
            deletion_protection=cluster.deletion_protection,
            accepts_kubernetes_tokens=cluster.api_accepts_kubernetes_tokens,
            service_account=config.access.service_account,
            after=network.egress,
        ),
        opts,
    )


def window(config: MaintenanceWindowConfig | None) -> Window | None:
    if config is None:
        return None
    return Window(
        weekdays=tuple(day.value[:2].upper() for day in config.weekdays),
        start_hour_utc=config.start_hour_utc,
        hours=config.hours,
    )


def node_pool(pool: NodePoolConfig, zones: tuple[str, ...], disks: str) -> NodePool:
    return NodePool(
        name=pool.name,
        purpose=Pool(pool.purpose.value),
        machine_type=pool.machine_type,
        zones=pool.zones or zones,
        min_nodes=pool.min_nodes,
        max_nodes=pool.max_nodes,
        volume_gib=pool.volume_gib,
        disk_type=disks,
        max_surge=pool.max_surge,
        max_unavailable=pool.max_unavailable,
        labels=pool.labels,
        is_arm=pool.shape.family.architecture is Architecture.ARM,
        taints=tuple(
            Taint(key=taint.key, value=taint.value, effect=TAINT_EFFECTS[taint.effect])
            for taint in pool.taints
        ),
    )
