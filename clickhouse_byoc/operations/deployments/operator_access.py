"""The operator's access to the account of a deployment: show, compare, reduce and revoke it."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from clickhouse_byoc.infra.access import versions
from clickhouse_byoc.infra.access.values import (
    Difference,
    Level,
    OperatorAccess,
    Permission,
    Role,
    Step,
)
from clickhouse_byoc.infra.accounts import access_listing_of, access_steps_of
from clickhouse_byoc.infra.config.valid import load_valid
from clickhouse_byoc.infra.environment import Environment

__all__ = [
    "Difference",
    "Level",
    "OperatorAccess",
    "Permission",
    "Role",
    "Step",
    "change",
    "compare",
    "onboarding_template",
    "show",
]


def show(file: Path) -> OperatorAccess:
    """Raises InvalidRequestError if the stack file gives no operator access."""
    config = load_valid(file)
    return access_listing_of(config.cloud).operator_access(config)


def onboarding_template(file: Path, tool: str) -> dict[str, Any]:
    """Returns the CloudFormation or Terraform template that gives the operator access."""
    config = load_valid(file)
    return access_listing_of(config.cloud).onboarding_template(config, tool)


def compare(before: str, after: str = "current", cloud: str | None = None) -> Difference:
    """Compares two versions of the operator's permissions.

    Each is `current`, a file written by `byoc access show --json`, or a Git revision of this
    program. Raises InvalidRequestError for anything else. Saved files name their cloud.
    """
    return versions.compare(before, after, cloud)


def change(file: Path, level: Level, environment: Environment) -> tuple[Step, ...]:
    """Returns the steps that lead to a level of access, in order, without running them.

    Needs the credentials of the account's owner. Raises InvalidRequestError if they are for another
    account.
    """
    config = load_valid(file)
    return access_steps_of(config.cloud).access_steps(config, level, environment)
