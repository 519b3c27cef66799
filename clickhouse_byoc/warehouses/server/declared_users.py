"""Decides what happens to a declared user, and has the Secret for its password: decision 0192."""

import base64
from collections.abc import Iterator, Sequence
from enum import Enum, auto

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import WAREHOUSE_LABEL
from clickhouse_byoc.contract.users import PASSWORD_KEY, UserSpec, UserStatus, generated_secret
from clickhouse_byoc.warehouses.lifecycle.status import Condition
from clickhouse_byoc.warehouses.manifests.parts import Manifest, owner_references
from clickhouse_byoc.warehouses.server.user_listing import DatabaseUser


class UserStep(Enum):
    KEEP = auto()
    CREATE = auto()
    GRANT = auto()
    ADOPT = auto()
    REFUSE = auto()
    DROP = auto()
    FORGET = auto()


def next_user_step(
    wanted: UserSpec | None, revision: str, record: UserStatus, live: DatabaseUser | None
) -> UserStep:
    """Returns KEEP also for a user that a person has changed or dropped since it was applied."""
    is_known = live is not None and live.id == record.id
    if wanted is None:
        return UserStep.DROP if is_known and record.created else UserStep.FORGET
    is_due = record.applied != wanted.request(revision)
    if live is None:
        return UserStep.CREATE if is_due else UserStep.KEEP
    if not is_known:
        return UserStep.ADOPT if wanted.adopt else UserStep.REFUSE
    differs = (live.access, set(live.databases)) != (wanted.access, set(wanted.databases))
    return UserStep.GRANT if is_due and differs else UserStep.KEEP


def password_manifest(warehouse: Warehouse, user: str, password: str) -> Manifest:
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {
            "name": generated_secret(warehouse.name, user),
            "namespace": warehouse.namespace,
            "labels": {WAREHOUSE_LABEL: warehouse.name},
            "ownerReferences": owner_references(warehouse),
        },
        "data": {PASSWORD_KEY: base64.b64encode(password.encode()).decode()},
    }


def users_condition(warehouse: Warehouse, records: Sequence[UserStatus]) -> Iterator[Condition]:
    """Yields nothing for a warehouse without declared users."""
    wanted = {name: each.request(warehouse.users_revision) for name, each in warehouse.users}
    problems = "; ".join(f"{each.name}: {each.problem}" for each in records if each.problem)
    is_current = wanted == {each.name: each.applied for each in records}
    reason = "NotApplied" if problems else "Applied" if is_current else "Pending"
    if wanted or records:
        yield Condition(
            type="UsersApplied", holds=reason == "Applied", reason=reason, message=problems
        )
