"""Conditions of a service about its inserts."""

from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.warehouses.lifecycle.status import Condition


def write_conditions(status: Mapping[str, Any]) -> list[Condition]:
    """Empty unless the check of writes has recorded a failure."""
    failure = status.get("writeFailure")
    if not failure:
        return []
    reason, message = failure["reason"], failure["message"]
    return [Condition(type="Writable", holds=False, reason=reason, message=message)]
