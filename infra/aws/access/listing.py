"""The operator's roles and permissions in the account, in plain values."""

from collections.abc import Callable, Mapping
from typing import Any

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.access.values import OperatorAccess, Permission, Role
from clickhouse_byoc.infra.aws.access.onboarding_settings import plan_access
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.permissions.aws.onboarding.cloudformation import cloudformation
from clickhouse_byoc.permissions.aws.onboarding.counts import PUBLIC, counts
from clickhouse_byoc.permissions.aws.onboarding.plan import AccessPlan
from clickhouse_byoc.permissions.aws.onboarding.terraform import terraform
from clickhouse_byoc.permissions.aws.rows import Condition, Grant
from clickhouse_byoc.permissions.counts import Count
from clickhouse_byoc.permissions.phases import Phase


def operator_access(config: AwsStackConfig) -> OperatorAccess:
    plan, rows = plan_access(config)
    return OperatorAccess(
        roles=tuple(Role(name=role.name, description=role.description) for role in plan.roles),
        permissions=tuple(map(permission, rows)),
        policies=policies(plan),
    )


def permission(row: Grant) -> Permission:
    return Permission(
        action=row.action,
        resource=row.resource,
        component=row.component,
        phases=tuple(phase.value for phase in Phase if phase in row.phases),
        conditions=tuple(map(condition_text, row.conditions)),
        reason=row.reason,
    )


def condition_text(condition: Condition) -> str:
    return f"{condition.operator} {condition.key} {', '.join(condition.values)}"


def policies(plan: AccessPlan) -> dict[str, Any]:
    return {
        "roles": {
            role.name: {
                "description": role.description,
                "trust": role.trust,
                "boundary": role.boundary,
                "policies": {policy.name: policy.document for policy in role.own_policies},
            }
            for role in plan.roles
        },
        "boundaries": {policy.name: policy.document for policy in plan.boundaries},
    }


def access_counts(config: AwsStackConfig) -> list[Count]:
    """Ends with the figures that other vendors publish."""
    return [*counts(plan_access(config)[0]), *PUBLIC]


TOOLS: Mapping[str, Callable[[AccessPlan], dict[str, Any]]] = {
    "cloudformation": cloudformation,
    "terraform": terraform,
}


def onboarding_template(config: AwsStackConfig, tool: str) -> dict[str, Any]:
    if tool not in TOOLS:
        raise InvalidRequestError(f"{tool!r} is not one of {', '.join(TOOLS)}")
    return TOOLS[tool](plan_access(config)[0])
