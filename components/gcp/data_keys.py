"""Grants access to the key that encrypts the data keys of warehouses."""

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi
from pulumi_gcp import kms, serviceaccount

from clickhouse_byoc.components.gcp.accounts import short
from clickhouse_byoc.permissions.gcp.deployment import (
    DATA_KEY_MAKER_ROLES,
    DATA_KEY_OPENER_ROLE,
    IDENTITY_ROLE,
)


@dataclass(frozen=True, kw_only=True)
class DataKeysArgs:
    project: str
    key_name: pulumi.Input[str] | None
    """The value is None if the owner of the key grants these roles."""
    opener: pulumi.Input[str]
    """Address of the only account that decrypts."""
    controller: pulumi.Input[str]
    servers: Mapping[str, pulumi.Input[str]]
    """IAM members that may act as the opener, by a name for the resource."""


class DataKeys(pulumi.ComponentResource):
    """The controller encrypts data keys and cannot decrypt them. Servers decrypt through an account
    that can do nothing else, so revoking its role cuts them off."""

    def __init__(
        self, name: str, args: DataKeysArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:DataKeys", name, None, opts)
        child = pulumi.ResourceOptions(parent=self)
        opener = pulumi.Output.concat("serviceAccount:", args.opener)
        for role, member in (
            (
                (DATA_KEY_OPENER_ROLE, opener),
                *((role, args.controller) for role in DATA_KEY_MAKER_ROLES),
            )
            if args.key_name is not None
            else ()
        ):
            kms.CryptoKeyIAMMember(
                f"{name}-{short(role)}",
                crypto_key_id=args.key_name,
                role=role,
                member=member,
                opts=child,
            )
        for server, member in args.servers.items():
            serviceaccount.IAMMember(
                f"{name}-{server}",
                service_account_id=pulumi.Output.concat(
                    f"projects/{args.project}/serviceAccounts/", args.opener
                ),
                role=IDENTITY_ROLE,
                member=member,
                opts=child,
            )
        self.register_outputs({})
