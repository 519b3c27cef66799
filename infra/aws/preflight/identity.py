"""Checks the caller's credentials, the clock, and access to the deployment's account."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from email.utils import parsedate_to_datetime
from typing import Any

from clickhouse_byoc.infra.aws.clients import ClientOf, assume_role
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.preflight.account_check import AccountCheck, CheckResult, Group
from clickhouse_byoc.infra.preflight.finding import ok, problem, unknown

AREA = "credentials"
ACTIONS = {"access role": "sts:AssumeRole"}
MAX_CLOCK_SKEW = timedelta(minutes=5)
"""AWS rejects signatures with a larger clock difference."""


@dataclass(frozen=True, kw_only=True)
class Entry:
    """Whether the caller can access the deployment's account, and with which credentials."""

    results: tuple[CheckResult, ...]
    admitted: bool = False
    key: Mapping[str, str] | None = None
    """Credentials of the access role's session, as returned by STS; None for the caller's own."""

    @property
    def checks(self) -> tuple[AccountCheck, ...]:
        return tuple(
            AccountCheck(
                name=result.subject.capitalize(),
                action=ACTIONS.get(result.subject, "sts:GetCallerIdentity"),
                group=Group.ACCOUNT,
                results=(result,),
            )
            for result in self.results
        )


def enter(config: AwsStackConfig, own: ClientOf) -> Entry:
    from botocore.exceptions import BotoCoreError, ClientError

    try:
        caller = own("sts").get_caller_identity()
    except (BotoCoreError, ClientError) as error:
        why = " ".join(str(error).split())
        return Entry(results=(unknown(AREA, "caller", f"AWS rejected the credentials: {why}"),))
    time = clock(caller, datetime.now(UTC))
    role_arn = config.access.role_arn
    if role_arn is None or is_session_of(role_arn, caller["Arn"]):
        found = account(config, caller)
        return Entry(results=(time, found), admitted=found.outcome == "ok")
    known = (time, ok(AREA, "caller", caller["Arn"]))
    try:
        key = assume_role(own, role_arn, config.access.external_id)
    except ClientError as error:
        return Entry(results=(*known, not_admitted(role_arn, error)))
    return Entry(results=(*known, ok(AREA, "access role", role_arn)), admitted=True, key=key)


def is_session_of(role_arn: str, caller_arn: str) -> bool:
    """The session's ARN has the account and name of the role, but not its path."""
    account_id, name = role_arn.split(":")[4], role_arn.rpartition("/")[2]
    return f"::{account_id}:assumed-role/{name}/" in caller_arn


def account(config: AwsStackConfig, caller: Mapping[str, Any]) -> CheckResult:
    if caller["Account"] == config.account:
        return ok(AREA, "account", f"{caller['Arn']} in {config.account}")
    return problem(
        AREA,
        "account",
        f"these credentials are for account {caller['Account']}, but the deployment"
        f" is in {config.account}",
        "use credentials of the deployment's account, or set access.roleArn",
    )


def not_admitted(role_arn: str, error: Any) -> CheckResult:
    return problem(
        AREA,
        "access role",
        f"this caller cannot assume {role_arn}: {error.response['Error']['Code']}",
        "apply the onboarding stack, and check access.externalId and the operator's"
        " account in the role's trust policy",
    )


def clock(answer: Mapping[str, Any], now: datetime) -> CheckResult:
    told = answer["ResponseMetadata"]["HTTPHeaders"].get("date")
    if not told:
        return unknown(AREA, "clock", "AWS did not return its time")
    skew = abs(now - parsedate_to_datetime(told))
    seconds = f"{skew.total_seconds():.0f} s"
    if skew >= MAX_CLOCK_SKEW:
        return problem(
            AREA,
            "clock",
            f"it differs from AWS by {seconds}, and AWS rejects signatures from 5 minutes on",
            "synchronize the clock of this machine with NTP",
        )
    return ok(AREA, "clock", f"within {seconds} of AWS")
