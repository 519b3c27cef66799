"""The operator's identities and actions in the subscription, in plain values."""

from typing import Any

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.access.values import OperatorAccess, Permission, Role
from clickhouse_byoc.infra.azure.access.onboarding_settings import desired_access
from clickhouse_byoc.infra.azure.scope import tags
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.permissions.azure.deployment import ASSIGNED_INSIDE
from clickhouse_byoc.permissions.azure.onboarding.plan import (
    PURPOSES,
    AccessPlan,
    Identity,
    access_plan,
    action_condition,
)
from clickhouse_byoc.permissions.azure.onboarding.terraform import terraform
from clickhouse_byoc.permissions.azure.operator import OPERATOR_ROWS
from clickhouse_byoc.permissions.counts import Count, count_phases
from clickhouse_byoc.permissions.phases import Phase

DELEGATION = (
    f"the role is one of {', '.join(sorted(role.name for role in ASSIGNED_INSIDE))}, for a service"
    " principal other than the operator's own"
)
"""`policies` has the condition in Azure's syntax."""


def operator_access(config: AzureStackConfig) -> OperatorAccess:
    wanted = desired_access(config)
    plan, name = access_plan(wanted), wanted.scope.identity_name
    trusted = [each for each in plan.identities if each.trusts]
    return OperatorAccess(
        roles=tuple(Role(name=name(e.suffix), description=PURPOSES[e.suffix]) for e in trusted),
        permissions=tuple(
            Permission(
                action=row.title,
                resource=target,
                component=row.component,
                phases=tuple(p.value for p in Phase if p in row.phases & wanted.phases),
                conditions=(DELEGATION,) if action_condition(row.action) else (),
                reason="",
            )
            for row in OPERATOR_ROWS
            if row.feature in wanted.features and row.phases & wanted.phases
            for target in wanted.targets(row.reach)
        ),
        policies={"roles": {name(each.suffix): policy(each, plan) for each in plan.identities}},
    )


def policy(identity: Identity, plan: AccessPlan) -> dict[str, Any]:
    """Also works for the deployment's identities, whose roles are built in."""
    defined = {
        role.id: {"actions": list(role.actions), "dataActions": list(role.data_actions)}
        for role in plan.roles
    }
    return {
        "trusts": [{"issuer": each.issuer, "subject": each.subject} for each in identity.trusts],
        "assignments": [
            {"role": each.role_id, "scope": each.target, "condition": each.condition}
            | defined.get(each.role_id, {})
            for each in plan.assignments
            if each.holder == identity.suffix
        ],
    }


def onboarding_template(config: AzureStackConfig, tool: str) -> dict[str, Any]:
    if tool != "terraform":
        raise InvalidRequestError(f"Azure has no template for {tool!r}; use terraform.")
    return terraform(access_plan(desired_access(config)), config.tenant, tags(config))


def access_counts(config: AzureStackConfig) -> list[Count]:
    plan = access_plan(desired_access(config))
    actions = {role.id: (*role.actions, *role.data_actions) for role in plan.roles}
    bindings = {
        plan.scope.identity_name(phase.value): [
            (actions[each.role_id], each.condition is not None)
            for each in plan.assignments
            if each.holder == phase.value
        ]
        for phase in Phase
    }
    return count_phases(bindings)
