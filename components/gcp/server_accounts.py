"""Kubernetes accounts of warehouses that have buckets of their own."""

from collections.abc import Mapping
from dataclasses import dataclass, field

import pulumi

from clickhouse_byoc.components.gcp.cloud import IDENTITY_ANNOTATION
from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.server_accounts import create_server_account


@dataclass(frozen=True, kw_only=True)
class ServerAccountsArgs:
    deployment: Deployment
    warehouses: Mapping[str, pulumi.Input[str] | None]
    """Maps each warehouse to its servers' service account, or to None if they get roles
    directly."""
    after: tuple[pulumi.Resource, ...] = field(default=())
    """Resources that must exist first: `Platform.foundation`."""


class ServerAccounts(pulumi.ComponentResource):
    """These accounts have no permissions in the cluster, like those that other warehouses share."""

    def __init__(
        self, name: str, args: ServerAccountsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:ServerAccounts", name, None, opts)
        child = pulumi.ResourceOptions(parent=self, depends_on=list(args.after))
        for warehouse, email in args.warehouses.items():
            annotations = {} if email is None else {IDENTITY_ANNOTATION: email}
            create_server_account(name, args.deployment, warehouse, annotations, child)
        self.register_outputs({})
