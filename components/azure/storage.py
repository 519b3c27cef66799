"""The storage layer: an account each for data, backups and metrics, with their containers."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from ipaddress import IPv4Network
from typing import NamedTuple

import pulumi
from pulumi_azure import storage

from clickhouse_byoc.components.azure.encryption import UsableKey
from clickhouse_byoc.components.azure.group import Group
from clickhouse_byoc.permissions.azure.names import ACCOUNT_SUFFIXES
from clickhouse_byoc.permissions.names import BucketPurpose

SMALLEST_RULE_PREFIX = 30
MAX_RULE_DAYS = 99999
MIN_CONTAINER_DAYS = 7
"""The built-in role for blobs also allows deleting their container. That can be undone."""
SET_BY_DEFENDER = "networkRules.privateLinkAccesses"


class Bucket(NamedTuple):
    id: pulumi.Output[str]
    account: pulumi.Output[str]
    container: pulumi.Output[str]
    account_id: pulumi.Output[str]

    @property
    def name(self) -> pulumi.Output[str]:
        return pulumi.Output.concat(self.account, ".", self.container)


@dataclass(frozen=True, kw_only=True)
class StorageArgs:
    group: Group
    key: UsableKey | None
    """None selects Microsoft-managed keys."""
    guarded: bool
    nodes_subnet: pulumi.Input[str]
    allowed_cidrs: tuple[IPv4Network, ...] = ()
    allowed_subnets: tuple[pulumi.Input[str], ...] = ()
    soft_delete_days: int = 7
    backup_days: int | None
    backup_cool_days: int | None = None
    metrics_days: int
    warehouses: tuple[str, ...] = ()
    """The warehouses that have their own containers."""


class Storage(pulumi.ComponentResource):
    """Access only through Entra ID, and only from the listed networks."""

    buckets: Mapping[BucketPurpose, Bucket]
    warehouse_buckets: Mapping[str, Mapping[BucketPurpose, Bucket]]

    def __init__(
        self, name: str, args: StorageArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:azure:Storage", name, None, opts)
        self._name, self._args = name, args
        self._accounts = {purpose: self._create_account(purpose) for purpose in ACCOUNT_SUFFIXES}
        self.buckets = {purpose: self._create_container(purpose) for purpose in ACCOUNT_SUFFIXES}
        self.warehouse_buckets = {
            warehouse: {
                purpose: self._create_container(purpose, warehouse)
                for purpose in (BucketPurpose.DATA, BucketPurpose.BACKUP)
            }
            for warehouse in args.warehouses
        }
        self._expire(BucketPurpose.BACKUP, args.backup_days, args.backup_cool_days)
        self._expire(BucketPurpose.MONITORING, args.metrics_days)
        self.register_outputs({p.value: bucket.name for p, bucket in self.buckets.items()})

    def _holder_options(self, *after: pulumi.Resource) -> pulumi.ResourceOptions:
        """Azure deletes an account or a container with everything in it. So a guarded one is
        retained even after somebody has removed its protection from the state."""
        guarded = self._args.guarded
        return pulumi.ResourceOptions(
            parent=self, depends_on=after, protect=guarded, retain_on_delete=guarded
        )

    def _create_account(self, purpose: BucketPurpose) -> storage.Account:
        args, key, days = self._args, self._args.key, self._args.soft_delete_days
        return storage.Account(
            f"{self._name}-{purpose.value}",
            name=args.group.scope.account_name(purpose),
            account_tier="Standard",
            account_replication_type="ZRS",
            shared_access_key_enabled=False,
            default_to_oauth_authentication=True,
            local_user_enabled=False,
            allow_nested_items_to_be_public=False,
            cross_tenant_replication_enabled=False,
            https_traffic_only_enabled=True,
            min_tls_version="TLS1_2",
            network_rules={
                "default_action": "Deny",
                "bypasses": ["AzureServices"],  # lifecycle management is such a service
                "ip_rules": list(ip_rules(args.allowed_cidrs)),
                "virtual_network_subnet_ids": [args.nodes_subnet, *args.allowed_subnets],
            },
            blob_properties={
                "delete_retention_policy": {"days": days} if days else None,
                "container_delete_retention_policy": {"days": max(days, MIN_CONTAINER_DAYS)},
                "versioning_enabled": False,
            },
            identity=key and {"type": "UserAssigned", "identity_ids": [key.identity]},
            customer_managed_key=key
            and {"key_vault_key_id": key.url, "user_assigned_identity_id": key.identity},
            **args.group.placement,
            opts=self._holder_options(*(key.after if key else ())).merge(
                pulumi.ResourceOptions(ignore_changes=[SET_BY_DEFENDER])
            ),
        )

    def _create_container(self, purpose: BucketPurpose, warehouse: str | None = None) -> Bucket:
        account = self._accounts[purpose]
        container = storage.Container(
            "-".join(filter(None, (self._name, purpose.value, warehouse))),
            name=self._args.group.scope.container_name(purpose, warehouse),
            storage_account_id=account.id,
            container_access_type="private",
            opts=self._holder_options(),
        )
        return Bucket(container.id, account.name, container.name, account.id)

    def _expire(
        self, purpose: BucketPurpose, days: int | None, cool_days: int | None = None
    ) -> None:
        """Expires blobs by the time of their last write, which is an object's age on the other
        clouds. Without any days, the rule stays but is off, because an operator may not delete it
        and Azure refuses one without an action."""
        is_enabled = bool(days or cool_days)
        days = days if is_enabled else MAX_RULE_DAYS
        storage.ManagementPolicy(
            f"{self._name}-{purpose.value}",
            storage_account_id=self._accounts[purpose].id,
            rules=[
                {
                    "name": "expire",
                    "enabled": is_enabled,
                    "filters": {"blob_types": ["blockBlob"]},
                    "actions": {
                        "base_blob": {
                            "delete_after_days_since_modification_greater_than": days,
                            "tier_to_cool_after_days_since_modification_greater_than": cool_days,
                        }
                    },
                }
            ],
            opts=pulumi.ResourceOptions(parent=self),
        )


def ip_rules(networks: tuple[IPv4Network, ...]) -> Iterator[str]:
    """The firewall takes a /31 or a /32 only as single addresses."""
    for network in networks:
        yield from map(str, network if network.prefixlen > SMALLEST_RULE_PREFIX else [network])
