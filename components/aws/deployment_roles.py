"""IAM roles for the deployment's nodes, pods and AWS services."""

from collections.abc import Mapping
from dataclasses import dataclass, replace

import pulumi
from pulumi_aws import iam

from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.components.waiting import once
from clickhouse_byoc.permissions.aws.deployment.roles import (
    DeploymentRole,
    RoleFeature,
    deployed_roles,
    rights_policy,
    trust_policy,
)
from clickhouse_byoc.permissions.aws.documents import to_json
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.trust import Operator


@dataclass(frozen=True, kw_only=True)
class DeploymentRolesArgs:
    scope: Scope
    features: frozenset[RoleFeature]
    boundary_arn: pulumi.Input[str]
    tags: Tags
    operator: Operator | None = None
    hosted_zone_id: pulumi.Input[str] | None = None
    """This overrides the scope's hosted zone, because a scope cannot hold an Output."""


class DeploymentRoles(pulumi.ComponentResource):
    """One role per purpose, all with the permissions boundary and limited to this cluster."""

    arns: Mapping[str, pulumi.Output[str]]
    """The keys are role name suffixes."""

    def __init__(
        self, name: str, args: DeploymentRolesArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:DeploymentRoles", name, None, opts)
        self.arns = {
            role.suffix: self._create(f"{name}-{role.suffix}", role, args)
            for role in deployed_roles(args.features, args.scope)
        }
        self.register_outputs({"arns": self.arns})

    def _create(
        self, name: str, spec: DeploymentRole, args: DeploymentRolesArgs
    ) -> pulumi.Output[str]:
        scope = args.scope
        child = pulumi.ResourceOptions(parent=self)
        role = iam.Role(
            name,
            name=scope.role_name(spec.suffix),
            description=f"{spec.purpose}: deployment {scope.name}",
            assume_role_policy=to_json(trust_policy(spec, scope, args.operator)),
            permissions_boundary=args.boundary_arn,
            tags=args.tags.named(scope.role_name(spec.suffix)),
            opts=child,
        )
        parts: list[pulumi.Output[str]] = [
            iam.RolePolicyAttachment(
                f"{name}-{pattern.rpartition('/')[2]}",
                role=role.name,
                policy_arn=scope.fill(pattern),
                opts=child,
            ).id
            for pattern in spec.managed_policies
        ]
        if spec.rows:
            policy = role_policy(spec, args)
            parts.append(
                iam.RolePolicy(name, name="rights", role=role.name, policy=policy, opts=child).id
            )
        return once(role.arn, parts)


def role_policy(spec: DeploymentRole, args: DeploymentRolesArgs) -> pulumi.Input[str]:
    """Only policies that name the zone wait for it, so that a preview shows the others."""

    def for_zone(zone: str) -> str:
        return to_json(rights_policy(spec, replace(args.scope, hosted_zone=zone)))

    if args.hosted_zone_id is None or for_zone("one") == for_zone("another"):
        return to_json(rights_policy(spec, args.scope))
    return pulumi.Output.from_input(args.hosted_zone_id).apply(for_zone)
