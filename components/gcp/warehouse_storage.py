"""Buckets and an identity that belong to one warehouse, so that servers of others cannot read its
data."""

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi
from pulumi_gcp import serviceaccount, storage

from clickhouse_byoc.components.gcp.accounts import pod, principal, short
from clickhouse_byoc.components.gcp.bucket import Bucket
from clickhouse_byoc.components.gcp.storage import StorageArgs, bucket
from clickhouse_byoc.permissions.gcp.deployment import (
    BUCKET_ROLES,
    COLLECTOR,
    IDENTITY_ROLE,
    IdentityKind,
    KubernetesAccount,
    collector_condition,
)
from clickhouse_byoc.permissions.names import BucketPurpose

PURPOSES = (BucketPurpose.DATA, BucketPurpose.BACKUP)


@dataclass(frozen=True, kw_only=True)
class WarehouseStorageArgs:
    warehouse: str
    storage: StorageArgs
    """The same settings as for the buckets that the other warehouses share."""
    user: KubernetesAccount
    """The account of its servers in the cluster."""
    controller: pulumi.Input[str]
    """IAM member that deletes expired backups, and data whose owner asked for it."""
    collector: pulumi.Input[str] | None = None
    """IAM member that finds and deletes unreferenced objects."""
    workload_pool: pulumi.Input[str]
    project_number: pulumi.Input[str]
    pod_identity: IdentityKind = IdentityKind.SERVICE_ACCOUNT


class WarehouseStorage(pulumi.ComponentResource):
    bucket_names: Mapping[BucketPurpose, pulumi.Output[str]]
    email: pulumi.Output[str] | None
    """The service account of its servers; None if they get their roles directly."""
    member: pulumi.Output[str]
    """Its servers, as an IAM member."""

    def __init__(
        self, name: str, args: WarehouseStorageArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:WarehouseStorage", name, None, opts)
        self._name, self._args = name, args
        self._child = pulumi.ResourceOptions(parent=self)
        self.email = None
        if args.pod_identity is IdentityKind.DIRECT:
            self.member = principal(args.project_number, args.workload_pool, args.user)
        else:
            self.member = self._create_account()
        self.bucket_names = {purpose: self._create_bucket(purpose) for purpose in PURPOSES}
        self.register_outputs({p.value: made for p, made in self.bucket_names.items()})

    def _create_account(self) -> pulumi.Output[str]:
        args, scope = self._args, self._args.storage.scope
        account = serviceaccount.Account(
            f"{self._name}-server",
            account_id=scope.warehouse_account_id(args.warehouse),
            project=scope.project,
            display_name=f"{scope.name}: data and backups of warehouse {args.warehouse}",
            opts=self._child,
        )
        serviceaccount.IAMMember(
            f"{self._name}-server",
            service_account_id=account.name,
            role=IDENTITY_ROLE,
            member=pod(args.workload_pool, args.user),
            opts=self._child,
        )
        self.email = account.email
        member: pulumi.Output[str] = account.member
        return member

    def _create_bucket(self, purpose: BucketPurpose) -> pulumi.Output[str]:
        args, name = self._args, f"{self._name}-{purpose.value}"
        made = Bucket(name, bucket(args.storage, purpose, args.warehouse), self._child).bucket_name
        members = {"server": self.member, "controller": args.controller}
        if purpose is BucketPurpose.DATA and args.collector is not None:
            members[COLLECTOR] = args.collector
        for user, member in members.items():
            for role in BUCKET_ROLES:
                storage.BucketIAMMember(
                    f"{name}-{user}-{short(role)}",
                    bucket=made,
                    role=role,
                    member=member,
                    condition=collector_condition(role) if user == COLLECTOR else None,
                    opts=self._child,
                )
        return made
