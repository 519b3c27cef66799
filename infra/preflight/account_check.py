"""A check of an account, and what it found."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum


class Outcome(StrEnum):
    OK = "ok"
    PROBLEM = "problem"
    WARNING = "warning"
    """The deployment works, but with a limit."""
    UNKNOWN = "unknown"
    """It could not be checked, which does not count as passed."""


class Group(StrEnum):
    """What a check is about."""

    ACCOUNT = "account"
    IAM = "iam"
    NETWORK = "network"
    CLUSTER = "cluster"
    STORAGE = "storage"
    ENCRYPTION = "encryption"
    LOGS = "logs"
    IMAGES = "images"


@dataclass(frozen=True, kw_only=True)
class Permission:
    """Whether a role may call an action of the cloud."""

    name: str
    """A name for people, such as Create EKS cluster."""
    action: str
    group: Group
    allowed: bool
    reason: str = ""
    """The cloud's reason for a refusal, such as implicitDeny."""


@dataclass(frozen=True, kw_only=True)
class CheckResult:
    area: str
    subject: str
    outcome: Outcome
    found: str
    remedy: str = ""
    permissions: tuple[Permission, ...] = ()
    """The permissions that this result summarizes."""


@dataclass(frozen=True, kw_only=True)
class AccountCheck:
    """`results` has one entry per subject. It is empty if the deployment needs no such check."""

    name: str
    action: str
    """The action of the cloud that fails if this check does."""
    group: Group
    results: tuple[CheckResult, ...]
