"""Kubernetes accounts of warehouses that have buckets of their own."""

from collections.abc import Mapping

import pulumi
import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.labels import metadata
from clickhouse_byoc.components.kubernetes.names import Namespace
from clickhouse_byoc.contract.separation import is_from_pool
from clickhouse_byoc.permissions.names import KubernetesAccount


def server_account(warehouse: str) -> KubernetesAccount:
    """An account of the pool stands in for the warehouse that it will be given to."""
    name = warehouse if is_from_pool(warehouse) else f"warehouse-{warehouse}"
    return KubernetesAccount(namespace=Namespace.CLICKHOUSE.value, name=name)


def create_server_account(
    prefix: str,
    deployment: Deployment,
    warehouse: str,
    annotations: Mapping[str, pulumi.Input[str]],
    opts: pulumi.ResourceOptions,
) -> None:
    """The account has no permissions in the cluster, like the one that other warehouses share."""
    account = server_account(warehouse)
    k8s.core.v1.ServiceAccount(
        f"{prefix}-{warehouse}",
        metadata=metadata(
            deployment, account.name, "server", namespace=account.namespace, annotations=annotations
        ),
        automount_service_account_token=False,
        image_pull_secrets=deployment.pull_secrets,
        opts=opts,
    )
