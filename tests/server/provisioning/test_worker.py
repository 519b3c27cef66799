"""The life of an infrastructure, by API calls, with the genuine engine in the local AWS."""

from __future__ import annotations

import json
import os
import signal
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import pytest
from starlette.testclient import TestClient

from clickhouse_byoc.operations.deployments.environment import PATH_PREFIX
from clickhouse_byoc.server.app import create_app
from clickhouse_byoc.server.control_plane import open_control_plane
from clickhouse_byoc.server.database.upgrade import upgrade
from clickhouse_byoc.server.provisioning.workers import Workers
from clickhouse_byoc.server.settings import Provisioning, RateLimit, Settings
from tests.local.aws.cloud import CUSTOMER, REGION, LocalAws, started_local_aws
from tests.local.plugins.aws_project import aws_project
from tests.server.conftest import found
from tests.server.provisioning.local_accounts import WORKER
from tests.shapes.life import scan
from tests.waiting import wait_for

pytestmark = [pytest.mark.engine, pytest.mark.timeout(2400)]

DEFAULTS = {"storage": {"removal": "disposable"}}
RULES = ("byoc-bucket-protected", "byoc-bucket-force-destroy")
POLICIES = {"rules": {name: {"level": "advisory"} for name in RULES}}


@dataclass(frozen=True, kw_only=True)
class Account:
    aws: LocalAws
    client: TestClient
    infrastructures: str
    workers: Workers

    def result(self, path: str) -> Any:
        return self.client.get(path).json()["result"]

    def stage(self, one: str, name: str) -> Any:
        stages = self.result(f"{one}/progress")["stages"]
        return next(stage for stage in stages if stage["name"] == name)


@pytest.fixture
def account(tmp_path: Path, pulumi_cli: Path, policies: dict[str, Any]) -> Iterator[Account]:
    with started_local_aws(tmp_path) as aws:
        tools = aws_project(tmp_path / "tools", pulumi_cli, aws, aws.user_key("operator"))
        variables = tools.environment()
        del variables["PATH"]
        variables[PATH_PREFIX] = f"{tools.folder / 'bin'}:{pulumi_cli.parent}"
        environment = tmp_path / "environment.json"
        environment.write_text(json.dumps(variables))
        settings = Settings(
            database=f"sqlite:///{tmp_path}/server.db",
            data_folder=tmp_path / "data",
            rate_limit=RateLimit(requests=10_000),
            provisioning=Provisioning(
                environment_file=environment, defaults=DEFAULTS, policies=policies
            ),
        )
        plane = open_control_plane(settings)
        plane = replace(plane, workers=Workers(plane.database, settings, WORKER))
        upgrade(plane.database)
        founded = found(plane)
        with TestClient(create_app(plane)) as client:
            client.auth = (founded.key_id, founded.key_secret)
            yield Account(
                aws=aws,
                client=client,
                infrastructures=f"/v1/organizations/{founded.organization_id}/byocInfrastructure",
                workers=plane.workers,
            )


@pytest.mark.parametrize("policies", [{}], ids=["default policies"])
def test_a_mandatory_rule_stops_a_run_before_it_creates_anything(account: Account) -> None:
    body = {"regionId": REGION, "accountId": CUSTOMER, "availabilityZoneSuffixes": ["a", "b", "c"]}
    made = account.client.post(account.infrastructures, json=body).json()["result"]
    one = f"{account.infrastructures}/{made['id']}"
    wait_for(lambda: account.result(one)["state"] == "infra-degraded", within_s=240, what="its end")
    assert "policy byoc-bucket-force-destroy" in account.result(f"{one}/progress")["run"]["error"]
    document = {"name": "clickhouse", "region": REGION, "account": CUSTOMER}
    network = {"zones": [f"{REGION}{each}" for each in "abc"]}
    assert scan({**document, "network": network}, account.aws).is_clean


@pytest.mark.parametrize("policies", [POLICIES], ids=["disposable buckets"])
def test_a_run_outlives_its_worker_and_a_deletion_leaves_nothing(account: Account) -> None:
    body = {"regionId": REGION, "accountId": CUSTOMER, "availabilityZoneSuffixes": ["a", "b", "c"]}
    checked = account.client.post(f"{account.infrastructures}/validate", json=body)
    assert [each for each in checked.json()["result"]["checks"] if not each["allowed"]] == []
    made = account.client.post(account.infrastructures, json=body).json()["result"]
    one = f"{account.infrastructures}/{made['id']}"

    wait_for(lambda: has_begun(account, one), within_s=120, what="a network")
    [worker] = account.workers.processes
    os.kill(worker.pid, signal.SIGKILL)
    wait_for(lambda: state(account, one) == "infra-ready", within_s=240, what="infra-ready")
    stages = account.result(f"{one}/progress")["stages"]
    assert {stage["status"] for stage in stages if "subStages" in stage} == {"ready"}

    account.client.delete(one, params={"force": True})  # this deployment has no API server
    wait_for(lambda: state(account, one) == "infra-terminated", within_s=240, what="no stack")
    assert account.stage(one, "leftovers")["status"] == "ready"
    document = {"name": "clickhouse", "region": REGION, "account": CUSTOMER}
    network = {"zones": [f"{REGION}{each}" for each in "abc"]}
    assert scan({**document, "network": network}, account.aws).is_clean


def has_begun(account: Account, one: str) -> bool:
    assert state(account, one) == "infra-provisioning"
    resources = account.stage(one, "network").get("subStages", ())
    return any(each["status"] == "ready" for each in resources)


def state(account: Account, one: str) -> str:
    found = str(account.result(one)["state"])
    assert found != "infra-degraded", account.result(f"{one}/progress")
    return found
