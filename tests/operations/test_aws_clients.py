"""Clients of AWS belong to the environment that they are made for, whatever this process has."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

import pytest
from botocore.exceptions import BotoCoreError, CredentialRetrievalError

from clickhouse_byoc.infra.aws.clients import clients, proxies_for

REGION = "eu-central-1"
ANSWER = b"""<GetCallerIdentityResponse><GetCallerIdentityResult><Account>111111111111</Account>
</GetCallerIdentityResult></GetCallerIdentityResponse>"""


@dataclass
class Endpoint:
    """Answers as STS does, and remembers the access key of each request."""

    url: str = ""
    keys: list[str] = field(default_factory=list)


@contextmanager
def endpoint() -> Iterator[Endpoint]:
    found = Endpoint()

    class Handler(BaseHTTPRequestHandler):
        def answer(self) -> None:
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            signed = self.headers.get("Authorization", "none").partition("Credential=")[2]
            found.keys.append(signed.partition("/")[0])
            self.send_response(200)
            self.end_headers()
            self.wfile.write(ANSWER)

        do_GET = do_PUT = do_POST = answer  # noqa: N815 - the names that the server looks for

        def log_message(self, *_: object) -> None:
            """Keeps the output of tests clean."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        thread = Thread(target=server.serve_forever, args=(0.01,), daemon=True)
        thread.start()
        found.url = f"http://127.0.0.1:{server.server_port}"
        yield found
        server.shutdown()
        thread.join()


@pytest.fixture
def theirs() -> Iterator[Endpoint]:
    with endpoint() as found:
        yield found


@pytest.fixture(autouse=True)
def ours(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Endpoint]:
    """What this process has, down to its metadata service. Nothing may ask it."""
    config = tmp_path / "ours"
    config.write_text("[profile ours]\naws_access_key_id = OURS\naws_secret_access_key = x\n")
    with endpoint() as found:
        for name, value in {
            "AWS_ACCESS_KEY_ID": "OURS",
            "AWS_SECRET_ACCESS_KEY": "x",
            "AWS_SESSION_TOKEN": "x",
            "AWS_PROFILE": "ours",
            "AWS_CONFIG_FILE": str(config),
            "AWS_ENDPOINT_URL": found.url,
            "AWS_ENDPOINT_URL_STS": found.url,
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": found.url,
            "AWS_CA_BUNDLE": "/ours",
            "HTTP_PROXY": found.url,
        }.items():
            monkeypatch.setenv(name, value)
        yield found
        assert found.keys == []


def alone(tmp_path: Path, ours: Endpoint, **more: str) -> dict[str, str]:
    """An environment without credentials, whose metadata service is ours as well."""
    return {"HOME": str(tmp_path), "AWS_EC2_METADATA_SERVICE_ENDPOINT": ours.url, **more}


def asked(environment: Mapping[str, str]) -> None:
    clients(REGION, environment)("sts").get_caller_identity()


KEYS = {"AWS_ACCESS_KEY_ID": "THEIRS", "AWS_SECRET_ACCESS_KEY": "y"}


@pytest.mark.parametrize("variable", ["AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_STS"])
def test_keys_and_endpoint_are_those_of_the_environment(
    variable: str, tmp_path: Path, theirs: Endpoint, ours: Endpoint
) -> None:
    asked(alone(tmp_path, ours, **KEYS, **{variable: theirs.url}))
    assert theirs.keys == ["THEIRS"]


PROFILES = {
    "keys": "aws_access_key_id = PROFILE\naws_secret_access_key = y",
    "a program": "credential_process = sh -c 'cat $HOME/keys'",
}


@pytest.mark.parametrize("content", PROFILES.values(), ids=PROFILES.keys())
def test_a_profile_is_looked_up_in_the_home_of_the_environment(
    content: str, tmp_path: Path, theirs: Endpoint, ours: Endpoint
) -> None:
    (tmp_path / ".aws").mkdir()
    (tmp_path / ".aws" / "config").write_text(
        f"[profile theirs]\nendpoint_url = {theirs.url}\n{content}\n"
    )
    (tmp_path / "keys").write_text(
        '{"Version": 1, "AccessKeyId": "PROFILE", "SecretAccessKey": "y"}'
    )
    asked(alone(tmp_path, ours, AWS_PROFILE="theirs", PATH="/usr/bin:/bin"))
    assert theirs.keys == ["PROFILE"]


def test_a_profile_without_credentials_does_not_get_those_of_the_machine(
    tmp_path: Path, theirs: Endpoint, ours: Endpoint
) -> None:
    (tmp_path / "config").write_text("[profile theirs]\nregion = eu-west-1\n")
    environment = alone(
        tmp_path,
        ours,
        AWS_PROFILE="theirs",
        AWS_CONFIG_FILE=str(tmp_path / "config"),
        AWS_ENDPOINT_URL=theirs.url,
    )
    with pytest.raises(CredentialRetrievalError, match="there are none"):
        asked(environment)


def test_the_metadata_service_is_left_alone_if_the_environment_says_so(
    tmp_path: Path, theirs: Endpoint, ours: Endpoint
) -> None:
    environment = alone(
        tmp_path, ours, AWS_EC2_METADATA_DISABLED="true", AWS_ENDPOINT_URL=theirs.url
    )
    with pytest.raises(CredentialRetrievalError, match="there are none"):
        asked(environment)


def test_half_a_key_is_an_error(tmp_path: Path, theirs: Endpoint, ours: Endpoint) -> None:
    environment = alone(tmp_path, ours, AWS_ACCESS_KEY_ID="x", AWS_ENDPOINT_URL=theirs.url)
    with pytest.raises(BotoCoreError, match="AWS_SECRET_ACCESS_KEY"):
        asked(environment)


def test_without_an_endpoint_it_is_that_of_aws(tmp_path: Path, ours: Endpoint) -> None:
    client = clients(REGION, alone(tmp_path, ours, **KEYS))
    assert client("sts").meta.endpoint_url == f"https://sts.{REGION}.amazonaws.com"
    assert client("kms@eu-west-1").meta.endpoint_url == "https://kms.eu-west-1.amazonaws.com"


BUNDLES: dict[str, tuple[dict[str, str], str | bool]] = {
    "none": ({}, True),
    "that of AWS": ({"AWS_CA_BUNDLE": "/theirs"}, "/theirs"),
    "that of requests": ({"REQUESTS_CA_BUNDLE": "/theirs"}, "/theirs"),
}


@pytest.mark.parametrize(("given", "expected"), BUNDLES.values(), ids=BUNDLES.keys())
def test_certificates_are_checked_against_the_bundle_of_the_environment(
    given: dict[str, str], expected: str | bool, tmp_path: Path, ours: Endpoint
) -> None:
    client = clients(REGION, alone(tmp_path, ours, **KEYS, **given))("sts")
    assert client._endpoint.http_session._verify == expected


PROXY = {"HTTPS_PROXY": "http://proxy:1"}
PROXIES: dict[str, tuple[dict[str, str], dict[str, str]]] = {
    "none": ({}, {}),
    "one": (PROXY, {"https": "http://proxy:1"}),
    "none for AWS": ({**PROXY, "no_proxy": "localhost,.amazonaws.com"}, {}),
    "none for another host": (
        {**PROXY, "NO_PROXY": "localhost"}, {"https": "http://proxy:1"},
    ),
}  # fmt: skip


@pytest.mark.parametrize(("environment", "expected"), PROXIES.values(), ids=PROXIES.keys())
def test_proxies_are_those_of_the_environment(
    environment: dict[str, str], expected: dict[str, str]
) -> None:
    assert proxies_for("https://sts.eu-central-1.amazonaws.com", environment) == expected
