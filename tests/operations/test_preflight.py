"""The preflight of several deployments in one process, with and without a stack file."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.preflight.account_check import (
    AccountCheck,
    CheckResult,
    Group,
    Outcome,
    Permission,
)
from clickhouse_byoc.infra.site import NewVpc, OwnVpc, Site
from clickhouse_byoc.operations.deployments.preflight import (
    Check,
    Preflight,
    check_site,
    check_stack,
    configuration,
    preflight_of,
)
from tests.infra.config.documents import ONBOARDING, Document, changed
from tests.local.aws.cloud import OPERATOR, LocalAws, started_local_aws

ACCOUNTS = {"one": "111111111111", "two": "333333333333"}
VERSION = {"Version": "2012-10-17"}
ADMINISTRATOR = "arn:aws:iam::aws:policy/AdministratorAccess"


@pytest.fixture(scope="module")
def clouds(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, LocalAws]]:
    with ExitStack() as stack:
        yield {
            name: stack.enter_context(started_local_aws(tmp_path_factory.mktemp(name)))
            for name in ACCOUNTS
        }


def environment(aws: LocalAws, folder: Path, account: str) -> dict[str, str]:
    """Keys of the account's administrator, who exists in this cloud alone."""
    key = aws.user_key(folder.name[:32], account=account)
    iam = aws.client("iam", account=account)
    iam.attach_user_policy(UserName=folder.name[:32], PolicyArn=ADMINISTRATOR)
    return {
        "HOME": str(folder),
        "AWS_ACCESS_KEY_ID": key.id,
        "AWS_SECRET_ACCESS_KEY": key.secret,
        "AWS_ENDPOINT_URL": aws.url,
        "AWS_EC2_METADATA_DISABLED": "true",
    }


def stack_file(folder: Path, document: Document) -> Path:
    file = folder / "Pulumi.acme.yaml"
    file.write_text(yaml.safe_dump({"config": {f"byoc:{k}": v for k, v in document.items()}}))
    return file


def by_name(found: Preflight) -> dict[str, Check]:
    assert len({check.name for check in found.checks}) == len(found.checks)
    return {check.name: check for check in found.checks}


def test_two_deployments_are_checked_with_credentials_and_endpoints_of_their_own(
    clouds: dict[str, LocalAws],
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capfd: pytest.CaptureFixture[str],
) -> None:
    files, environments = [], []
    for name, account in ACCOUNTS.items():
        folder = tmp_path / name
        folder.mkdir()
        files.append(stack_file(folder, changed("account", account)))
        environments.append(environment(clouds[name], folder, account))
    for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_PROFILE"):
        monkeypatch.setenv(name, "of-this-process")
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    own = dict(os.environ)
    capfd.readouterr()
    with ThreadPoolExecutor(2) as threads:
        found = dict(zip(ACCOUNTS, threads.map(check_stack, files, environments), strict=True))
    for name, account in ACCOUNTS.items():
        reasons = [check.reason for check in found[name].checks]
        assert f"account: arn:aws:iam::{account}:user/{name} in {account}" in reasons
        assert by_name(found[name])["Availability zones"].allowed
    assert dict(os.environ) == own
    assert capfd.readouterr() == ("", "")


SITE = Site(name="acme", region="us-east-1", account=ACCOUNTS["one"], tags={"team": "data"})


def test_a_site_is_checked_without_a_stack_file(
    clouds: dict[str, LocalAws], tmp_path: Path
) -> None:
    there = environment(clouds["one"], tmp_path, SITE.account)
    found = by_name(check_site(SITE, there))
    assert found["Quota for VPCs"] == Check(
        name="Quota for VPCs",
        action="ec2:CreateVpc",
        group=Group.NETWORK,
        allowed=True,
        reason="VPCs: 1 of 5 used, 1 needed",
    )
    elsewhere = by_name(check_site(replace(SITE, account=ACCOUNTS["two"]), there))
    assert elsewhere["Account"].allowed is False
    assert elsewhere["Other checks"].allowed is None


def test_the_zones_of_a_site_are_those_of_its_subnets(
    clouds: dict[str, LocalAws], tmp_path: Path
) -> None:
    there = environment(clouds["one"], tmp_path, SITE.account)
    ec2 = clouds["one"].client("ec2", region=SITE.region)
    vpc = ec2.create_vpc(CidrBlock="10.9.0.0/16")["Vpc"]["VpcId"]

    def subnet(third: int, zone: str) -> str:
        made = ec2.create_subnet(
            VpcId=vpc, CidrBlock=f"10.9.{third}.0/23", AvailabilityZone=f"us-east-1{zone}"
        )
        return str(made["Subnet"]["SubnetId"])

    subnets = tuple(subnet(2 * number, zone) for number, zone in enumerate("fba"))
    own = OwnVpc(id=vpc, private_subnets=subnets)
    network = configuration(replace(SITE, network=own), there)["network"]
    assert network["cidr"] == "10.9.0.0/16"
    assert network["zones"] == ["us-east-1a", "us-east-1b", "us-east-1f"]
    assert network["vpc"]["privateSubnets"]["us-east-1f"] == subnets[0]
    second = replace(own, private_subnets=(*subnets, subnet(8, "a")))
    with pytest.raises(InvalidRequestError, match="are both in us-east-1a"):
        configuration(replace(SITE, network=second), there)
    missing = replace(own, private_subnets=(*subnets[:2], "subnet-00000000"))
    checks = by_name(check_site(replace(SITE, network=missing), there))
    assert "there is no such subnet" in checks["Your VPC"].reason


def test_each_permission_of_the_access_role_is_a_check(
    clouds: dict[str, LocalAws], tmp_path: Path
) -> None:
    there = environment(clouds["one"], tmp_path, OPERATOR)
    iam = clouds["one"].client("iam", account=SITE.account)
    trust = {"Effect": "Allow", "Principal": {"AWS": OPERATOR}, "Action": "sts:AssumeRole"}
    rights = {"Effect": "Allow", "Action": "eks:*", "Resource": "*"}
    for phase in ("", "-provision", "-deprovision"):
        role = f"ClickHouseManagementRole{phase}"
        iam.create_role(
            RoleName=role, AssumeRolePolicyDocument=json.dumps({**VERSION, "Statement": [trust]})
        )
        iam.put_role_policy(
            RoleName=role,
            PolicyName="some",
            PolicyDocument=json.dumps({**VERSION, "Statement": [rights]}),
        )
    found = by_name(check_site(replace(SITE, external_id="f3b1c9d2-external"), there))
    assert found["Access role"].allowed
    assert found["Create EKS cluster"].allowed
    assert found["Create EC2 VPC"] == Check(
        name="Create EC2 VPC",
        action="ec2:CreateVpc",
        group=Group.NETWORK,
        allowed=False,
        reason="implicitDeny",
    )


INVALID: dict[str, tuple[Site, str]] = {
    "cloud": (replace(SITE, cloud="moon"), "'moon' are not supported"),
    "region": (replace(SITE, region="moon-1"), 'byoc:region: "moon-1"'),
    "network": (replace(SITE, network=NewVpc(cidr="8.0.0.0/16")), "byoc:network.cidr"),
    "zone": (replace(SITE, network=NewVpc(zones=("a", "b", "c"))), "is not a zone of us-east-1"),
}


@pytest.mark.parametrize(("site", "problem"), INVALID.values(), ids=INVALID.keys())
def test_invalid_values_are_named_before_the_account_is_asked(site: Site, problem: str) -> None:
    with pytest.raises(InvalidRequestError, match=problem):
        check_site(site, {"AWS_EC2_METADATA_DISABLED": "true"})


def test_a_stack_without_a_deployment_has_no_checks(tmp_path: Path) -> None:
    with pytest.raises(InvalidRequestError, match="creates only roles"):
        check_stack(stack_file(tmp_path, ONBOARDING), {"AWS_EC2_METADATA_DISABLED": "true"})


def result(outcome: Outcome, **more: str) -> CheckResult:
    return CheckResult(area="zones", subject="a", outcome=outcome, found="this", **more)


OK, PROBLEM, UNKNOWN = map(result, (Outcome.OK, Outcome.PROBLEM, Outcome.UNKNOWN))
VERDICTS: dict[str, tuple[tuple[CheckResult, ...], tuple[bool | None, str]]] = {
    "all is well": ((OK, OK), (True, "a: this; a: this")),
    "one problem": (
        (OK, UNKNOWN, result(Outcome.PROBLEM, remedy="do that")), (False, "a: this (do that)"),
    ),
    "nothing is certain": ((OK, UNKNOWN), (None, "a: this")),
}  # fmt: skip


@pytest.mark.parametrize(("results", "expected"), VERDICTS.values(), ids=VERDICTS.keys())
def test_a_check_sums_up_its_results(
    results: tuple[CheckResult, ...], expected: tuple[bool | None, str]
) -> None:
    made = AccountCheck(name="Zones", action="x:Y", group=Group.NETWORK, results=results)
    [check] = preflight_of([made]).checks
    assert (check.allowed, check.reason) == expected


def test_permissions_are_checks_of_their_own_and_one_refusal_counts() -> None:
    def permission(action: str, reason: str = "") -> Permission:
        return Permission(
            name=action, action=action, group=Group.IAM, allowed=not reason, reason=reason
        )

    roles = tuple(
        replace(PROBLEM, permissions=permissions)
        for permissions in (
            (permission("x:A"), permission("x:B")),
            (permission("x:B", "implicitDeny"),),
        )
    )
    rights = AccountCheck(name="Rights", action="x:Y", group=Group.IAM, results=roles)
    unneeded = AccountCheck(name="Unneeded", action="x:Y", group=Group.IAM, results=())
    found = preflight_of([rights, unneeded])
    assert [(check.name, check.allowed, check.reason) for check in found.checks] == [
        ("x:A", True, ""),
        ("x:B", False, "implicitDeny"),
    ]
    assert (found.all_passed, found.any_passed) == (False, True)
