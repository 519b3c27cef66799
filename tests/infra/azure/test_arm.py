"""The client of Resource Manager, and the login for Azure's registries."""

from collections.abc import Callable
from typing import Any

import httpx2
import pytest

from clickhouse_byoc.infra.azure import container_registry
from clickhouse_byoc.infra.azure.arm import MAX_ATTEMPTS, Arm, ArmError, api_version, arm_in
from clickhouse_byoc.infra.images.login import login
from tests.infra.azure.fake_arm import CLUSTER, OF, SHARED

NO_LOGIN = {"ARM_USE_CLI": "false", "ARM_METADATA_HOSTNAME": "127.0.0.1:1"}


def client(respond: Callable[[httpx2.Request], httpx2.Response], pauses: list[float]) -> Arm:
    http = httpx2.Client(base_url="https://arm.test", transport=httpx2.MockTransport(respond))
    return Arm(http=http, token=lambda: "token", pause=pauses.append)


def test_all_pages_are_read_from_the_same_host() -> None:
    def respond(request: httpx2.Request) -> httpx2.Response:
        assert request.url.host == "arm.test"
        if request.url.params.get("$skiptoken") == "a+b":
            return httpx2.Response(200, json={"value": [2]})
        link = "https://other.test/things?api-version=1&%24skiptoken=a%2Bb"
        return httpx2.Response(200, json={"value": [1], "nextLink": link})

    assert list(client(respond, []).items("/things")) == [1, 2]


def test_a_busy_service_is_asked_again_after_the_time_that_it_names() -> None:
    pauses: list[float] = []
    busy = httpx2.Response(429, headers={"Retry-After": "7"}, text="not JSON")
    with pytest.raises(ArmError, match="429 Too Many Requests"):
        client(lambda _: busy, pauses).find("/thing")
    assert pauses == [7] * (MAX_ATTEMPTS - 1)


def test_missing_credentials_are_an_error_of_the_first_call() -> None:
    with pytest.raises(ArmError, match="no credentials") as refused:
        arm_in(NO_LOGIN).get(OF.group_id)
    assert refused.value.status is None


@pytest.mark.parametrize(
    ("path", "version"),
    [
        (f"{OF.subscription_id}/providers/Microsoft.Network", "2021-04-01"),
        (f"{SHARED}/Microsoft.Network/dnsZones/example.com/A", "2018-05-01"),
        (f"{SHARED}/Microsoft.Network/virtualNetworks/hub", "2024-05-01"),
        (f"{CLUSTER}/providers/Microsoft.Authorization/permissions", "2022-04-01"),
    ],
)
def test_the_last_type_of_a_path_decides_the_api_version(path: str, version: str) -> None:
    assert api_version(path) == version


def test_a_registry_of_azure_is_logged_in_to_with_azures_credentials(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def exchange(url: str, _: Any, form: dict[str, str]) -> dict[str, str]:
        return {"refresh_token": f"{form['access_token']} at {url}"}

    monkeypatch.setattr(container_registry, "fetch", exchange)
    assert login("acme.azurecr.io", NO_LOGIN) is None
    monkeypatch.setattr(container_registry, "access_token", lambda *_: ("token", None))
    assert login("acme.azurecr.io", {}) == (
        container_registry.TOKEN_USER,
        "token at https://acme.azurecr.io/oauth2/exchange",
    )
    assert login("acme.azurecr.io.example.com", {}) is None


def test_a_url_is_not_taken_for_a_resource_id() -> None:
    with pytest.raises(ArmError, match="is not a resource ID"):
        client(lambda _: httpx2.Response(200, json={}), []).get("https://other.test/thing")
