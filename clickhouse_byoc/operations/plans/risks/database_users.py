"""Finds planned steps that give declared database users more access, or drop them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.contract.users import UserAccess
from clickhouse_byoc.operations.plans.risks.data_loss import WAREHOUSE
from clickhouse_byoc.operations.plans.steps import Props, Step
from clickhouse_byoc.policies.shapes import at, kind_of

LEVELS = list(UserAccess)
"""Each level includes those before it."""


def wider_access(step: Step) -> Iterator[str]:
    was = users_of(step, step.old)
    for name, user in users_of(step, step.new).items():
        if name not in was or is_wider(was[name], user):
            where = ", ".join(f"`{each}`" for each in user.get("databases", ())) or "all databases"
            yield f"the user `{name}` gets the level {user['access']} on {where}"


def is_wider(old: Props, new: Props) -> bool:
    """A user without `databases` has all of them."""
    had, gets = set(old.get("databases", ())), set(new.get("databases", ()))
    has_more_databases = bool(had) and not (gets and gets <= had)
    return has_more_databases or LEVELS.index(new["access"]) > LEVELS.index(old["access"])


def removed_users(step: Step) -> Iterator[str]:
    was = users_of(step, step.old) if step.new else {}
    for name in sorted(was.keys() - users_of(step, step.new).keys()):
        yield f"the user `{name}` is dropped, unless it was adopted"


def users_of(step: Step, props: Props) -> Mapping[str, Any]:
    users = at(props, "spec.users") if kind_of(step.type) == WAREHOUSE else None
    return users if isinstance(users, Mapping) else {}
