"""Assigns IAM roles to service accounts with EKS Pod Identity."""

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi
from pulumi_aws import eks

from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.permissions.aws.deployment.roles import (
    RoleFeature,
    ServiceAccount,
    deployed_roles,
)
from clickhouse_byoc.permissions.aws.names import Scope


@dataclass(frozen=True, kw_only=True)
class PodIdentitiesArgs:
    scope: Scope
    tags: Tags
    cluster_name: pulumi.Input[str]
    features: frozenset[RoleFeature]
    role_arns: Mapping[str, pulumi.Input[str]]
    """The keys are role name suffixes."""
    pool: tuple[str, ...] = ()
    """Further service accounts for the servers' role, which gives each only its own folders."""


class PodIdentities(pulumi.ComponentResource):
    """One association per service account. Pods that start earlier have no credentials."""

    def __init__(
        self, name: str, args: PodIdentitiesArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:PodIdentities", name, None, opts)
        for role in deployed_roles(args.features, args.scope):
            if isinstance(account := role.taken_on_by, ServiceAccount):
                others = {each: each for each in args.pool} if account.others else {}
                for key, service_account in ({role.suffix: account.name} | others).items():
                    eks.PodIdentityAssociation(
                        f"{name}-{key}",
                        cluster_name=args.cluster_name,
                        namespace=account.namespace,
                        service_account=service_account,
                        role_arn=args.role_arns[role.suffix],
                        tags=args.tags.named(args.scope.role_name(key)),
                        opts=pulumi.ResourceOptions(parent=self),
                    )
        self.register_outputs({})
