"""Credentials, access role and clock."""

import os
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from email.utils import format_datetime

import boto3
import pytest

from clickhouse_byoc.infra.aws.clients import ClientOf, clients
from clickhouse_byoc.infra.aws.preflight.identity import clock, enter
from clickhouse_byoc.infra.aws.preflight.run import CHECKS, Look, run_preflight
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.preflight.account_check import CheckResult, Outcome
from clickhouse_byoc.infra.preflight.finding import ok
from tests.infra.aws.preflight.account import client_of, refusal
from tests.infra.config.documents import GOOD, Document, changed

NOW = datetime(2026, 1, 2, 3, 4, 5, tzinfo=UTC)
MOTOS_ACCOUNT = "123456789012"
ROLE = "arn:aws:iam::111111111111:role/ClickHouseManagementRole"


def looked(document: Document, by: Look) -> list[CheckResult]:
    check = replace(CHECKS[0], look=by)
    found = run_preflight(parse(document), clients("us-east-1", os.environ), os.environ, [check])
    return [result for each in found for result in each.results]


def by_subject(document: Document) -> dict[str, CheckResult]:
    return {result.subject: result for result in enter(parse(document), client_of()).results}


def test_credentials_of_the_account_are_right() -> None:
    results = by_subject(changed("account", MOTOS_ACCOUNT))
    assert results["account"].outcome is Outcome.OK


def test_credentials_of_another_account_are_a_problem() -> None:
    account = by_subject(GOOD)["account"]
    assert account.outcome is Outcome.PROBLEM
    assert MOTOS_ACCOUNT in account.found and "111111111111" in account.found


WITH_ROLE = changed("access", {"roleArn": ROLE, "externalId": "f3b1c9d2-external"})


def test_an_access_role_is_tried_with_its_external_id() -> None:
    assert by_subject(WITH_ROLE)["access role"].outcome is Outcome.OK


def test_with_an_access_role_every_check_looks_at_the_roles_account() -> None:
    asked = []

    def look_for_account(config: AwsStackConfig, client: ClientOf) -> Iterator[CheckResult]:
        asked.append(client("sts").get_caller_identity()["Account"])
        yield ok("zones", "zones", "there")

    looked(WITH_ROLE, look_for_account)
    assert asked == ["111111111111"]


def test_without_a_way_into_the_account_nothing_else_is_looked_at() -> None:
    def fail(config: AwsStackConfig, client: ClientOf) -> Iterator[CheckResult]:
        raise AssertionError("these credentials are of another account")

    *_, last = looked(GOOD, fail)
    assert (last.outcome, last.subject) == (Outcome.UNKNOWN, "111111111111")


def test_whoever_has_the_access_role_already_does_not_assume_it_again() -> None:
    sts = boto3.client("sts", region_name="us-east-1")
    key = sts.assume_role(RoleArn=ROLE, RoleSessionName="test")["Credentials"]
    entry = enter(parse(WITH_ROLE), clients("us-east-1", os.environ, key))
    assert entry.admitted and entry.key is None


def test_an_access_role_that_refuses_is_a_problem(monkeypatch: pytest.MonkeyPatch) -> None:
    client = client_of()
    sts = client("sts")

    def refuse(**_: object) -> None:
        raise refusal("AssumeRole", "AccessDenied")

    monkeypatch.setattr(sts, "assume_role", refuse)
    results = {r.subject: r for r in enter(parse(WITH_ROLE), client).results}
    assert results["access role"].outcome is Outcome.PROBLEM
    assert "AccessDenied" in results["access role"].found
    assert "f3b1c9d2" not in results["access role"].found


SKEWS = {
    "in time": (timedelta(seconds=1), Outcome.OK),
    "just below the limit": (timedelta(seconds=299), Outcome.OK),
    "at the limit": (timedelta(minutes=5), Outcome.PROBLEM),
    "behind by the limit": (-timedelta(minutes=5), Outcome.PROBLEM),
}


@pytest.mark.parametrize(("skew", "outcome"), SKEWS.values(), ids=SKEWS.keys())
def test_a_clock_that_is_off(skew: timedelta, outcome: Outcome) -> None:
    headers = {"date": format_datetime(NOW - skew)}
    assert clock({"ResponseMetadata": {"HTTPHeaders": headers}}, NOW).outcome is outcome


def test_a_clock_that_cannot_be_compared_is_unknown() -> None:
    assert clock({"ResponseMetadata": {"HTTPHeaders": {}}}, NOW).outcome is Outcome.UNKNOWN
