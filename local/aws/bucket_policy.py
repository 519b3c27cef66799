"""Evaluates the conditions of bucket policies. moto only checks actions and resources, so a
statement that denies plain HTTP would deny everything."""

from __future__ import annotations

import json
from functools import lru_cache
from typing import Any

from moto.iam.access_control import IAMPolicy, PermissionResult
from moto.s3.models import FakeBucket

from clickhouse_byoc.local.aws.iam.conditions import Context, conditions_hold

CONTEXT: Context = {"aws:SecureTransport": "true", "s3:TlsVersion": "1.3"}
"""The local endpoint speaks plain HTTP on loopback in the place of HTTPS, and counts as such."""


def extend_bucket_policies() -> None:
    FakeBucket.get_permission = permission  # type: ignore[method-assign, assignment]


def permission(bucket: FakeBucket, action: str, resource: str) -> Any:
    if bucket.policy is None:
        return PermissionResult.NEUTRAL
    return parse_policy(bucket.policy).is_action_permitted(action, resource)


@lru_cache
def parse_policy(document: bytes) -> IAMPolicy:
    return IAMPolicy(json.dumps(applicable_statements(json.loads(document))))


def applicable_statements(document: dict[str, Any]) -> dict[str, Any]:
    """Keeps only the statements whose conditions hold for a local request."""
    statements = document["Statement"]
    if not isinstance(statements, list):
        statements = [statements]
    kept = [
        {name: value for name, value in statement.items() if name != "Condition"}
        for statement in statements
        if conditions_hold(statement.get("Condition", {}), CONTEXT)
    ]
    return {**document, "Statement": kept}
