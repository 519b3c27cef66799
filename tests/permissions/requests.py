"""The request that a right is for: as a call of the deployment's would make it."""

from __future__ import annotations

import re
from dataclasses import dataclass

from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.rows import Condition, Grant

Context = dict[str, str | tuple[str, ...]]


@dataclass(frozen=True, kw_only=True)
class Request:
    action: str
    resource: str
    context: Context


def request(row: Grant, scope: Scope) -> Request:
    """One that fulfils the row's conditions, in the deployment's region and account."""
    context: Context = {
        "aws:RequestedRegion": scope.region,
        "aws:ResourceAccount": scope.account,
    }
    for condition in row.conditions:
        context |= fulfilling(condition, scope)

    def resolve(text: str) -> str:
        """Replaces policy variables with the request's values."""
        return re.sub(r"\$\{(.+?)\}", lambda found: context.get(found[1], found[0]), text)

    resolved = {key: resolve(v) if isinstance(v, str) else v for key, v in context.items()}
    return Request(action=row.action, resource=resolve(scope.fill(row.resource)), context=resolved)


def fulfilling(condition: Condition, scope: Scope) -> Context:
    key, value = scope.fill(condition.key), scope.fill(condition.values[0])
    match condition.operator:
        case "Null":
            return {} if value == "true" else {key: "given"}
        case "ForAllValues:StringNotEquals" | "ForAllValues:StringNotLike":
            return {key: ("another",)}
        case "ForAllValues:StringEquals":
            return {key: (value,)}
        case _:
            return {key: value.replace("*", "x")}
