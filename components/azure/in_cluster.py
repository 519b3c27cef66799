"""Objects in the cluster that name an identity: cert-manager, and accounts of warehouses."""

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi

from clickhouse_byoc.components.azure.cloud import CLIENT_ID, IDENTITY_LABELS
from clickhouse_byoc.components.kubernetes.cert_manager import install_cert_manager
from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.server_accounts import create_server_account


@dataclass(frozen=True, kw_only=True)
class CertManagerArgs:
    client_id: pulumi.Input[str]
    """The client ID of the identity that may change the DNS zone."""


class CertManager(pulumi.ComponentResource):
    def __init__(
        self, name: str, args: CertManagerArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:azure:CertManager", name, None, opts)
        install_cert_manager(name, self, {CLIENT_ID: args.client_id}, IDENTITY_LABELS)
        self.register_outputs({})


@dataclass(frozen=True, kw_only=True)
class ServerAccountsArgs:
    deployment: Deployment
    client_ids: Mapping[str, pulumi.Input[str]]
    """The keys are warehouse names."""
    after: tuple[pulumi.Resource, ...] = ()
    """Resources that must exist first: `Platform.foundation`."""


class ServerAccounts(pulumi.ComponentResource):
    def __init__(
        self, name: str, args: ServerAccountsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:azure:ServerAccounts", name, None, opts)
        child = pulumi.ResourceOptions(parent=self, depends_on=list(args.after))
        for warehouse, client_id in args.client_ids.items():
            create_server_account(name, args.deployment, warehouse, {CLIENT_ID: client_id}, child)
        self.register_outputs({})
