"""The results of checks."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.seeding.contract_results import Pair

REPORT = "Run again with `--report FILE`, and send the file to the maintainers."


class Status(StrEnum):
    OK = "ok"
    FAILED = "failed"
    NOT_CHECKED = "not checked"


@dataclass(frozen=True, kw_only=True)
class Verdict:
    status: Status
    message: str
    remedy: str = ""


@dataclass(frozen=True, kw_only=True)
class CheckResult:
    check: str
    status: Status
    message: str
    remedy: str = ""
    seconds: float = 0.0


def ok(message: str) -> Verdict:
    return Verdict(status=Status.OK, message=message)


def failed(message: str, remedy: str) -> Verdict:
    return Verdict(status=Status.FAILED, message=message, remedy=remedy)


def not_checked(why: str, remedy: str = "") -> Verdict:
    return Verdict(status=Status.NOT_CHECKED, message=why, remedy=remedy)


@dataclass(frozen=True, kw_only=True)
class SeedingOutcome:
    pair: Pair
    breach: str = ""
    """Empty if the pair has passed."""
