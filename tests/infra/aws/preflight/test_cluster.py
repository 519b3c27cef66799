"""The cluster that a configuration describes: created by EKS, and reached from here."""

import os
from ipaddress import IPv4Address
from typing import Any

import pytest

from clickhouse_byoc.infra.aws.preflight.cluster import (
    check_addon_versions,
    check_administrators,
    check_reach,
    check_version,
    needs_reachability_check,
)
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.preflight.account_check import CheckResult, Outcome
from tests.infra.aws.preflight.account import Eks, client_of
from tests.infra.config.documents import GOOD, Document, changed

ROLE = "arn:aws:iam::111111111111:role/"


class Existing(Eks):
    def describe_cluster(self, **_: Any) -> Any:
        return {"cluster": {"version": "1.34"}}


def only(found: Any) -> CheckResult:
    (result,) = found
    assert isinstance(result, CheckResult)
    return result


def test_the_accounts_answer_on_a_version_wins_over_the_table() -> None:
    class Later(Eks):
        def describe_cluster_versions(self, **asked: Any) -> Any:
            found = super().describe_cluster_versions(**asked)["clusterVersions"]
            ended = {"versionStatus": "EXTENDED_SUPPORT"} if "clusterVersions" in asked else {}
            return {"clusterVersions": [{**each, **ended} for each in found]}

    fine = only(check_version(parse(GOOD), client_of()))
    assert (fine.outcome, fine.found) == (Outcome.OK, "in standard support until 2027-08-02")
    late = only(check_version(parse(GOOD), client_of(eks=Later())))
    assert late.outcome is Outcome.PROBLEM
    assert late.remedy == "set cluster.version to one of 1.35, 1.36, 1.37"


def test_a_running_version_without_standard_support_is_a_problem() -> None:
    found = only(check_version(parse(GOOD), client_of(eks=Existing())))
    assert (found.subject, found.outcome) == ("Kubernetes 1.34", Outcome.PROBLEM)
    assert "upgrade-plan" in found.remedy


def test_an_addon_version_that_eks_does_not_offer_is_a_problem() -> None:
    right = check_addon_versions(parse(GOOD), client_of())
    assert {result.outcome for result in right} == {Outcome.OK}
    chosen = parse(changed("cluster.addonVersions", {"coredns": "v1.13.9-eksbuild.1"}))
    found = [r for r in check_addon_versions(chosen, client_of()) if r.outcome is Outcome.PROBLEM]
    assert only(found).remedy == "set cluster.addonVersions.coredns: v1.14.2-eksbuild.4"


OUTSIDE = IPv4Address("192.0.2.7")
REACH: dict[str, tuple[Document, str | None]] = {
    "from a laptop, with nothing listed": (GOOD, "that you connect from"),
    "from a listed network": (changed("cluster.apiAllowedCidrs", ["52.95.0.0/24"]), None),
    "a network of the documentation": (
        changed("cluster.apiAllowedCidrs", ["198.51.100.0/24"]), "that you connect from",
    ),
    "from a private network": (changed("cluster.apiAllowedCidrs", ["10.8.0.0/16"]), None),
    "an operator without rights in the network": (
        changed("access", {"roleArn": f"{ROLE}x", "networkWrite": False}), "public networks",
    ),
}  # fmt: skip


@pytest.mark.parametrize(("document", "remedy"), REACH.values(), ids=REACH.keys())
def test_a_new_cluster_that_is_not_reached_from_here_is_a_problem(
    document: Document, remedy: str | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(
        "clickhouse_byoc.infra.aws.preflight.cluster.own_addresses", lambda: [OUTSIDE]
    )
    config = parse(document)
    found = only(check_reach(config, client_of()))
    assert found.outcome is (Outcome.OK if remedy is None else Outcome.PROBLEM)
    assert remedy is None or remedy in found.remedy
    assert needs_reachability_check(config, os.environ) or remedy is None


def test_a_cluster_that_exists_or_answers_on_this_machine_is_reached(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(
        "clickhouse_byoc.infra.aws.preflight.cluster.own_addresses", lambda: [OUTSIDE]
    )
    assert only(check_reach(parse(GOOD), client_of(eks=Existing()))).outcome is Outcome.OK
    monkeypatch.setenv("AWS_ENDPOINT_URL", "http://127.0.0.1:4566")
    assert only(check_reach(parse(GOOD), client_of())).outcome is Outcome.OK
    assert not needs_reachability_check(parse(GOOD), os.environ)


def test_the_role_that_creates_the_cluster_is_not_entered_twice() -> None:
    class Sts:
        def get_caller_identity(self) -> Any:
            return {"Arn": "arn:aws:sts::111111111111:assumed-role/deployer/me"}

    def found(name: str) -> CheckResult:
        config = parse(changed("cluster.adminRoleArns", [f"{ROLE}{name}"]))
        return only(check_administrators(config, client_of(sts=Sts())))

    assert found("deployer").outcome is Outcome.PROBLEM
    assert found("engineers").outcome is Outcome.OK
