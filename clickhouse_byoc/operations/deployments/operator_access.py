"""The operator's access to the account of a deployment: show, compare, reduce and revoke it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path
from typing import Any

from clickhouse_byoc.operations.deployments import program

Environment = Mapping[str, str]


class Level(StrEnum):
    """The operator's remaining access."""

    ALL = "all"
    OPERATE = "operate"
    NONE = "none"


@dataclass(frozen=True, kw_only=True)
class Role:
    name: str
    description: str


@dataclass(frozen=True, kw_only=True)
class Permission:
    action: str
    resource: str
    component: str
    """The part of the deployment that needs it."""
    phases: tuple[str, ...]
    """Phases of the deployment in which the operator has it."""
    conditions: tuple[str, ...]
    reason: str
    """Why it cannot be limited to a resource; empty if it is."""


@dataclass(frozen=True, kw_only=True)
class OperatorAccess:
    roles: tuple[Role, ...]
    permissions: tuple[Permission, ...]
    policies: Mapping[str, Any]
    """Roles and boundaries with their policy documents."""


@dataclass(frozen=True, kw_only=True)
class Difference:
    """Permissions with role, action, resource, phases and conditions."""

    added: Sequence[Mapping[str, Any]]
    removed: Sequence[Mapping[str, Any]]


@dataclass(frozen=True, kw_only=True)
class Step:
    """A change in the account that has not been made yet."""

    text: str
    make: Callable[[], None]


def show(file: Path) -> OperatorAccess:
    """Raises InvalidRequestError if the stack file gives no operator access."""
    return program.operator_access(file)


def compare(before: str, after: str = "current", cloud: str | None = None) -> Difference:
    """Each is `current`, a file written by `byoc access show --json`, or a Git revision of this
    program. Raises InvalidRequestError for anything else. Saved files name their cloud."""
    return program.compare_access(before, after, cloud)


def change(file: Path, level: Level, environment: Environment) -> tuple[Step, ...]:
    """The steps that lead to a level, in order. Changes nothing until these are made.

    Needs the credentials of the account's owner. Raises InvalidRequestError if they are for another
    account.
    """
    return program.access_steps(file, level, environment)
