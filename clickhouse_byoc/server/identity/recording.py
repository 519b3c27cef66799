"""Activities: who did what, from where, and what it changed."""

from __future__ import annotations

from typing import Any
from uuid import UUID

from pydantic.alias_generators import to_camel

from clickhouse_byoc.operations.redaction import MASK
from clickhouse_byoc.server.api.bodies import is_secret
from clickhouse_byoc.server.api.responses import json_value
from clickhouse_byoc.server.database.tables.organization import Activity
from clickhouse_byoc.server.identity.caller import Caller


def activity(
    caller: Caller,
    organization_id: UUID,
    type_: str,
    *,
    service_id: UUID | None = None,
    infrastructure_id: UUID | None = None,
    before: dict[str, Any] | None = None,
    after: dict[str, Any] | None = None,
    **details: Any,
) -> Activity:
    """A row to add in the transaction of the change. `details` are further fields of the API's
    Activity, such as targetKeyId. Never pass a secret."""
    return Activity(
        organization_id=organization_id,
        type=type_,
        actor_kind=caller.kind,
        actor_id=str(caller.id),
        actor_details=caller.email or caller.name,
        address=caller.address,
        user_agent=caller.user_agent,
        service_id=service_id,
        infrastructure_id=infrastructure_id,
        before=json_values(before),
        after=json_values(after),
        details=json_value(details),
    )


def json_values(values: dict[str, Any] | None) -> dict[str, Any] | None:
    """Values that JSON can hold. Those of secrets are masked, in case one gets here."""
    if values is None:
        return None
    return {
        to_camel(name): MASK if is_secret(name) else json_value(value)
        for name, value in values.items()
    }
