"""IAM's policy simulator, which decides as the local AWS does for real calls."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from moto.iam.exceptions import NotFoundException

from clickhouse_byoc.local.aws.iam.applying_policies import identity_policies, managed_policy
from clickhouse_byoc.local.aws.iam.callers import find_role
from clickhouse_byoc.local.aws.iam.calls.table import without_unsupported_keys
from clickhouse_byoc.local.aws.iam.evaluation import Ask, Policies, Principal, decide

NOBODY = Principal(kind="AWS", names=frozenset())


def simulate(asked: Mapping[str, Any]) -> Iterator[dict[str, Any]]:
    """A result for each action and resource."""
    policies = policies_of_role(str(asked["PolicySourceArn"]))
    context = {
        entry["ContextKeyName"]: value_of(entry) for entry in asked.get("ContextEntries") or ()
    }
    for action in asked["ActionNames"]:
        for resource in asked.get("ResourceArns") or ("*",):
            ask = without_unsupported_keys(Ask(action=action, resource=resource, context=context))
            yield {
                "EvalActionName": action,
                "EvalResourceName": resource,
                "EvalDecision": decision(ask, policies),
            }


def policies_of_role(arn: str) -> Policies:
    role = find_role(arn)
    if role is None:
        raise NotFoundException(f"The local AWS simulates roles, and there is none {arn}")
    boundary = role.permissions_boundary_arn
    return Policies(
        identity=identity_policies(role),
        boundary=managed_policy(arn.split(":")[4], boundary) if boundary else None,
    )


def value_of(entry: Mapping[str, Any]) -> Any:
    values = entry["ContextKeyValues"]
    return values if entry["ContextKeyType"] == "stringList" else values[0]


def decision(ask: Ask, policies: Policies) -> str:
    verdict = decide(ask, policies, NOBODY)
    if verdict.allowed:
        return "allowed"
    return "explicitDeny" if verdict.reason == "explicit deny" else "implicitDeny"
