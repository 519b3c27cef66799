"""Checks an account before a deployment is created in it. Changes nothing."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.preflight import account
from clickhouse_byoc.infra.preflight.account_check import (
    AccountCheck,
    CheckResult,
    Group,
    Outcome,
    Permission,
)
from clickhouse_byoc.infra.site import Site


@dataclass(frozen=True, kw_only=True)
class Check:
    name: str
    """The name is unique, and the same in every run."""
    action: str
    """The permission that is needed, or the action that would fail."""
    group: Group
    allowed: bool | None
    """None if it could not be checked."""
    reason: str = ""
    """The finding and, if it is a problem, the remedy."""


@dataclass(frozen=True, kw_only=True)
class Preflight:
    checks: tuple[Check, ...]
    results: tuple[CheckResult, ...]
    """The checks in more detail, with one result per subject."""

    @property
    def all_passed(self) -> bool:
        return all(check.allowed for check in self.checks)

    @property
    def any_passed(self) -> bool:
        return any(check.allowed for check in self.checks)


def check_stack(file: Path, environment: Environment) -> Preflight:
    """Raises InvalidRequestError if the stack file is invalid or describes no deployment."""
    return preflight_of(account.checks_of_stack(file, environment))


def check_site(site: Site, environment: Environment) -> Preflight:
    """Needs no stack file. Raises InvalidRequestError if a value is invalid."""
    return preflight_of(account.checks_of_site(site, environment))


def configuration(site: Site, environment: Environment) -> dict[str, Any]:
    """The keys for the stack file of the deployment, without the namespace `byoc:`.

    `check_site` checks the same ones. Raises InvalidRequestError if a value is invalid.
    """
    return account.configuration_of_site(site, environment)


def preflight_of(found: Sequence[AccountCheck]) -> Preflight:
    return Preflight(
        checks=tuple(check for each in found for check in checks_in(each)),
        results=tuple(result for each in found for result in each.results),
    )


def checks_in(each: AccountCheck) -> Iterator[Check]:
    """Yields one check for all results, or one for each permission that they summarize."""
    if permissions := [p for result in each.results for p in result.permissions]:
        yield from permission_checks(permissions)
    elif each.results:
        yield Check(
            name=each.name,
            action=each.action,
            group=each.group,
            allowed=verdict(each.results),
            reason="; ".join(map(reason, decisive_results(each.results))),
        )


def permission_checks(permissions: Iterable[Permission]) -> Iterator[Check]:
    """Several roles may need the same permission. One denial fails the check."""
    by_action: dict[str, list[Permission]] = {}
    for each in permissions:
        by_action.setdefault(each.action, []).append(each)
    for action, same in by_action.items():
        refusals = dict.fromkeys(each.reason for each in same if not each.allowed)
        yield Check(
            name=same[0].name,
            action=action,
            group=same[0].group,
            allowed=not refusals,
            reason="; ".join(refusals),
        )


def verdict(results: Sequence[CheckResult]) -> bool | None:
    outcomes = {result.outcome for result in results}
    if Outcome.PROBLEM in outcomes:
        return False
    return None if Outcome.UNKNOWN in outcomes else True


def decisive_results(results: Sequence[CheckResult]) -> Sequence[CheckResult]:
    """Returns the results that decide the verdict."""
    for outcome in (Outcome.PROBLEM, Outcome.UNKNOWN):
        if found := [result for result in results if result.outcome is outcome]:
            return found
    return results


def reason(result: CheckResult) -> str:
    remedy = f" ({result.remedy})" if result.remedy else ""
    return f"{result.subject}: {result.found}{remedy}"
