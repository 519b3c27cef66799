"""Shows the operator's permissions as a table or as JSON."""

from collections.abc import Iterable, Iterator
from typing import Any

from control.operations.deployments.operator_access import OperatorAccess, Permission, Role
from infra.aws.access.onboarding_settings import planned
from infra.aws.access.rows import Row
from infra.config.stack import StackConfig
from permissions.aws.onboarding.plan import AccessPlan
from permissions.aws.rows import Condition, Grant
from permissions.phases import Phase

LETTERS = {Phase.PROVISION: "P", Phase.OPERATE: "O", Phase.DEPROVISION: "D"}


def operator_access(config: StackConfig) -> OperatorAccess:
    plan, rows = planned(config)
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
        conditions=tuple(map(told, row.conditions)),
        reason=row.reason,
    )


def told(condition: Condition) -> str:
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


def as_document(access: OperatorAccess, rows: Iterable[Row]) -> dict[str, Any]:
    """`rows` has the rows of all roles, for comparison with another version."""
    return {**access.policies, "rows": list(rows)}


def lines(access: OperatorAccess) -> Iterator[str]:
    for role in access.roles:
        yield f"{role.name}: {role.description}"
    yield ""
    yield "P provision, O operate, D deprovision"
    by_component: dict[str, list[Permission]] = {}
    for each in access.permissions:
        by_component.setdefault(each.component, []).append(each)
    for component, own in sorted(by_component.items()):
        yield f"\n{component}"
        for each in sorted(own, key=lambda each: (each.action, each.resource)):
            phases = "".join(LETTERS[p] if p in each.phases else "-" for p in Phase)
            when = f" when {'; '.join(each.conditions)}" if each.conditions else ""
            because = f" because: {each.reason}" if each.reason else ""
            yield f"  {phases} {each.action} on {each.resource}{when}{because}"
