"""Kubernetes accounts of warehouses that have buckets of their own."""

from collections.abc import Mapping
from dataclasses import dataclass, field

import pulumi
import pulumi_kubernetes as k8s

from clickhouse_byoc.components.gcp.cloud import IDENTITY_ANNOTATION
from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.labels import metadata
from clickhouse_byoc.components.kubernetes.names import Namespace
from clickhouse_byoc.permissions.gcp.deployment import KubernetesAccount


@dataclass(frozen=True, kw_only=True)
class ServerAccountsArgs:
    deployment: Deployment
    warehouses: Mapping[str, pulumi.Input[str] | None]
    """The service account that the servers of each act as; None if they get their roles
    directly."""
    after: tuple[pulumi.Resource, ...] = field(default=())
    """Resources that must exist first: `Platform.foundation`."""


class ServerAccounts(pulumi.ComponentResource):
    """Without permissions in the cluster, like those that the other warehouses share."""

    def __init__(
        self, name: str, args: ServerAccountsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:ServerAccounts", name, None, opts)
        for warehouse, email in args.warehouses.items():
            account = server_account(warehouse)
            k8s.core.v1.ServiceAccount(
                f"{name}-{warehouse}",
                metadata=metadata(
                    args.deployment,
                    account.name,
                    "server",
                    namespace=account.namespace,
                    annotations={} if email is None else {IDENTITY_ANNOTATION: email},
                ),
                automount_service_account_token=False,
                opts=pulumi.ResourceOptions(parent=self, depends_on=list(args.after)),
            )
        self.register_outputs({})


def server_account(warehouse: str) -> KubernetesAccount:
    return KubernetesAccount(namespace=Namespace.CLICKHOUSE.value, name=f"warehouse-{warehouse}")
