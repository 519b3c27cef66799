"""Deploys to Azure."""

from typing import Any

import pulumi
import pulumi_azure

from clickhouse_byoc.components.azure.cloud import link_service_id
from clickhouse_byoc.components.azure.in_cluster import (
    CertManager,
    CertManagerArgs,
    ServerAccounts,
    ServerAccountsArgs,
)
from clickhouse_byoc.components.azure.network import NODES
from clickhouse_byoc.components.kubernetes.server_accounts import server_account
from clickhouse_byoc.infra.azure.cloud_facts import cloud_facts
from clickhouse_byoc.infra.azure.layers import Layers, create_layers, warehouse_suffix
from clickhouse_byoc.infra.azure.provider import Providers
from clickhouse_byoc.infra.azure.scope import TAG_PATHS
from clickhouse_byoc.infra.cluster_layers import (
    advertised_pattern,
    create_cluster_layers,
    deployment,
    endpoint_outputs,
)
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.ignored_tags import ignore_tags
from clickhouse_byoc.infra.kubernetes_provider import kubernetes_provider
from clickhouse_byoc.infra.log_store import all_warehouses
from clickhouse_byoc.infra.nesting import nested_name
from clickhouse_byoc.infra.registered import Registered
from clickhouse_byoc.infra.warehouses import create_warehouses
from clickhouse_byoc.permissions.azure.deployment import DNS
from clickhouse_byoc.permissions.names import BucketPurpose


def deploy(
    config: AzureStackConfig,
    provider: pulumi_azure.Provider,
    auth_key: pulumi.Output[str] | None,
    opts: pulumi.ResourceOptions | None = None,
) -> Registered:
    """Group, identities, network, encryption, storage and cluster, followed by the layers inside
    the cluster. `opts` has the component that they belong to, if there is one."""
    parent = opts.parent if opts else None
    layers, outputs = create_outside(config, provider, opts)
    # A peering may be the only way to the API server, so it is deleted after the objects.
    ready = (layers.cluster, *layers.for_pods, *layers.peerings.values())
    kubernetes = kubernetes_provider(
        layers.cluster.kubeconfig, ready, parent=parent, cluster_identifier=layers.cluster.issuer
    )
    inside = pulumi.ResourceOptions(parent=parent, providers=[kubernetes])
    facts = cloud_facts(config, layers, create_cert_manager(layers, inside))
    platform = create_cluster_layers(config, facts, auth_key, inside)
    before: list[pulumi.Resource] = [platform]
    places = {name: place(name, layers) for name in config.storage.warehouse_buckets}
    if separate := layers.storage.warehouse_buckets:
        args = ServerAccountsArgs(
            deployment=deployment(config, facts),
            client_ids={n: layers.identities[warehouse_suffix(n)].client_id for n in separate},
            after=platform.foundation,
        )
        before.append(ServerAccounts(nested_name("servers", inside), args, inside))
    if places:
        outputs["warehouses"] = places
    seeds = pulumi.ResourceOptions(parent=parent, provider=kubernetes)
    create_warehouses(all_warehouses(config), before, seeds, places)
    return Registered(
        outputs=outputs | {"endpoints": endpoint_outputs(platform)},
        kubernetes=kubernetes,
        before_warehouses=before,
        host_pattern=advertised_pattern(config),
        warehouse_fields=places,
    )


def create_outside(
    config: AzureStackConfig,
    provider: pulumi_azure.Provider,
    opts: pulumi.ResourceOptions | None = None,
) -> tuple[Layers, dict[str, Any]]:
    """Everything that is not in the cluster, and its outputs."""
    providers = Providers(config, provider, opts.parent if opts else None)
    opts = pulumi.ResourceOptions.merge(opts, pulumi.ResourceOptions(providers=[provider]))
    layers = create_layers(config, providers, ignore_tags(opts, config.ignore_tags, TAG_PATHS))
    outputs = layer_outputs(config, layers)
    if peerings := layers.peerings:
        outputs["peerings"] = {name: made.peering_id for name, made in peerings.items()}
    if config.endpoints.private_link is not None:
        outputs["privateLink"] = {"serviceName": link_service_id(layers.group.scope)}
    return layers, outputs


def create_cert_manager(
    layers: Layers, opts: pulumi.ResourceOptions
) -> tuple[pulumi.Resource, ...]:
    if DNS not in layers.identities:
        return ()
    args = CertManagerArgs(client_id=layers.identities[DNS].client_id)
    return (CertManager(nested_name("cert-manager", opts), args, opts),)


def place(warehouse: str, layers: Layers) -> dict[str, Any]:
    """Fields of the Warehouse object that select its own buckets and identity."""
    buckets = layers.storage.warehouse_buckets[warehouse]
    return {
        "dataBucket": buckets[BucketPurpose.DATA].name,
        "serviceAccount": server_account(warehouse).name,
        "backup": {"bucket": {"name": buckets[BucketPurpose.BACKUP].name}},
    }


def layer_outputs(config: AzureStackConfig, layers: Layers) -> dict[str, Any]:
    return {
        "deployment": config.name,
        "region": config.region,
        "subscription": config.subscription,
        "resourceGroup": layers.group.name,
        "clusterName": layers.cluster.cluster_name,
        "clusterEndpoint": layers.cluster.endpoint,
        "oidcIssuer": layers.cluster.issuer,
        "kubeconfig": layers.cluster.kubeconfig,
        "network": layers.subnets.network,
        "nodesSubnet": layers.subnets.ids[NODES],
        "natAddresses": list(layers.subnets.nat_addresses),
        "buckets": {purpose.value: each.name for purpose, each in layers.storage.buckets.items()},
        "identities": {suffix: each.client_id for suffix, each in layers.identities.items()},
    }
