"""Makes the results of checks."""

from clickhouse_byoc.infra.preflight.account_check import CheckResult, Outcome


def ok(area: str, subject: str, found: str) -> CheckResult:
    return CheckResult(area=area, subject=subject, outcome=Outcome.OK, found=found)


def problem(area: str, subject: str, found: str, remedy: str) -> CheckResult:
    return CheckResult(
        area=area, subject=subject, outcome=Outcome.PROBLEM, found=found, remedy=remedy
    )


def unknown(area: str, subject: str, found: str, remedy: str = "") -> CheckResult:
    return CheckResult(
        area=area, subject=subject, outcome=Outcome.UNKNOWN, found=found, remedy=remedy
    )


def warning(area: str, subject: str, found: str, remedy: str = "") -> CheckResult:
    return CheckResult(
        area=area, subject=subject, outcome=Outcome.WARNING, found=found, remedy=remedy
    )
