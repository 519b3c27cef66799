"""The Azure layers of a deployment, created from its configuration."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

import pulumi
from pulumi_azure import core

from clickhouse_byoc.components.azure.cluster import Cluster, ClusterArgs, Window
from clickhouse_byoc.components.azure.connections import Endpoint, Peering
from clickhouse_byoc.components.azure.encryption import Encryption, EncryptionArgs, KeyPurpose
from clickhouse_byoc.components.azure.group import Group
from clickhouse_byoc.components.azure.identities import (
    Identities,
    IdentitiesArgs,
    Identity,
    Places,
    Principal,
    WorkloadIdentity,
    WorkloadIdentityArgs,
)
from clickhouse_byoc.components.azure.network import NODES, Subnets
from clickhouse_byoc.components.azure.node_pool import NodePool
from clickhouse_byoc.components.azure.storage import Bucket, Storage, StorageArgs
from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.components.kubernetes.names import Pool
from clickhouse_byoc.components.kubernetes.server_accounts import server_account
from clickhouse_byoc.components.recorded import outputs_of, read_records
from clickhouse_byoc.infra.azure import scope
from clickhouse_byoc.infra.azure.connections import (
    create_endpoints,
    create_network,
    create_peerings,
)
from clickhouse_byoc.infra.azure.provider import Providers
from clickhouse_byoc.infra.config.azure.cluster import ClusterConfig
from clickhouse_byoc.infra.config.azure.network import Egress
from clickhouse_byoc.infra.config.azure.node_pools import AgentPool, agent_pools
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.config.azure.storage import MAX_FEDERATED_CREDENTIALS
from clickhouse_byoc.infra.config.azure.vm_sizes import MAX_PODS
from clickhouse_byoc.infra.config.removal import Removal
from clickhouse_byoc.infra.identity_pool import find_pool
from clickhouse_byoc.infra.nesting import nested_name
from clickhouse_byoc.infra.operation import is_destroy
from clickhouse_byoc.permissions.azure.deployment import (
    CLUSTER,
    KEYS,
    NODE,
    OPENER,
    SERVER,
    DeploymentIdentity,
    Place,
    needed_identities,
)
from clickhouse_byoc.permissions.names import BucketPurpose

CALLER = "caller"


class Layers(NamedTuple):
    group: Group
    identities: Mapping[str, Identity]
    subnets: Subnets
    encryption: Encryption
    storage: Storage
    cluster: Cluster
    peerings: Mapping[str, Peering]
    for_pods: tuple[pulumi.Resource, ...]
    """Roles, federated credentials and addresses, which must exist before the pods."""


def create_layers(
    config: AzureStackConfig, providers: Providers, opts: pulumi.ResourceOptions
) -> Layers:
    group, admins = create_group(config, opts), find_admins(config, providers)
    protect = opts.protect is not False and not is_destroy()
    separate = find_separate(config, opts)
    wanted = IdentitiesArgs(
        group=group,
        definitions=tuple(definitions(config, separate)),
        is_operated=config.access.is_operated,
    )
    identities = Identities(nested_name("identities", opts), wanted, opts).by_suffix
    subnets = create_network(config, group, opts)
    endpoints = tuple(create_endpoints(config, group, providers, opts))
    encryption = Encryption(
        nested_name("encryption", opts),
        replace(
            encryption_args(config, group, subnets, identities.get(KEYS)),
            officers=admins,
            protect_keys=protect,
        ),
        opts,
    )
    storage = Storage(
        nested_name("storage", opts),
        replace(storage_args(config, group, subnets, encryption), warehouses=separate),
        opts,
    )
    cluster = Cluster(
        nested_name("cluster", opts),
        replace(
            cluster_args(config, group, subnets, identities, endpoints),
            disk_key=encryption.disk_key,
            admins=admins,
            protect=protect,
        ),
        opts,
    )
    workloads = (
        WorkloadIdentity(
            nested_name(f"identity-{suffix}", opts),
            WorkloadIdentityArgs(
                scope=group.scope,
                identity=identity,
                places=pod_places(config, suffix, storage, encryption),
                issuer=cluster.issuer,
            ),
            opts,
        )
        for suffix, identity in identities.items()
        if identity.definition.used_by
    )
    peerings = create_peerings(config, group, subnets, providers, opts)
    for_pods = (*endpoints, *workloads)
    return Layers(group, identities, subnets, encryption, storage, cluster, peerings, for_pods)


def create_group(config: AzureStackConfig, opts: pulumi.ResourceOptions) -> Group:
    """With an operator, the onboarding has already created the group."""
    of, tags = scope.scope(config), scope.tags(config)
    if config.access.is_operated:
        return Group(scope=of, name=of.group, tags=tags)
    created = core.ResourceGroup(
        nested_name("group", opts), name=of.group, location=of.region, tags=tags, opts=opts
    )
    return Group(scope=of, name=created.name, tags=tags)


def find_admins(config: AzureStackConfig, providers: Providers) -> dict[str, Principal]:
    """Returns the principals that get roles on the cluster and keys. An operator's identities have
    theirs already."""
    if config.access.is_operated:
        return {}
    listed = (admin.split(":") for admin in config.access.admins)
    admins = {id_: Principal(id_, upper_first(kind)) for kind, id_ in listed}
    if (first := recorded_caller()) and (first in admins if admins else config.access.reader_id):
        # A role cannot be assigned twice, and a pipeline must not take the place of a person.
        others = {id_: each for id_, each in admins.items() if id_ != first}
        return {CALLER: Principal(first, None), **others}
    if admins:
        return admins
    invoking = pulumi.InvokeOutputOptions(provider=providers.of(config.subscription))
    return {CALLER: Principal(core.get_client_config_output(opts=invoking).object_id, None)}


def recorded_caller() -> str | None:
    """Returns the principal that has become the cluster's administrator by running `up`."""
    found = (held for urn, held in read_records().items() if urn.endswith(f"-admin-{CALLER}"))
    return next((outputs_of(held).get("principalId") for held in found), None)


def upper_first(word: str) -> str:
    return word[0].upper() + word[1:]


def warehouse_suffix(warehouse: str) -> str:
    """Returns the suffix of the identity of a warehouse that has its own buckets."""
    return f"{SERVER}-{warehouse}"


def find_separate(config: AzureStackConfig, opts: pulumi.ResourceOptions) -> tuple[str, ...]:
    """Returns the listed warehouses and the accounts of the pool, as far as the identity for data
    keys can trust them besides the shared account."""
    listed, most = config.storage.warehouse_buckets, MAX_FEDERATED_CREDENTIALS - 1
    names = (
        *listed,
        *find_pool(config, opts, most - len(listed) if config.encryption.tde else None),
    )
    if config.encryption.tde and len(names) > most:
        problem = f"allows at most {most} identities for warehouses, and there are {len(names)}"
        raise ConfigError("encryption.tde", problem)
    return names


def definitions(
    config: AzureStackConfig, separate: tuple[str, ...]
) -> Iterator[DeploymentIdentity]:
    accounts = {name: server_account(name) for name in separate}
    for each in needed_identities(scope.features(config)):
        is_opener = each.suffix == OPENER
        yield replace(each, used_by=(*each.used_by, *accounts.values())) if is_opener else each
        if each.suffix == SERVER:
            for name, account in accounts.items():
                yield replace(each, suffix=warehouse_suffix(name), used_by=(account,))


def pod_places(
    config: AzureStackConfig, suffix: str, storage: Storage, encryption: Encryption
) -> Places:
    """Servers get only the buckets of their own warehouses."""
    owned: dict[str, Mapping[BucketPurpose, Bucket]] = {
        SERVER: storage.buckets,
        **{warehouse_suffix(name): each for name, each in storage.warehouse_buckets.items()},
    }
    reachable = {suffix: owned[suffix]} if suffix in owned else owned
    places: dict[Place, Mapping[str, pulumi.Input[str]]] = {
        Place(purpose.value): {
            owner: buckets[purpose].id for owner, buckets in reachable.items() if purpose in buckets
        }
        for purpose in storage.buckets
    }
    places[Place.SERVER_ACCOUNTS] = {
        each.value: storage.buckets[each].account_id
        for each in (BucketPurpose.DATA, BucketPurpose.BACKUP)
    }
    if key := encryption.keys.get(KeyPurpose.TDE):
        places[Place.TDE_KEY] = {"key": key.id}
    if config.endpoints.dns_zone is not None and not config.access.is_operated:
        places[Place.DNS_ZONE] = {"zone": config.endpoints.dns_zone}
    return places


def encryption_args(
    config: AzureStackConfig, group: Group, subnets: Subnets, user: Identity | None
) -> EncryptionArgs:
    encryption = config.encryption
    return EncryptionArgs(
        group=group,
        tenant=config.tenant,
        created=tuple(map(KeyPurpose, encryption.created_keys)),
        own_keys={KeyPurpose(purpose): key for purpose, key in encryption.own_keys.items()},
        user=user,
        grants_own_keys=not config.access.is_operated,
        nodes_subnet=subnets.ids[NODES],
        allowed_cidrs=encryption.allowed_cidrs,
        rotation_days=encryption.rotation_days,
        deletion_window_days=encryption.deletion_window_days,
    )


def storage_args(
    config: AzureStackConfig, group: Group, subnets: Subnets, encryption: Encryption
) -> StorageArgs:
    storage = config.storage
    return StorageArgs(
        group=group,
        key=encryption.buckets_key,
        guarded=storage.removal is Removal.GUARDED,
        nodes_subnet=subnets.ids[NODES],
        allowed_cidrs=storage.allowed_cidrs,
        allowed_subnets=storage.allowed_subnets,
        soft_delete_days=storage.soft_delete_days,
        backup_days=config.retention.backup_days,
        backup_cool_days=storage.backup_cool_days,
        metrics_days=config.retention.metrics_days,
    )


def cluster_args(
    config: AzureStackConfig,
    group: Group,
    subnets: Subnets,
    identities: Mapping[str, Identity],
    endpoints: tuple[Endpoint, ...],
) -> ClusterArgs:
    cluster, network, access = config.cluster, config.network, config.access
    reserved = [each.reserved.id for each in endpoints if each.reserved]
    places: dict[Place, Mapping[str, pulumi.Input[str]]] = {
        Place.GROUP: {"own": group.id},
        Place.NODE_IDENTITY: {"own": identities[NODE].id},
        Place.PUBLIC_ADDRESS: {"own": reserved[0]} if reserved else {},
    }
    if network.vpc is None or not access.is_operated:
        places[Place.SUBNETS] = subnets.ids
    if cluster.registry is not None and not access.is_operated:
        places[Place.REGISTRY] = {"own": cluster.registry}
    by_firewall = network.vpc is not None and network.vpc.egress is Egress.ROUTE_TABLE
    groups = (admin.removeprefix("group:") for admin in access.admins)
    return ClusterArgs(
        group=group,
        tenant=config.tenant,
        version=cluster.wanted_version,
        keeps_version=not cluster.names_version,
        tier=cluster.tier.title(),
        automatic_upgrades=cluster.automatic_upgrades,
        window=window(cluster),
        subnets=subnets,
        outbound_type="userDefinedRouting" if by_firewall else "userAssignedNATGateway",
        pods=network.pods_cidr,
        services=network.services_cidr,
        api_allowed_cidrs=cluster.api_allowed_cidrs,
        identity=identities[CLUSTER],
        node_identity=identities[NODE],
        places=places,
        pools=[node_pool(each) for each in agent_pools(cluster.node_pools)],
        admin_groups=tuple(groups) if access.is_operated else (),
        client_id=access.client_id,
    )


def window(cluster: ClusterConfig) -> Window | None:
    if (chosen := cluster.maintenance_window) is None:
        return None
    return Window(
        weekday=chosen.weekday.name.title(),
        start_hour_utc=chosen.start_hour_utc,
        hours=chosen.hours,
        exclusions=tuple((e.first_day, e.last_day) for e in cluster.maintenance_exclusions),
    )


def node_pool(agent_pool: AgentPool) -> NodePool:
    pool = agent_pool.pool
    return NodePool(
        name=agent_pool.name,
        purpose=Pool(pool.purpose.value),
        vm_size=pool.vm_size,
        zones=agent_pool.zones,
        min_nodes=agent_pool.min_nodes,
        max_nodes=agent_pool.max_nodes,
        volume_gib=pool.volume_gib,
        max_pods=MAX_PODS,
        max_surge=pool.max_surge,
        labels=pool.labels,
        taints=tuple(f"{t.key}={t.value}:{upper_first(t.effect)}" for t in pool.taints),
    )
