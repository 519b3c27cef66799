"""Permissions boundaries for the deployment's roles and for roles that outsiders assume."""

from dataclasses import dataclass
from enum import StrEnum
from typing import Any

import pulumi
from pulumi_aws import iam

from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.components.recorded import find_recorded
from clickhouse_byoc.components.waiting import once
from clickhouse_byoc.permissions.aws.boundary import boundary_document
from clickhouse_byoc.permissions.aws.ci.boundary import ci_boundary
from clickhouse_byoc.permissions.aws.ci.pipelines import Pipelines
from clickhouse_byoc.permissions.aws.documents import to_json
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.operator.boundary import operator_boundary
from clickhouse_byoc.permissions.aws.reading import reading_boundary
from clickhouse_byoc.permissions.aws.rows import Feature
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG

TYPE, POLICY, RELEASED = "byoc:aws:Boundary", "aws:iam/policy:Policy", "released"


class BoundaryKind(StrEnum):
    DEPLOYMENT = "deployment"
    OPERATOR = "operator"
    READING = "reading"


@dataclass(frozen=True, kw_only=True)
class BoundaryArgs:
    scope: Scope
    tags: Tags
    kind: BoundaryKind = BoundaryKind.DEPLOYMENT
    pipelines: Pipelines | None = None
    """Set for the boundary of pipeline roles."""
    features: frozenset[Feature] = frozenset()
    """Optional operator permissions that the boundary allows."""
    adopts: bool = False
    """If the deployment has already created the policy, this stack takes it over."""
    releases: bool = False
    """An onboarding stack has taken it over. The next update drops it from this stack's state."""


class Boundary(pulumi.ComponentResource):
    """Limits the permissions of every role that has this boundary. If the account requires its
    own, nothing is created."""

    arn: pulumi.Output[str]

    def __init__(
        self, name: str, args: BoundaryArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(TYPE, name, None, opts)
        self.arn = pulumi.Output.from_input(
            args.scope.required_boundary or self._create(name, args)
        )
        released = {RELEASED: self.arn} if args.releases else {}
        self.register_outputs({"arn": self.arn, **released})

    def _create(self, name: str, args: BoundaryArgs) -> pulumi.Output[str]:
        own, document, whose = describe_boundary(args)
        opts = pulumi.ResourceOptions(parent=self)
        if args.adopts and not find_recorded(POLICY, name=own):
            opts.import_ = self._find(args.scope)
        if args.releases:  # the access role can neither read nor change it
            opts.retain_on_delete, opts.ignore_changes = True, ["policy", "tags", "tagsAll"]
        policy = iam.Policy(
            name,
            name=own,
            description=f"Ceiling of {whose} the deployment {args.scope.name}",
            policy=to_json(document),
            tags=args.tags.named(own),
            opts=opts,
        )
        arn: pulumi.Output[str] = policy.arn
        if own != args.scope.boundary_name:
            return arn
        return once(pulumi.Output.from_input(args.scope.boundary_arn), [arn])  # roles may have it

    def _find(self, scope: Scope) -> str | None:
        """Returns the ARN of the boundary that the deployment has created, if it has."""
        try:
            found = iam.get_policy(arn=scope.boundary_arn, opts=pulumi.InvokeOptions(parent=self))
        except Exception:  # The stack then tries to create it, which AWS refuses if it exists.
            return None
        return scope.boundary_arn if (found.tags or {}).get(DEPLOYMENT_TAG) == scope.name else None


def must_be_released(scope: Scope) -> bool:
    """Checks whether this stack has created the boundary, and would still delete it."""
    is_released = find_recorded(TYPE, **{RELEASED: scope.boundary_arn})
    return bool(find_recorded(POLICY, name=scope.boundary_name)) and not is_released


def describe_boundary(args: BoundaryArgs) -> tuple[str, dict[str, Any], str]:
    if args.kind is BoundaryKind.OPERATOR:
        name = args.scope.operator_boundary_name
        document = operator_boundary(args.scope, args.features)
        return name, document, "the operator's roles for"
    if args.kind is BoundaryKind.READING:
        name = args.scope.reading_boundary_name
        return name, reading_boundary(args.scope), "the reading role for"
    if args.pipelines is not None:
        document = ci_boundary(args.scope, args.pipelines)
        return args.scope.ci_boundary_name, document, "the pipelines' roles for"
    return args.scope.boundary_name, boundary_document(args.scope), "every role of"
