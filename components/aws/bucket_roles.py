"""Roles with which the pods of a team's own EKS cluster use the buckets of `Storage`."""

from dataclasses import dataclass

import pulumi
from pulumi_aws import eks, iam

from clickhouse_byoc.components.aws.boundary import Boundary, BoundaryArgs
from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.components.recorded import find_recorded
from clickhouse_byoc.contract.limits import MAX_SPARE_IDENTITIES
from clickhouse_byoc.contract.separation import pool_accounts
from clickhouse_byoc.permissions.aws.deployment.roles import (
    METRICS_ROLES,
    WAREHOUSE_ROLES,
    DeploymentRole,
    ServiceAccount,
    rights_policy,
)
from clickhouse_byoc.permissions.aws.documents import to_json
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.own_buckets import SERVER_ROLE
from clickhouse_byoc.permissions.aws.trust import pod_trust

TYPE = "byoc:aws:BucketRoles"


@dataclass(frozen=True, kw_only=True)
class BucketRolesArgs:
    scope: Scope
    """The scope of the `Storage`, from which the names of its buckets follow."""
    tags: Tags
    """Tags of the roles and their associations."""
    cluster_name: pulumi.Input[str]
    """The EKS cluster, in the scope's account and region. It needs the Pod Identity Agent."""
    pod_identities: int = 10
    """Number of warehouses that can exist, each with an identity of its own. A lower number deletes
    none. 0 creates no role for ClickHouse, as for `Monitoring` alone."""
    long_term_metrics: bool = False
    """Whether Prometheus and Thanos get a role for the monitoring bucket."""
    boundary_arn: pulumi.Input[str] | None = None
    """Permissions boundary of the roles, such as that of `Access`. By default one is created."""

    def __post_init__(self) -> None:
        if not 0 <= self.pod_identities <= MAX_SPARE_IDENTITIES:
            right = f"use 0 to {MAX_SPARE_IDENTITIES}"
            raise ConfigError("pod_identities", f"{self.pod_identities} is out of range; {right}")


class BucketRoles(pulumi.ComponentResource):
    """Creates a role for each user of the buckets, and gives it to its pods with EKS Pod Identity.

    Pods that start earlier get no credentials, so name this in their component's `depends_on`.
    """

    pod_identities: int
    """The value for `storage.pod_identities` of a `kubernetes.Deployment`."""

    def __init__(
        self, name: str, args: BucketRolesArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(TYPE, name, None, opts)
        self._name, self._args = name, args
        self._child = pulumi.ResourceOptions(parent=self)
        # Only the cluster knows which identities have data, so the pool never shrinks.
        key = {"serversRole": args.scope.role_arn(SERVER_ROLE)}
        recorded = int(find_recorded(TYPE, **key).get("podIdentities", 0))
        self.pod_identities = max(args.pod_identities, recorded)
        boundary_arn = args.boundary_arn
        if boundary_arn is None:
            boundary = BoundaryArgs(scope=args.scope, tags=args.tags)
            boundary_arn = Boundary(f"{name}-boundary", boundary, self._child).arn
        for role in (
            *(WAREHOUSE_ROLES if self.pod_identities else ()),
            *(METRICS_ROLES if args.long_term_metrics else ()),
        ):
            self._create(role, boundary_arn)
        self.register_outputs(key | {"podIdentities": self.pod_identities})

    def _create(self, spec: DeploymentRole, boundary_arn: pulumi.Input[str]) -> None:
        args, scope, account = self._args, self._args.scope, spec.taken_on_by
        assert isinstance(account, ServiceAccount)
        name = f"{self._name}-{spec.suffix}"
        role = iam.Role(
            name,
            name=scope.role_name(spec.suffix),
            description=f"{spec.purpose}: deployment {scope.name}",
            assume_role_policy=pulumi.Output.from_input(args.cluster_name).apply(
                lambda cluster: to_json(
                    pod_trust(scope, account.namespace, account.name, account.others, cluster)
                )
            ),
            permissions_boundary=boundary_arn,
            tags=args.tags.named(scope.role_name(spec.suffix)),
            opts=self._child,
        )
        policy = to_json(rights_policy(spec, scope))
        iam.RolePolicy(name, name="rights", role=role.name, policy=policy, opts=self._child)
        for each in (account.name, *pool_accounts(self.pod_identities if account.others else 0)):
            eks.PodIdentityAssociation(
                f"{self._name}-{each}",
                cluster_name=args.cluster_name,
                namespace=account.namespace,
                service_account=each,
                role_arn=role.arn,
                tags=args.tags.named(scope.role_name(each)),
                opts=self._child,
            )
