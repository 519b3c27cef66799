"""A control plane that can onboard all clouds, with a fake account and without workers."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from clickhouse_byoc.infra.preflight.account_check import (
    AccountCheck,
    CheckResult,
    Group,
    Outcome,
    Permission,
)
from clickhouse_byoc.infra.preflight.finding import ok, problem, unknown
from clickhouse_byoc.operations.deployments.preflight import Preflight, preflight_of
from clickhouse_byoc.server.database.tables.infrastructure import RunState
from clickhouse_byoc.server.provisioning import new_infrastructure
from clickhouse_byoc.server.provisioning.runs import queue
from clickhouse_byoc.server.settings import OperatorToken, Provisioning
from tests.server.conftest import Api, open_plane, serving
from tests.server.provisioning.fake_subscription import FakeSubscription

OPERATOR = Provisioning(
    cloud_defaults={"aws": {"access": {"operatorAccount": "222222222222"}}},
    operators=("serviceAccount:deployer@operator-project.iam.gserviceaccount.com",),
    oidc=OperatorToken(
        issuer="https://oidc.operator.example",
        subject="system:serviceaccount:byoc:control-plane",
        token_file=Path("/var/run/secrets/azure/token"),
    ),
)
READY = ok("credentials", "access role", "can be assumed")
UNREADABLE = unknown("quotas", "VPCs", "GetServiceQuota was refused")
NO_ADDRESSES = problem("quotas", "Elastic IPs", "3 are needed, 1 is left", "request a quota of 8")
DENIED = CheckResult(
    area="rights",
    subject="provisioning role",
    outcome=Outcome.PROBLEM,
    found="1 of 2 actions are denied",
    remedy="apply the onboarding stack again",
    permissions=tuple(
        Permission(name=name, action=name, group=Group.CLUSTER, allowed=not why, reason=why)
        for name, why in (("eks:CreateCluster", "explicitDeny"), ("eks:DescribeCluster", ""))
    ),
)
NETWORK_ERROR = "VpcLimitExceeded: The maximum number of VPCs has been reached. <b>"


def stage(name: str, status: str, *inner: dict[str, Any], **more: str) -> dict[str, Any]:
    found = {"name": name, "status": status, "updatedAt": "2026-12-29T10:00:00.000Z", **more}
    return found | ({"subStages": list(inner)} if inner else {})


def stages(network: str) -> list[dict[str, Any]]:
    """Of a build whose network has this status."""
    message = {"message": NETWORK_ERROR} if network == "failed" else {}
    return [
        stage("preparation", "ready"),
        stage("access", "ready", stage("aws:iam:Role clickhouse-nodes", "ready")),
        stage("network", network, stage("aws:ec2:Vpc clickhouse", network, **message)),
        stage("cluster", "ready" if network == "ready" else "not_started"),
    ]


class FakeAccount:
    """Tests set what a check finds, and play the worker."""

    results: tuple[CheckResult, ...] = (READY,)
    during_check: Callable[[], object] | None = None
    api: Api
    subscription: FakeSubscription
    lease: queue.Lease | None = None

    def check(self, file: Path, environment: object) -> Preflight:
        self.checked_stack = file.read_text()
        if self.during_check:
            self.during_check()
        return preflight_of(
            [
                AccountCheck(name=each.subject, action="", group=Group.ACCOUNT, results=(each,))
                for each in self.results
            ]
        )

    def start_run(self) -> None:
        self.lease = self.lease or queue.claim(self.api.plane.database, OPERATOR)
        assert self.lease is not None, "no run is queued"
        queue.report(self.api.plane.database, self.lease, {"stages": stages("in_progress")})

    def end_run(self, state: RunState) -> None:
        self.start_run()
        is_done = state is RunState.SUCCEEDED
        progress = {"stages": stages("ready" if is_done else "failed")}
        error = None if is_done else "1 resource failed."
        queue.finish(self.api.plane.database, self.lease, state, progress, error)
        self.lease = None


def fake_account(
    folder: Path, empty_database: Path, connect: object, monkeypatch: pytest.MonkeyPatch
) -> Iterator[FakeAccount]:
    account = FakeAccount()
    monkeypatch.setattr(new_infrastructure, "check_stack", account.check)
    in_account = "clickhouse_byoc.infra.aws.preflight.site.client_in_account"
    monkeypatch.setattr(in_account, lambda *_: None)
    monkeypatch.setattr(
        "clickhouse_byoc.infra.aws.ownership.can_assume",
        lambda _, external_id, __: bool(external_id),
    )
    account.subscription = FakeSubscription()
    for module in ("ownership", "preflight.site"):
        in_subscription = f"clickhouse_byoc.infra.azure.{module}.arm_in"
        monkeypatch.setattr(in_subscription, account.subscription.arm_in)
    shutil.copy(empty_database, folder / "server.db")
    for api in serving(open_plane(folder, connect, provisioning=OPERATOR)):
        api.plane.workers.stop()
        account.api = api
        account.subscription.organization = api.organization.rpartition("/")[2]
        yield account
