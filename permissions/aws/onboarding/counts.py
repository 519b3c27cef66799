"""Counts the operator's permissions, for comparison with published figures of other products."""

from collections.abc import Iterable

from clickhouse_byoc.permissions.aws.documents import Document
from clickhouse_byoc.permissions.aws.onboarding.plan import AccessPlan, PlannedRole
from clickhouse_byoc.permissions.counts import Count

UNCONDITIONABLE = frozenset({"sts:GetCallerIdentity"})
"""AWS allows this call regardless of policies."""


PUBLIC = (
    Count(whose="a public BYOC role of 154 actions", actions=154, wildcard_actions=0,
          statements=0, conditioned=6),
    Count(whose="a public BYOC role of 159 actions", actions=159, wildcard_actions=0,
          statements=45, conditioned=9),
    Count(whose="a public BYOC role of 554 permissions", actions=554, wildcard_actions=0,
          statements=0, conditioned=0),
)  # fmt: skip
"""These are the published figures; 0 statements means that the number is unknown."""


def counts(plan: AccessPlan) -> list[Count]:
    roles = [role for role in plan.roles if role.phase is not None]
    return [count(role.name, [role]) for role in roles] + [count("all phases", roles)]


def count(whose: str, roles: Iterable[PlannedRole]) -> Count:
    statements = [
        statement
        for role in roles
        for policy in role.own_policies
        for statement in policy.document["Statement"]
    ]
    could = [s for s in statements if not set(s["Action"]) <= UNCONDITIONABLE]
    actions = {action for statement in statements for action in statement["Action"]}
    return Count(
        whose=whose,
        actions=len(actions),
        wildcard_actions=len([action for action in actions if "*" in action]),
        statements=len(could),
        conditioned=len([statement for statement in could if has_condition(statement)]),
    )


def has_condition(statement: Document) -> bool:
    return bool(statement.get("Condition"))
