"""Deploys into a cluster that exists already."""

import os
from dataclasses import dataclass
from pathlib import Path

import pulumi
from pulumi.runtime import settings
from pulumi.runtime.proto.resource_pb2_grpc import ResourceMonitorStub

from clickhouse_byoc.clouds.kubernetes.bucket_access import BucketAccess
from clickhouse_byoc.components.aws.server_accounts import ServerAccounts, ServerAccountsArgs
from clickhouse_byoc.contract.separation import pool_accounts
from clickhouse_byoc.errors import InvalidRequestError, OperationError
from clickhouse_byoc.infra.cluster_layers import (
    advertised_pattern,
    create_cluster_layers,
    deployment,
    endpoint_outputs,
)
from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.fixed.own_state import find_own_state
from clickhouse_byoc.infra.fixed.state import KUBERNETES_PROVIDER, name_of, of_type, values_of
from clickhouse_byoc.infra.kubernetes.api import open_api
from clickhouse_byoc.infra.kubernetes.cloud_facts import cloud_facts
from clickhouse_byoc.infra.kubernetes.connection import (
    Connection,
    cluster_identifier,
    connection_for,
)
from clickhouse_byoc.infra.kubernetes.enforcement import enforcement_result
from clickhouse_byoc.infra.kubernetes.fixed import CLUSTER, fixed_values
from clickhouse_byoc.infra.kubernetes.owner_secrets import OwnerSecrets, read_secrets
from clickhouse_byoc.infra.kubernetes.ownership import conflict, find_existing
from clickhouse_byoc.infra.kubernetes_provider import kubernetes_provider
from clickhouse_byoc.infra.log_store import all_warehouses
from clickhouse_byoc.infra.nesting import nested_name
from clickhouse_byoc.infra.operation import is_removal
from clickhouse_byoc.infra.preflight.account_check import Outcome
from clickhouse_byoc.infra.registered import Registered
from clickhouse_byoc.infra.warehouses import create_warehouses


@dataclass(frozen=True, kw_only=True)
class Inspection:
    connection: Connection
    identifier: str
    secrets: OwnerSecrets


UNDER_MOCKS = Inspection(
    connection=Connection(server="", kubeconfig="{}"),
    identifier="mocked",
    secrets=OwnerSecrets(buckets=BucketAccess()),
)


class Cluster(pulumi.ComponentResource):
    """Records which cluster and buckets the deployment uses. It creates nothing."""

    def __init__(
        self,
        config: KubernetesStackConfig,
        inspection: pulumi.Output[Inspection],
        opts: pulumi.ResourceOptions,
    ) -> None:
        # A stack that is refused records nothing, so its file can still be corrected.
        checked = pulumi.ResourceOptions(depends_on=inspection.apply(lambda _: []))
        super().__init__(CLUSTER, nested_name("existing-cluster", opts), None, opts.merge(checked))
        self.kubeconfig: pulumi.Output[str] = inspection.apply(kubeconfig_of)
        pool = {"podIdentities": count} if (count := config.storage.pod_identities) else {}
        self.register_outputs(
            {"kubeconfig": self.kubeconfig, "fixed": fixed_values(config), **pool}
        )


def deploy(
    config: KubernetesStackConfig,
    provider: None,
    auth_key: pulumi.Output[str] | None,
    opts: pulumi.ResourceOptions | None = None,
) -> Registered:
    """Creates only the layers inside the cluster. `opts` has the component that they belong to, if
    any."""
    parent = opts.parent if opts else None
    outside = pulumi.ResourceOptions(parent=parent)
    inspection: pulumi.Output[Inspection] = pulumi.Output.from_input(
        inspect(config, nested_name("kubernetes", outside))
    )
    cluster = Cluster(config, inspection, outside)
    kubernetes = kubernetes_provider(
        cluster.kubeconfig,
        [cluster],
        parent=parent,
        cluster_identifier=inspection.apply(lambda found: found.identifier),
    )
    facts = cloud_facts(config, inspection.apply(lambda found: found.secrets))
    inside = pulumi.ResourceOptions(parent=parent, providers=[kubernetes])
    platform = create_cluster_layers(config, facts, auth_key, inside)
    seeds = pulumi.ResourceOptions(parent=parent, provider=kubernetes)
    before: list[pulumi.Resource] = [platform]
    if pool := pool_accounts(config.storage.pod_identities):
        args = ServerAccountsArgs(
            deployment=deployment(config, facts),
            warehouses=(),
            pool=pool,
            after=platform.foundation,
        )
        before.append(ServerAccounts(nested_name("servers", inside), args, inside))
    create_warehouses(all_warehouses(config), before, seeds)
    return Registered(
        outputs={
            "deployment": config.name,
            "clusterName": config.cluster.context,
            "clusterEndpoint": inspection.apply(lambda found: found.connection.server),
            "kubeconfig": cluster.kubeconfig,
            "buckets": config.storage.buckets,
            "endpoints": endpoint_outputs(platform),
        },
        kubernetes=kubernetes,
        before_warehouses=before,
        host_pattern=advertised_pattern(config),
    )


def kubeconfig_of(inspection: Inspection) -> pulumi.Input[str]:
    connection = inspection.connection
    text = connection.kubeconfig
    return pulumi.Output.secret(text) if connection.has_password else text


async def inspect(config: KubernetesStackConfig, provider_name: str) -> Inspection:
    """The provider and all objects wait for this, so a refusal comes before any change."""
    if not isinstance(settings.get_monitor(), ResourceMonitorStub):
        return UNDER_MOCKS
    providers = of_type(await find_own_state(), KUBERNETES_PROVIDER)
    recorded = next((values_of(each) for each in providers if name_of(each) == provider_name), {})
    try:
        return inspect_cluster(config, recorded.get("clusterIdentifier"))
    except OperationError as error:
        raise pulumi.RunError(f"{error.problem} {error.remedy}") from None


def inspect_cluster(config: KubernetesStackConfig, recorded: str | None) -> Inspection:
    """`recorded` is the identifier of the cluster that the stack was deployed to."""
    context = config.cluster.context
    with open_api(context, os.environ) as api:
        identifier = cluster_identifier(api)
        if recorded not in (None, identifier):
            raise InvalidRequestError(
                f"byoc:cluster.context: {context} is not the cluster of this deployment.",
                "Use the context of that cluster. If it no longer exists, forget the deployment"
                " with `pulumi stack rm --force --preserve-config`, and create the stack again.",
            )
        if refusal := conflict(list(find_existing(api)), config.name if recorded else None):
            raise InvalidRequestError(f"byoc:cluster.context: {refusal[0]}.", f"{refusal[1]}.")
        if not config.cluster.accept_open_keeper and not is_removal():
            result = enforcement_result(api, config.cluster)
            if result.outcome is not Outcome.OK:
                raise InvalidRequestError(f"Network policies: {result.found}.", f"{result.remedy}.")
        secrets = read_secrets(api, config, Path(pulumi.get_root_directory()))
    connection = connection_for(context, os.environ)
    return Inspection(connection=connection, identifier=identifier, secrets=secrets)
