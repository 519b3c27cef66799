from __future__ import annotations

import json
import ssl
import time
from pathlib import Path

import httpx2
import pytest
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from clickhouse_byoc.local.azure.entra import EXCHANGE, MANAGEMENT, STORAGE, encode
from clickhouse_byoc.local.azure.store import Settings
from clickhouse_byoc.local.pki import write_service_account_keys
from tests.local.azure.server import RunningAzure
from tests.local.azure.world import (
    CREDENTIAL,
    GROUP,
    IDENTITY,
    ISSUER,
    SUBJECT,
    call_vault,
    code,
    having,
    put_changed,
    read,
)


def refusal(azure: RunningAzure, assertion: str) -> str:
    """Entra ID's code; empty if the identity gets a token."""
    answer = azure.login(MANAGEMENT[0], read(azure, IDENTITY)["clientId"], assertion)
    return str(answer.json().get("error_description", "").partition(":")[0])


def test_an_assertion_must_match_a_federated_credential(azure: RunningAzure) -> None:
    good = azure.assertion(ISSUER, SUBJECT)
    assert refusal(azure, good) == ""
    assert refusal(azure, azure.assertion(f"{ISSUER}/", SUBJECT)) == "AADSTS700211"
    assert refusal(azure, azure.assertion(ISSUER, SUBJECT.upper())) == "AADSTS700213"
    assert refusal(azure, azure.assertion(ISSUER, SUBJECT, aud="other")) == "AADSTS700212"
    assert refusal(azure, azure.assertion(ISSUER, SUBJECT, exp=1)) == "AADSTS700024"
    assert refusal(azure, good[:-4]) == "AADSTS700027"
    assert refusal(azure, "text") == "AADSTS50027"
    assert refusal(azure, "") == "AADSTS7000215"
    azure.call("DELETE", CREDENTIAL)
    assert refusal(azure, good) == "AADSTS700211"


def test_a_pod_logs_in_with_a_token_of_its_cluster(azure: RunningAzure, tmp_path: Path) -> None:
    assert put_changed(azure, CREDENTIAL, having(issuer=Settings.aks_issuer)) == ""
    write_service_account_keys(tmp_path)
    key = serialization.load_pem_private_key((tmp_path / "service-accounts.key").read_bytes(), None)
    assert isinstance(key, rsa.RSAPrivateKey)
    claims = {
        "iss": Settings.aks_issuer,
        "sub": SUBJECT,
        "aud": [EXCHANGE],
        "exp": time.time() + 600,
    }
    signed = ".".join(encode(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
    token = f"{signed}.{encode(key.sign(signed.encode(), padding.PKCS1v15(), hashes.SHA256()))}"
    assert refusal(azure, token) == ""
    write_service_account_keys(tmp_path)
    assert refusal(azure, token) == "AADSTS700027"


def test_a_token_opens_only_the_service_of_its_audience(azure: RunningAzure) -> None:
    wrong = "InvalidAuthenticationTokenAudience"
    assert code(azure.call("GET", GROUP, token=azure.token(STORAGE))) == wrong
    assert code(call_vault(azure, "GET", "keys/a", token=azure.token())) == wrong
    assert code(azure.call("GET", GROUP, token=azure.token()[:-4])) == "InvalidAuthenticationToken"
    assert azure.login("https://unknown.example.test").json()["error"] == "invalid_resource"


def test_the_proxy_serves_the_host_names_of_azure_and_no_others(azure: RunningAzure) -> None:
    here = azure.addresses
    tls = ssl.create_default_context(cafile=here.ca_file)
    with httpx2.Client(proxy=here.proxy_url, verify=tls, trust_env=False) as http:
        challenge = http.get("https://vault.vault.azure.net/keys/a").headers["WWW-Authenticate"]
        assert here.tenant in challenge
        with pytest.raises(httpx2.ProxyError, match="403"):
            http.get(f"{here.url}/local/healthz")
