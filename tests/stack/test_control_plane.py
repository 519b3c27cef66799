"""The control plane that `make up` starts, with the key that it writes."""

from __future__ import annotations

import httpx2
import pytest

from tests.stack.api_client import api_client, wait_for_service
from tests.stack.checkout import Checkout


@pytest.fixture
def api(stack: Checkout) -> httpx2.Client:
    return api_client(stack.instance, timeout_s=30)


def test_it_knows_the_deployment_and_its_services(api: httpx2.Client) -> None:
    [organization] = api.get("/organizations").json()["result"]
    path = f"/organizations/{organization['id']}"
    for name in ("primary", "reports"):
        wait_for_service(api, name)
    [infrastructure] = api.get(path).json()["result"]["byocConfig"]
    assert (infrastructure["displayName"], infrastructure["state"]) == ("local", "infra-ready")


def test_a_merge_tree_from_the_query_endpoint_is_replicated(api: httpx2.Client) -> None:
    [organization] = api.get("/organizations").json()["result"]
    path = f"/organizations/{organization['id']}"
    primary = wait_for_service(api, "primary")[1]["id"]
    keys = [each["id"] for each in api.get(f"{path}/keys").json()["result"]]
    endpoint = {"roles": ["sql_console_admin"], "openApiKeys": keys, "allowedOrigins": "*"}
    api.post(f"{path}/services/{primary}/serviceQueryEndpoint", json=endpoint).raise_for_status()

    def run(sql: str) -> str:
        answer = api.post(
            api.base_url.join(f"/service/{primary}/run"), json={"sql": sql}, timeout=120
        )
        assert answer.is_success, answer.text
        return answer.text

    run("CREATE TABLE by_api (n UInt8) ENGINE = MergeTree ORDER BY n")
    assert "ReplicatedMergeTree" in run("SHOW CREATE TABLE by_api")
    run("DROP TABLE by_api SYNC")
