"""Deploys to AWS, or onboards the operator."""

from typing import Any

import pulumi
import pulumi_aws

from clickhouse_byoc.components.aws.access import Access
from clickhouse_byoc.contract.separation import separate_account
from clickhouse_byoc.infra.aws import scope
from clickhouse_byoc.infra.aws.layers import Layers, create_access, create_layers
from clickhouse_byoc.infra.aws.provider import aws_provider
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.kubernetes_provider import kubernetes_provider
from clickhouse_byoc.infra.nesting import nested_name
from clickhouse_byoc.infra.registered import Registered


def deploy(
    config: AwsStackConfig,
    provider: pulumi_aws.Provider,
    auth_key: pulumi.Output[str] | None,
    opts: pulumi.ResourceOptions | None = None,
) -> Registered:
    """Access, encryption, network, storage and cluster, followed by the layers inside the
    cluster. `opts` has the component that they belong to, if there is one."""
    from clickhouse_byoc.components.aws.server_accounts import ServerAccounts, ServerAccountsArgs
    from clickhouse_byoc.infra.aws.cloud_facts import cloud_facts
    from clickhouse_byoc.infra.aws.private_link_layer import create_private_link
    from clickhouse_byoc.infra.cluster_layers import (
        advertised_pattern,
        create_cluster_layers,
        deployment,
        endpoint_outputs,
    )
    from clickhouse_byoc.infra.log_store import all_warehouses
    from clickhouse_byoc.infra.warehouses import create_warehouses

    opts = pulumi.ResourceOptions.merge(opts, pulumi.ResourceOptions(providers=[provider]))
    parent, layers = opts.parent, create_layers(config, opts)
    kubernetes = kubernetes_provider(
        layers.cluster.kubeconfig,
        [layers.cluster],
        parent=parent,
        cluster_identifier=layers.cluster.issuer,
    )
    inside = pulumi.ResourceOptions(parent=parent, providers=[kubernetes])
    facts = cloud_facts(config, layers)
    platform = create_cluster_layers(config, facts, auth_key, inside)
    outputs = layer_outputs(config, layers) | {"endpoints": endpoint_outputs(platform)}
    before: list[pulumi.Resource] = [platform]
    separate = config.storage.warehouse_buckets
    places = {name: {"serviceAccount": separate_account(name)} for name in separate}
    # Pods that start before their association exists never get credentials.
    after = (*platform.foundation, layers.cluster)
    args = ServerAccountsArgs(
        deployment=deployment(config, facts), warehouses=separate, pool=layers.pool, after=after
    )
    before.append(ServerAccounts(nested_name("servers", inside), args, inside))
    if separate:
        outputs["warehouses"] = places
    seeds = pulumi.ResourceOptions(parent=parent, provider=kubernetes)
    create_warehouses(all_warehouses(config), before, seeds, places)
    link = create_private_link(config, platform.private_hostname, provider, parent)
    if link is not None:
        outputs["privateLink"] = {"serviceName": link.service_name, "dnsRecord": link.dns_record}
    return Registered(
        outputs=outputs,
        kubernetes=kubernetes,
        before_warehouses=before,
        host_pattern=advertised_pattern(config),
        warehouse_fields=places,
    )


def onboard(config: AwsStackConfig) -> None:
    """Creates only the access layer. The account's owner applies it and gives the role ARN to the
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


def layer_outputs(config: AwsStackConfig, layers: Layers) -> dict[str, Any]:
    access = layers.access
    return {
        "deployment": config.name,
        "region": config.region,
        "account": config.account,
        "clusterName": layers.cluster.cluster_name,
        "clusterEndpoint": layers.cluster.endpoint,
        "kubeconfig": layers.cluster.kubeconfig,
        "vpcId": layers.network.vpc_id,
        "natAddresses": dict(layers.network.nat_addresses),
        "buckets": {purpose.value: name for purpose, name in layers.storage.bucket_names.items()},
        "roleArns": dict(access.role_arns),
        **({"accessRoleArns": by_phase(access)} if access.access_role_arns else {}),
    }


def by_phase(access: Access) -> dict[str, pulumi.Output[str]]:
    return {phase.value: arn for phase, arn in access.access_role_arns.items()}
