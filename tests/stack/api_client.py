"""A client of the local control plane, with the key that `make up` writes."""

from __future__ import annotations

import shlex
import time
from typing import Any

import httpx2

from clickhouse_byoc.local.instance import Instance
from tests.waiting import wait_for


class PatientTransport(httpx2.HTTPTransport):
    """Waits as long as the API asks when the key has reached its rate limit."""

    def handle_request(self, request: httpx2.Request) -> httpx2.Response:
        answer = super().handle_request(request)
        if answer.status_code != httpx2.codes.TOO_MANY_REQUESTS:
            return answer
        answer.close()
        time.sleep(int(answer.headers["X-RateLimit-Reset"]))
        return super().handle_request(request)


def api_client(instance: Instance, *, timeout_s: float) -> httpx2.Client:
    lines = (instance.secrets_dir / "api-key.sh").read_text().splitlines()
    found = dict(shlex.split(line)[1].split("=", 1) for line in lines)
    return httpx2.Client(
        base_url=found["CLICKHOUSE_API_URL"],
        auth=(found["CLICKHOUSE_CLOUD_API_KEY"], found["CLICKHOUSE_CLOUD_API_SECRET"]),
        timeout=timeout_s,
        transport=PatientTransport(),
    )


def wait_for_service(api: httpx2.Client, name: str) -> tuple[str, Any]:
    """Its path and its document. The control plane learns of the stack a little after `make up`."""
    [organization] = api.get("/organizations").json()["result"]
    path = f"/organizations/{organization['id']}/services"

    def find() -> Any:
        return next((each for each in api.get(path).json()["result"] if each["name"] == name), None)

    service = wait_for(find, within_s=60, what=f"service {name} by API")
    return f"{path}/{service['id']}", service
