"""The access layer: roles and permissions boundaries in the customer's account."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import timedelta

import pulumi

from clickhouse_byoc.components.aws.access_role import AccessRoles, AccessRolesArgs
from clickhouse_byoc.components.aws.boundary import (
    Boundary,
    BoundaryArgs,
    BoundaryKind,
    must_be_released,
)
from clickhouse_byoc.components.aws.ci_roles import CiRoles, CiRolesArgs
from clickhouse_byoc.components.aws.deployment_roles import DeploymentRoles, DeploymentRolesArgs
from clickhouse_byoc.components.aws.reading_role import ReadingRole, ReadingRoleArgs
from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.permissions.aws.ci.pipelines import Pipelines
from clickhouse_byoc.permissions.aws.ci.roles import CiRole, reading_trust
from clickhouse_byoc.permissions.aws.deployment.roles import RoleFeature, needed_roles
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.rows import Feature
from clickhouse_byoc.permissions.aws.trust import Operator
from clickhouse_byoc.permissions.phases import Phase


@dataclass(frozen=True, kw_only=True)
class AccessArgs:
    """Parts that another stack has created are only referenced by name."""

    scope: Scope
    """The name and the place from which the names of the resources follow."""
    tags: Tags
    """Tags of the resources."""
    operator: Operator | None
    """Who may assume the access roles from another account. None creates no such roles."""
    role_features: frozenset[RoleFeature]
    """The optional features whose roles are created."""
    operator_features: frozenset[Feature] = frozenset(Feature)
    """The optional permissions that the operator gets."""
    operator_phases: frozenset[Phase] = frozenset(Phase)
    """The phases for which the operator gets a role."""
    longest_session: timedelta = timedelta(hours=1)
    """The longest session of an access role."""
    make_operator_access: bool = True
    """Access roles and boundaries; an onboarding stack creates them for its deployment."""
    make_deployment_roles: bool = True
    """Whether to create the roles for the nodes and pods of a `Cluster`. A cluster of your own
    needs none of them."""
    pipelines: Pipelines | None = None
    """The CI system that plans and applies; its roles are created with the access roles."""
    reading_principal: str | None = None
    """Roles in the operator's account that may only plan."""
    hosted_zone_id: pulumi.Input[str] | None = None
    """This overrides the scope's hosted zone, because a scope cannot hold an Output."""


class Access(pulumi.ComponentResource):
    """Permissions boundaries, the operator's access roles and the deployment's roles."""

    access_role_arns: Mapping[Phase, pulumi.Output[str]]
    """The value is None if nobody outside the account has access."""
    boundary_arn: pulumi.Output[str]
    role_arns: Mapping[str, pulumi.Output[str]]
    """The keys are role name suffixes."""
    ci_role_arns: Mapping[CiRole, pulumi.Output[str]]
    reading_role_arn: pulumi.Output[str] | None

    def __init__(
        self, name: str, args: AccessArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:Access", name, None, opts)
        self._name, self._args = name, args
        self._child = pulumi.ResourceOptions(parent=self)
        self.access_role_arns = {}
        self.boundary_arn = pulumi.Output.from_input(args.scope.boundary_arn)
        if args.make_operator_access:
            is_own_team = args.operator is not None and args.operator.is_owner
            boundary = BoundaryArgs(scope=args.scope, tags=args.tags, adopts=is_own_team)
            self.boundary_arn = Boundary(f"{name}-boundary", boundary, self._child).arn
            if args.operator is not None:
                self.access_role_arns = self._create_access_roles(args.operator)
        elif must_be_released(args.scope):
            boundary = BoundaryArgs(scope=args.scope, tags=args.tags, releases=True)
            self.boundary_arn = Boundary(f"{name}-boundary", boundary, self._child).arn
        self.reading_role_arn = self._create_reading_role()
        self.ci_role_arns = self._create_ci_roles(args.pipelines) if args.pipelines else {}
        self.role_arns = (
            self._create_roles() if args.make_deployment_roles else self._roles_by_name()
        )
        self.register_outputs({"boundary_arn": self.boundary_arn, "role_arns": self.role_arns})

    def _create_reading_role(self) -> pulumi.Output[str] | None:
        args = self._args
        if args.operator is None or not args.make_operator_access or not args.operator_phases:
            return None
        trust = reading_trust(args.operator, args.reading_principal, args.scope, args.pipelines)
        if trust is None:
            return None
        reading = ReadingRoleArgs(
            scope=args.scope, tags=args.tags, trust=trust, longest_session=args.longest_session
        )
        return ReadingRole(f"{self._name}-reading", reading, self._child).arn

    def _create_ci_roles(self, pipelines: Pipelines) -> Mapping[CiRole, pulumi.Output[str]]:
        args = CiRolesArgs(scope=self._args.scope, pipelines=pipelines, tags=self._args.tags)
        return CiRoles(f"{self._name}-pipelines", args, self._child).arns

    def _create_access_roles(self, operator: Operator) -> Mapping[Phase, pulumi.Output[str]]:
        args = self._args
        ceiling = BoundaryArgs(
            scope=args.scope,
            tags=args.tags,
            kind=BoundaryKind.OPERATOR,
            features=args.operator_features,
        )
        return AccessRoles(
            f"{self._name}-operator",
            AccessRolesArgs(
                scope=args.scope,
                operator=operator,
                tags=args.tags,
                boundary_arn=Boundary(f"{self._name}-operator-boundary", ceiling, self._child).arn,
                longest_session=args.longest_session,
                features=args.operator_features,
                phases=args.operator_phases,
                pipelines=args.pipelines,
            ),
            self._child,
        ).arns

    def _create_roles(self) -> Mapping[str, pulumi.Output[str]]:
        return DeploymentRoles(
            f"{self._name}-role",
            DeploymentRolesArgs(
                scope=self._args.scope,
                features=self._args.role_features,
                boundary_arn=self.boundary_arn,
                tags=self._args.tags,
                operator=self._args.operator,
                hosted_zone_id=self._args.hosted_zone_id,
            ),
            self._child,
        ).arns

    def _roles_by_name(self) -> Mapping[str, pulumi.Output[str]]:
        return {
            role.suffix: pulumi.Output.from_input(self._args.scope.role_arn(role.suffix))
            for role in needed_roles(self._args.role_features)
        }
