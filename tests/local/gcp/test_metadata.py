"""What pods learn from the metadata server, and when they get no token."""

from __future__ import annotations

import http.client
import json
from collections.abc import Iterator

import pytest
from google.auth import jwt

from clickhouse_byoc.clouds.gcp import identity_check
from clickhouse_byoc.local.gcp.metadata.identity import PodAccount
from tests.clouds.worlds import free_port
from tests.local.gcp.stand_ins import StandIns, metadata

BOUND, DIRECT, UNBOUND, UNKNOWN = (f"127.203.9.{number}" for number in range(1, 5))
ACCOUNT = "instance/service-accounts/default"
EMAIL = "server@acme.iam.gserviceaccount.com"


@pytest.fixture(scope="module")
def there() -> StandIns:
    there = StandIns()
    there.bound_pod(BOUND, "server")
    there.pods[DIRECT] = PodAccount(namespace="clickhouse", name="direct")
    there.pods[UNBOUND] = PodAccount(namespace="other", name="server", google_account=EMAIL)
    return there


@pytest.fixture(scope="module")
def port(there: StandIns) -> Iterator[int]:
    port = free_port()
    with (
        metadata(there, BOUND, port),
        metadata(there, DIRECT, port),
        metadata(there, UNBOUND, port),
        metadata(there, UNKNOWN, port),
    ):
        yield port


def ask(address: str, port: int, path: str, **headers: str) -> tuple[int, str]:
    """With the whole URL in the request, as ClickHouse does it."""
    connection = http.client.HTTPConnection(address, port, timeout=10)
    url = f"http://metadata.google.internal/computeMetadata/v1/{path}"
    connection.request("GET", url, headers={"Metadata-Flavor": "Google"} | headers)
    answer = connection.getresponse()
    content = answer.read().decode()
    connection.close()
    return answer.status, content


FACTS = {
    "project/project-id": "acme",
    "project/numeric-project-id": "123456789012",
    "universe/universe-domain": "googleapis.com",
    f"{ACCOUNT}/email": EMAIL,
}


@pytest.mark.parametrize(("path", "wanted"), FACTS.items())
def test_facts(port: int, path: str, wanted: str) -> None:
    assert ask(BOUND, port, path) == (200, wanted)


MEMBERS = {
    BOUND: f"serviceAccount:{EMAIL}",
    DIRECT: "principal://iam.googleapis.com/projects/123456789012/locations/global"
    "/workloadIdentityPools/acme.svc.id.goog/subject/ns/clickhouse/sa/direct",
}


@pytest.mark.parametrize(("address", "member"), MEMBERS.items(), ids=["bound", "direct"])
def test_a_token_belongs_to_the_pod_that_asks(
    there: StandIns, port: int, address: str, member: str
) -> None:
    status, answer = ask(address, port, f"{ACCOUNT}/token")
    found = json.loads(answer)
    assert (status, found["token_type"]) == (200, "Bearer")
    assert there.tokens[found["access_token"]] == member


def test_an_account_of_another_namespace_gets_no_token(port: int) -> None:
    status, answer = ask(UNBOUND, port, f"{ACCOUNT}/token")
    assert status == 403
    assert "iam.serviceAccounts.getAccessToken" in answer


@pytest.mark.parametrize("path", ["instance/zone", "instance/service-accounts/other/token"])
def test_nothing_else_is_known(port: int, path: str) -> None:
    assert ask(BOUND, port, path)[0] == 404


def test_requests_without_the_header_or_from_a_proxy_are_refused(port: int) -> None:
    path = f"{ACCOUNT}/token"
    assert ask(BOUND, port, path, **{"Metadata-Flavor": "other"})[0] == 403
    assert ask(BOUND, port, path, **{"X-Forwarded-For": "10.0.0.1"})[0] == 403


def test_an_identity_token_is_signed_for_its_audience(there: StandIns, port: int) -> None:
    status, token = ask(BOUND, port, f"{ACCOUNT}/identity?audience=https://a.example&format=full")
    claims = jwt.decode(token, certs=there.identity_tokens.public_key, audience="https://a.example")
    assert (status, claims["email"]) == (200, EMAIL)
    assert ask(BOUND, port, f"{ACCOUNT}/identity")[0] == 400


CHECKS = {BOUND: (0, ""), UNBOUND: (1, "403 Unable to generate"), UNKNOWN: (1, "500 ")}


@pytest.mark.parametrize(("address", "wanted"), CHECKS.items(), ids=["bound", "unbound", "unknown"])
def test_a_server_waits_for_its_identity(
    port: int,
    address: str,
    wanted: tuple[int, str],
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    monkeypatch.setenv("GCE_METADATA_HOST", f"{address}:{port}")
    assert identity_check.main(patience_s=0) == wanted[0]
    assert wanted[1] in capsys.readouterr().err
