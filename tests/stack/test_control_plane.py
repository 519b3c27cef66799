"""The control plane that `make up` starts, with the key that it writes."""

from __future__ import annotations

import shlex
import time

import httpx
import pytest

from tests.stack.checkout import Checkout
from tests.waiting import wait_for


class PatientTransport(httpx.HTTPTransport):
    """Waits as long as the API asks when the key has reached its rate limit."""

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        answer = super().handle_request(request)
        if answer.status_code != httpx.codes.TOO_MANY_REQUESTS:
            return answer
        answer.close()
        time.sleep(int(answer.headers["X-RateLimit-Reset"]))
        return super().handle_request(request)


@pytest.fixture
def api(stack: Checkout) -> httpx.Client:
    lines = (stack.state_dir / "secrets" / "api-key.sh").read_text().splitlines()
    found = dict(shlex.split(line)[1].split("=", 1) for line in lines)
    return httpx.Client(
        base_url=found["CLICKHOUSE_API_URL"],
        auth=(found["CLICKHOUSE_CLOUD_API_KEY"], found["CLICKHOUSE_CLOUD_API_SECRET"]),
        timeout=30,
        transport=PatientTransport(),
    )


def test_it_knows_the_deployment_and_its_services(api: httpx.Client) -> None:
    [organization] = api.get("/organizations").json()["result"]
    path = f"/organizations/{organization['id']}"

    def names() -> set[str]:
        return {each["name"] for each in api.get(f"{path}/services").json()["result"]}

    wait_for(lambda: names() >= {"primary", "reports"}, within_s=60, what="services by API")
    [infrastructure] = api.get(path).json()["result"]["byocConfig"]
    assert (infrastructure["displayName"], infrastructure["state"]) == ("local", "infra-ready")


def test_a_merge_tree_from_the_query_endpoint_is_replicated(api: httpx.Client) -> None:
    [organization] = api.get("/organizations").json()["result"]
    path = f"/organizations/{organization['id']}"
    services = api.get(f"{path}/services").json()["result"]
    [primary] = [each["id"] for each in services if each["name"] == "primary"]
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
