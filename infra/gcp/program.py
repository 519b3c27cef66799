"""Deploys to Google Cloud, or onboards the operator."""

from collections.abc import Iterator
from typing import Any

import pulumi
import pulumi_gcp

from clickhouse_byoc.components.gcp.access import Access, AccessArgs
from clickhouse_byoc.components.gcp.addresses import Endpoint, EndpointArgs
from clickhouse_byoc.components.gcp.cert_manager import CertManager, CertManagerArgs
from clickhouse_byoc.components.gcp.ci_accounts import CiAccounts, CiAccountsArgs
from clickhouse_byoc.components.gcp.cluster_admins import ClusterAdmins, ClusterAdminsArgs
from clickhouse_byoc.components.gcp.server_accounts import (
    ServerAccounts,
    ServerAccountsArgs,
)
from clickhouse_byoc.components.kubernetes.server_accounts import server_account
from clickhouse_byoc.infra.cloud_facts import CloudFacts
from clickhouse_byoc.infra.cluster_layers import (
    advertised_pattern,
    create_cluster_layers,
    deployment,
    endpoint_outputs,
    private_hosts,
    public_hosts,
)
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.gcp import scope
from clickhouse_byoc.infra.gcp.access.onboarding_settings import pipelines, plan_access
from clickhouse_byoc.infra.gcp.cloud_facts import cloud_facts
from clickhouse_byoc.infra.gcp.connections import create_peerings, create_private_service_connect
from clickhouse_byoc.infra.gcp.layers import Layers, create_accounts, create_layers
from clickhouse_byoc.infra.gcp.provider import gcp_provider
from clickhouse_byoc.infra.ignored_tags import ignore_tags
from clickhouse_byoc.infra.kubernetes_provider import kubernetes_provider
from clickhouse_byoc.infra.log_store import all_warehouses
from clickhouse_byoc.infra.nesting import nested_name
from clickhouse_byoc.infra.registered import Registered
from clickhouse_byoc.infra.warehouses import create_warehouses
from clickhouse_byoc.permissions.gcp.onboarding.plan import node_creators
from clickhouse_byoc.permissions.names import BucketPurpose

LABEL_PATHS = ("nodeConfig.resourceLabels",)
"""Everywhere else, the provider manages only the labels that the program sets."""


def deploy(
    config: GcpStackConfig,
    provider: pulumi_gcp.Provider,
    auth_key: pulumi.Output[str] | None,
    opts: pulumi.ResourceOptions | None = None,
) -> Registered:
    """Accounts, encryption, network, storage and cluster, followed by the layers inside the
    cluster. `opts` has the component that they belong to, if there is one."""
    layers = create_layers(config, provider, ignore_tags(opts, config.ignore_labels, LABEL_PATHS))
    parent, subnet = opts.parent if opts else None, layers.network.subnet
    outside = pulumi.ResourceOptions(parent=parent, providers=[provider])
    peerings = create_peerings(config, subnet, outside)
    endpoints = tuple(create_endpoints(config, layers, outside))
    grants = (layers.grants, *layers.warehouses.values(), *filter(None, [layers.data_keys]))
    ready = (layers.cluster, *grants, *endpoints, *create_admins(config, layers, parent))
    # The DNS endpoint contains the cluster's unique ID.
    kubernetes = kubernetes_provider(
        layers.cluster.kubeconfig, ready, parent=parent, cluster_identifier=layers.cluster.endpoint
    )
    inside = pulumi.ResourceOptions(parent=parent, providers=[kubernetes])
    facts = cloud_facts(config, layers, create_cert_manager(config, layers, inside))
    platform = create_cluster_layers(config, facts, auth_key, inside)
    servers = create_server_accounts(config, layers, facts, platform.foundation, inside)
    places = {name: place(name, layers) for name in config.storage.warehouse_buckets}
    seeds = pulumi.ResourceOptions(parent=parent, provider=kubernetes)
    create_warehouses(all_warehouses(config), [platform, *servers], seeds, places)
    outputs = layer_outputs(config, layers) | {"endpoints": endpoint_outputs(platform)}
    if places:
        outputs["warehouses"] = places
    address = platform.private_hostname
    offered = create_private_service_connect(config, subnet, address, provider, parent)
    if offered is not None:
        outputs["privateServiceConnect"] = {"serviceName": offered.service_attachment}
    if peerings:
        outputs["peerings"] = {name: made.state for name, made in peerings.items()}
    return Registered(
        outputs=outputs,
        kubernetes=kubernetes,
        before_warehouses=[platform, *servers],
        host_pattern=advertised_pattern(config),
        warehouse_fields=places,
    )


def onboard(config: GcpStackConfig) -> None:
    """Creates only the access layer. The project's owner applies it and gives the addresses of the
    accounts to the operator."""
    provider = gcp_provider(config)
    opts = pulumi.ResourceOptions(providers=[provider])
    args = AccessArgs(scope=scope.scope(config), accounts=plan_access(config))
    access = Access("access", args, opts)
    if chosen := pipelines(config):
        ci = CiAccounts(
            "ci",
            CiAccountsArgs(
                scope=args.scope, pipelines=chosen, emails=access.emails, after=access.services
            ),
            opts,
        )
        pulumi.export("ciAccounts", dict(ci.emails))
        pulumi.export("ciIdentityProvider", ci.provider_name)
    pulumi.export("deployment", config.name)
    pulumi.export("accessAccounts", dict(access.emails))
    if scope.makes_accounts(config):
        creators = {id_: access.emails[id_] for id_ in node_creators(args.accounts, args.scope)}
        emails = create_accounts(config, opts, creators, access.services)
        pulumi.export("serviceAccounts", dict(emails))


def create_admins(
    config: GcpStackConfig, layers: Layers, parent: pulumi.Resource | None
) -> Iterator[ClusterAdmins]:
    """Creates a binding for the operator and for listed colleagues; the project's owner has
    access already."""
    listed = (pulumi.Output.from_input(each).apply(address_of) for each in config.access.admins)
    accounts: tuple[pulumi.Input[str], ...] = (*scope.cluster_admins(config), *listed)
    if accounts:
        first = kubernetes_provider(
            layers.cluster.kubeconfig,
            [layers.cluster],
            "kubernetes-first",
            parent=parent,
            cluster_identifier=layers.cluster.endpoint,
        )
        args = ClusterAdminsArgs(accounts=accounts)
        opts = pulumi.ResourceOptions(parent=parent, providers=[first])
        yield ClusterAdmins(nested_name("cluster-admins", opts), args, opts)


def address_of(member: str) -> str:
    return member.partition(":")[2]


def create_endpoints(
    config: GcpStackConfig, layers: Layers, opts: pulumi.ResourceOptions
) -> Iterator[Endpoint]:
    """Addresses for the load balancers, which GKE creates later for the ingress."""
    endpoints = config.endpoints
    if endpoints.domain is None:
        return
    subnetwork = layers.network.subnet.subnetwork
    for exposure, wanted, place, hosts in (
        ("public", bool(endpoints.public_source_ranges), None, public_hosts),
        ("private", endpoints.private, subnetwork, private_hosts),
    ):
        if wanted:
            yield Endpoint(
                nested_name(f"endpoint-{exposure}", opts),
                EndpointArgs(
                    scope=scope.scope(config),
                    labels=scope.labels(config),
                    exposure=exposure,
                    subnetwork=place,
                    hosts=hosts(config),
                    dns_zone=endpoints.dns_zone,
                ),
                opts,
            )


def create_cert_manager(
    config: GcpStackConfig, layers: Layers, opts: pulumi.ResourceOptions
) -> tuple[pulumi.Resource, ...]:
    if not scope.makes_certificate(config):
        return ()
    args = CertManagerArgs(service_account=layers.emails.get("dns"))
    return (CertManager(nested_name("cert-manager", opts), args, opts),)


def create_server_accounts(
    config: GcpStackConfig,
    layers: Layers,
    facts: CloudFacts,
    after: tuple[pulumi.Resource, ...],
    opts: pulumi.ResourceOptions,
) -> tuple[pulumi.Resource, ...]:
    """The accounts are kept until the warehouses are deleted, because servers need their identity
    until then."""
    if not layers.warehouses:
        return ()
    args = ServerAccountsArgs(
        deployment=deployment(config, facts),
        warehouses={name: made.email for name, made in layers.warehouses.items()},
        after=after,
    )
    return (ServerAccounts(nested_name("servers", opts), args, opts),)


def place(warehouse: str, layers: Layers) -> dict[str, Any]:
    """Fields of the Warehouse object that select its own buckets and identity."""
    buckets = layers.warehouses[warehouse].bucket_names
    return {
        "dataBucket": buckets[BucketPurpose.DATA],
        "serviceAccount": server_account(warehouse).name,
        "backup": {"bucket": {"name": buckets[BucketPurpose.BACKUP]}},
    }


def layer_outputs(config: GcpStackConfig, layers: Layers) -> dict[str, Any]:
    return {
        "deployment": config.name,
        "region": config.region,
        "project": config.project,
        "clusterName": layers.cluster.cluster_name,
        "clusterEndpoint": layers.cluster.endpoint,
        "kubeconfig": layers.cluster.kubeconfig,
        "network": layers.network.subnet.network,
        "natAddresses": list(layers.network.nat_addresses),
        "buckets": {purpose.value: name for purpose, name in layers.storage.bucket_names.items()},
        "serviceAccounts": dict(layers.emails),
    }
