"""Deploys to AWS, or onboards the operator."""

import pulumi
import pulumi_aws

from clickhouse_byoc.components.aws.access import Access
from clickhouse_byoc.infra.aws import scope
from clickhouse_byoc.infra.aws.layers import Layers, create_access, create_layers
from clickhouse_byoc.infra.aws.provider import aws_provider
from clickhouse_byoc.infra.config.stack import StackConfig
from clickhouse_byoc.infra.kubernetes_provider import kubernetes_provider


def deploy(
    config: StackConfig, provider: pulumi_aws.Provider, auth_key: pulumi.Output[str] | None
) -> None:
    """Access, encryption, network, storage and cluster, followed by the layers inside the
    cluster."""
    from clickhouse_byoc.infra.aws.cloud_facts import cloud_facts
    from clickhouse_byoc.infra.aws.private_link_layer import create_private_link
    from clickhouse_byoc.infra.cluster_layers import create_cluster_layers
    from clickhouse_byoc.infra.log_store import all_warehouses
    from clickhouse_byoc.infra.warehouses import create_warehouses

    layers = create_layers(config, pulumi.ResourceOptions(providers=[provider]))
    kubernetes = kubernetes_provider(layers.cluster.kubeconfig, [layers.cluster])
    inside = pulumi.ResourceOptions(providers=[kubernetes])
    platform = create_cluster_layers(config, cloud_facts(config, layers), auth_key, inside)
    seeds = pulumi.ResourceOptions(provider=kubernetes)
    create_warehouses(all_warehouses(config), [platform], seeds)
    export_deployment(config, layers)
    endpoints = {"public": platform.public_hostname, "private": platform.private_hostname}
    pulumi.export("endpoints", {kind: name for kind, name in endpoints.items() if name})
    if (link := create_private_link(config, platform.private_hostname, provider)) is not None:
        told = {"serviceName": link.service_name, "dnsRecord": link.dns_record}
        pulumi.export("privateLink", told)


def onboard(config: StackConfig) -> None:
    """Only the access layer. The account's owner applies it and gives the role ARN to the
    operator."""
    access = create_access(config, pulumi.ResourceOptions(providers=[aws_provider(config)]))
    pulumi.export("deployment", config.name)
    pulumi.export("accessRoleArns", by_phase(access))
    pulumi.export("boundaryArn", access.boundary_arn)
    if access.reading_role_arn is not None:
        pulumi.export("readingRoleArn", access.reading_role_arn)
    if access.ci_role_arns:
        pulumi.export("ciRoleArns", {role.value: arn for role, arn in access.ci_role_arns.items()})
    if scope.makes_deployment_roles(config):
        pulumi.export("roleArns", dict(access.role_arns))


def export_deployment(config: StackConfig, layers: Layers) -> None:
    pulumi.export("deployment", config.name)
    pulumi.export("region", config.region)
    pulumi.export("account", config.account)
    pulumi.export("clusterName", layers.cluster.cluster_name)
    pulumi.export("clusterEndpoint", layers.cluster.endpoint)
    pulumi.export("kubeconfig", layers.cluster.kubeconfig)
    pulumi.export("vpcId", layers.network.vpc_id)
    pulumi.export("natAddresses", dict(layers.network.nat_addresses))
    pulumi.export(
        "buckets", {purpose.value: name for purpose, name in layers.storage.bucket_names.items()}
    )
    pulumi.export("roleArns", dict(layers.access.role_arns))
    if layers.access.access_role_arns:
        pulumi.export("accessRoleArns", by_phase(layers.access))


def by_phase(access: Access) -> dict[str, pulumi.Output[str]]:
    return {phase.value: arn for phase, arn in access.access_role_arns.items()}
