from __future__ import annotations

import pytest
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from clickhouse_byoc.local.azure.documents import Document
from clickhouse_byoc.local.azure.entra import VAULT, decode, encode
from clickhouse_byoc.local.azure.environment import OWNER
from clickhouse_byoc.permissions.azure.roles import Role
from tests.local.azure.server import RunningAzure
from tests.local.azure.world import (
    ACCOUNT,
    AS_IDENTITY,
    GROUP,
    IDENTITY,
    KEY_VAULT,
    TOP,
    call_vault,
    code,
    having,
    identity_token,
    principal,
    put_changed,
)

RSA = {"kty": "RSA", "key_ops": ["wrapKey", "unwrapKey"]}
ENCRYPTION_USER = Role.KEY_VAULT_CRYPTO_SERVICE_ENCRYPTION_USER


@pytest.fixture
def key(azure: RunningAzure) -> Document:
    assert code(call_vault(azure, "POST", "keys/data/create", RSA)) == "Forbidden"
    azure.assign(OWNER, Role.KEY_VAULT_CRYPTO_OFFICER, GROUP)
    return dict(call_vault(azure, "POST", "keys/data/create", RSA).json()["key"])


def test_what_the_public_key_wraps_only_its_version_unwraps(
    azure: RunningAzure, key: Document
) -> None:
    public = rsa.RSAPublicNumbers(*(int.from_bytes(decode(key[n])) for n in "en")).public_key()
    scheme = padding.OAEP(padding.MGF1(hashes.SHA256()), hashes.SHA256(), None)
    body = {"alg": "RSA-OAEP-256", "value": encode(public.encrypt(b"data key", scheme))}
    version, token = key["kid"].partition(".net/")[2], identity_token(azure, VAULT)
    assert code(call_vault(azure, "POST", f"{version}/unwrapkey", body, token)) == "Forbidden"
    azure.assign(principal(azure), ENCRYPTION_USER, f"{KEY_VAULT}/keys/data")
    call_vault(azure, "POST", "keys/data/rotate").raise_for_status()
    opened = call_vault(azure, "POST", f"{version}/unwrapkey", body, token)
    assert decode(opened.json()["value"]) == b"data key"
    assert code(call_vault(azure, "POST", "keys/data/unwrapkey", body, token)) == "BadParameter"
    assert code(call_vault(azure, "POST", f"{version}/decrypt", body)) == "Forbidden"


@pytest.mark.parametrize("path", ["keys/other/create", "keys/data/rotate"])
def test_the_vault_answers_while_it_generates_a_key(
    azure: RunningAzure, key: Document, path: str, monkeypatch
) -> None:
    generate, meanwhile = rsa.generate_private_key, []

    def read_and_generate(*args):
        meanwhile.append(call_vault(azure, "GET", "keys/data").json()["key"])
        return generate(*args)

    monkeypatch.setattr(rsa, "generate_private_key", read_and_generate)
    call_vault(azure, "POST", path, RSA).raise_for_status()
    assert meanwhile == [key]


def test_a_deleted_key_keeps_its_name_until_it_is_recovered(
    azure: RunningAzure, key: Document
) -> None:
    call_vault(azure, "DELETE", "keys/data").raise_for_status()
    assert code(call_vault(azure, "GET", "keys/data")) == "KeyNotFound"
    assert code(call_vault(azure, "POST", "keys/data/create", RSA)) == "Conflict"
    assert code(call_vault(azure, "DELETE", "deletedkeys/data")) == "Forbidden"
    assert call_vault(azure, "POST", "deletedkeys/data/recover").json()["key"] == key


def test_a_deleted_vault_keeps_its_name_and_its_keys(azure: RunningAzure, key: Document) -> None:
    azure.call("DELETE", KEY_VAULT).raise_for_status()
    assert put_changed(azure, KEY_VAULT, {}) == "ConflictError"
    deleted = f"{TOP}/providers/Microsoft.KeyVault/locations/eastus2/deletedVaults/vault"
    assert code(azure.call("POST", f"{deleted}/purge")) == "MethodNotAllowed"
    assert put_changed(azure, KEY_VAULT, having(createMode="recover")) == ""
    assert call_vault(azure, "GET", "keys/data").json()["key"] == key


def test_a_closed_vault_refuses_callers_from_outside(azure: RunningAzure, key: Document) -> None:
    assert put_changed(azure, KEY_VAULT, having(networkAcls={"defaultAction": "Deny"})) == ""
    assert "Firewall" in call_vault(azure, "GET", "keys/data").text


def test_an_account_needs_the_right_to_use_its_key(azure: RunningAzure, key: Document) -> None:
    encrypted = AS_IDENTITY | having(
        encryption={
            "keySource": "Microsoft.Keyvault",
            "identity": {"userAssignedIdentity": IDENTITY},
            "keyvaultproperties": {
                "keyname": "data",
                "keyvaulturi": "https://vault.vault.azure.net/",
            },
        }
    )
    assert put_changed(azure, ACCOUNT, encrypted) == "KeyVaultAuthenticationFailure"
    azure.assign(principal(azure), ENCRYPTION_USER, KEY_VAULT)
    assert put_changed(azure, ACCOUNT, encrypted) == ""


def test_old_api_versions_are_refused_from_the_day_of_their_retirement(azure: RunningAzure) -> None:
    for day, error in (("2027-02-26", ""), ("2027-02-27", "InvalidApiVersionParameter")):
        azure.configure(day=day)
        assert code(azure.call("GET", KEY_VAULT)) == error
    azure.assign(OWNER, Role.KEY_VAULT_READER, KEY_VAULT)  # belongs to another API


def test_a_key_takes_fifteen_tags(azure: RunningAzure, key: Document) -> None:
    for count, error in ((15, ""), (16, "BadParameter")):
        body = {"kty": "RSA", "tags": {f"tag{number}": "" for number in range(count)}}
        assert code(call_vault(azure, "POST", "keys/tagged/create", body)) == error
