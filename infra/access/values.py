"""The operator's access to an account, in terms that all clouds share."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from clickhouse_byoc.permissions.phases import Phase


class Level(StrEnum):
    """The operator's remaining access."""

    ALL = "all"
    OPERATE = "operate"
    NONE = "none"


PHASES_BY_LEVEL = {
    Level.ALL: frozenset(Phase),
    Level.OPERATE: frozenset({Phase.OPERATE}),
    Level.NONE: frozenset[Phase](),
}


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


@dataclass(frozen=True, kw_only=True)
class PhaseIdentities:
    """The identities that an onboarding created for a deployment, and how to choose one."""

    names: Mapping[Phase, str]
    """The names as they appear in a kubeconfig."""
    operating_access: Mapping[str, str]
    """The keys below `access` that make a run use the identity of the phase operate."""
    provisioning_keys: tuple[str, ...]
    """The keys of a stack file that a control plane changes, but that identity cannot apply."""
    denial: str
    """Matches the errors of a missing permission."""
    find_refusal: Callable[[str, Mapping[str, str]], str | None]
    """Tries a named identity in an environment. Returns the cloud's error, or None if it works."""
