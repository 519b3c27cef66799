"""Reducing the operator's access to a project and restoring it, on the local Google Cloud."""

from __future__ import annotations

import json
from typing import Any
from urllib.parse import urlsplit

import pytest
from requests import Response

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.gcp.access import steps
from clickhouse_byoc.infra.gcp.google import Google
from clickhouse_byoc.local.gcp.access.identity import new_token
from clickhouse_byoc.local.gcp.call import Request
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.operations.deployments.operator_access import Level
from tests.infra.config.documents import Document
from tests.local.gcp.clients import PROJECT, new_cloud

DOCUMENT: Document = {
    "cloud": "gcp",
    "name": "acme",
    "region": "europe-west4",
    "project": PROJECT,
    "access": {"serviceAccount": f"acme-provision@{PROJECT}.iam.gserviceaccount.com"},
}
ACCOUNTS = ("provision", "operate", "deprovision", "read")


class Session:
    """Leads requests to a cloud in this process."""

    def __init__(self, cloud: Cloud, token: str = "local") -> None:
        self.cloud, self.token = cloud, token

    def request(self, method: str, url: str, **given: Any) -> Response:
        body = json.dumps(given["json"]).encode() if "json" in given else b""
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
        path = urlsplit(url).path.removeprefix("/v1/")
        found = self.cloud.answer(
            Request(http=method, path=f"iam/v1/{path}", query={}, body=body, headers=headers)
        )
        response = Response()
        response.status_code = found.status
        response._content = json.dumps(found.body).encode()
        return response


@pytest.fixture
def cloud(monkeypatch: pytest.MonkeyPatch) -> Cloud:
    cloud = new_cloud()
    google = Google(Session(cloud), {})
    for suffix in ACCOUNTS:
        google.post("iam", f"projects/{PROJECT}/serviceAccounts", {"accountId": f"acme-{suffix}"})
    monkeypatch.setattr(steps, "google_in", lambda environment: google)
    return cloud


def works(cloud: Cloud) -> set[str]:
    """The accounts whose tokens from before are still accepted."""
    path = f"projects/{PROJECT}/serviceAccounts"
    found = set()
    for suffix in ACCOUNTS:
        member = f"serviceAccount:acme-{suffix}@{PROJECT}.iam.gserviceaccount.com"
        session = Session(cloud, new_token(member, cloud.store.clock() + 3600))
        if session.request("GET", f"https://iam.googleapis.com/v1/{path}").ok:
            found.add(suffix)
    return found


def change(level: Level) -> list[str]:
    found = steps.access_steps(parse(DOCUMENT), level, {})
    for each in found:
        each.make()
    return [each.text for each in found]


def test_access_is_reduced_revoked_and_restored(cloud: Cloud) -> None:
    assert works(cloud) == set(ACCOUNTS)
    assert len(change(Level.OPERATE)) == 2
    assert works(cloud) == {"operate", "read"}
    assert all(text.startswith("disable the service account acme-") for text in change(Level.NONE))
    assert works(cloud) == set()
    assert len(change(Level.ALL)) == len(ACCOUNTS)
    assert works(cloud) == set(ACCOUNTS)
    assert change(Level.ALL) == []


def test_an_account_that_the_operator_brought_along_is_revoked_too() -> None:
    own = f"deployer@{PROJECT}.iam.gserviceaccount.com"
    config = parse(DOCUMENT | {"access": {"serviceAccount": own}})
    assert steps.accounts(config, Level.OPERATE)[own]
    assert not steps.accounts(config, Level.NONE)[own]


def test_a_refusal_says_whose_credentials_are_needed(
    cloud: Cloud, monkeypatch: pytest.MonkeyPatch
) -> None:
    stranger = Session(cloud, new_token("user:stranger@example.com", cloud.store.clock() + 3600))
    monkeypatch.setattr(steps, "google_in", lambda environment: Google(stranger, {}))
    cloud.gate.principals = ("user:stranger@*",)
    with pytest.raises(OperationError, match="403") as refused:
        change(Level.NONE)
    assert refused.value.remedy == "Use credentials of the project's owner."


def test_revoking_also_stops_pipelines(cloud: Cloud) -> None:
    owner = Google(Session(cloud), {})
    made = owner.post("iam", f"projects/{PROJECT}/serviceAccounts", {"accountId": "acme-ci-apply"})
    for level, enabled in ((Level.OPERATE, True), (Level.NONE, False), (Level.ALL, True)):
        for step in steps.access_steps(parse(DOCUMENT), level, {}):
            step.make()
        assert steps.is_enabled(owner, PROJECT, made["email"]) is enabled
