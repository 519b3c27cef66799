"""Whether a statement can ever apply, by what AWS lets a policy say about its actions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.local.aws.iam.authorization import Action, matching_actions
from clickhouse_byoc.local.aws.iam.conditions import as_list


def idle_parts(statement: Mapping[str, Any]) -> Iterator[str]:
    """Actions and resources of a statement that change nothing by standing there."""
    resources = as_list(statement["Resource"])
    keys = [key for block in statement.get("Condition", {}).values() for key in block]
    named = {pattern: matching_actions(pattern) for pattern in as_list(statement["Action"])}
    for pattern, actions in named.items():
        if not any(applies(action, r, keys) for action in actions for r in resources):
            yield f"{pattern} on {', '.join(resources)} under {', '.join(keys) or 'no condition'}"
    for resource in resources:
        if not any(applies(a, resource, keys) for actions in named.values() for a in actions):
            yield f"{resource} for {', '.join(named)} under {', '.join(keys) or 'no condition'}"


def applies(action: Action, resource: str, keys: list[str]) -> bool:
    """An action without types is asked on * alone, which no other pattern matches."""
    meant = bool(action.types_of(resource)) if action.types else resource == "*"
    return meant and all(action.knows(key, resource) for key in keys)
