"""Data keys, encrypted with an RSA key of Key Vault.

The controller encrypts with the key's public part, so it needs no role that could also decrypt. RSA
has no encryption context, so the plaintext ends with a digest of it. An encrypted key names its
version of the RSA key, and still opens after a rotation.
"""

import base64
import hashlib
import json
import re
import secrets
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from clickhouse_byoc.clouds.azure.endpoints import VAULT, endpoint
from clickhouse_byoc.clouds.azure.rest import Api, AzureCallError, translate_errors
from clickhouse_byoc.clouds.data_keys import DataKeyError, KeyProblems
from clickhouse_byoc.clouds.key_opener import KeyUnavailableError
from clickhouse_byoc.warehouses.server.data_keys import KEY_BYTES, DataKey

KEY_URL = re.compile(r"https://([A-Za-z0-9-]+)\.[^/]+(/keys/[A-Za-z0-9-]+)")
API_VERSION = {"api-version": "7.4"}
WITHDRAWN = (400, 403, 404)
"""Answers that mean a key cannot be used, rather than a temporary failure."""


@dataclass(frozen=True)
class Vault:
    """Keys are named by their URL without a version. All methods raise AzureCallError."""

    api: Api

    def call(self, method: str, key: str, rest: str = "", **request: Any) -> Any:
        if not (found := KEY_URL.fullmatch(key)):
            raise AzureCallError("it is not of the form https://VAULT.HOST/keys/NAME", 400)
        url = f"{endpoint(VAULT, found[1])}{found[2]}{rest}"
        return self.api.call(method, url, params=API_VERSION, **request).json()

    def wrap(self, number: int, plain: bytes, key: str, context: Mapping[str, str]) -> DataKey:
        # Imported here, because a server's pod only unwraps keys.
        from cryptography.hazmat.primitives.asymmetric import padding, rsa
        from cryptography.hazmat.primitives.hashes import SHA256

        current = self.call("GET", key)["key"]
        if "n" not in current:
            raise AzureCallError(f"its type is {current.get('kty')}, not RSA")
        public = rsa.RSAPublicNumbers(*(int.from_bytes(decode(current[part])) for part in "en"))
        oaep = padding.OAEP(padding.MGF1(SHA256()), SHA256(), None)
        wrapped = public.public_key().encrypt(plain + digest(context), oaep)
        version = current["kid"].rpartition("/")[2]
        return DataKey(number=number, wrapped=f"{version}.{encode(wrapped)}", kms_key_arn=key)

    def unwrap(self, key: DataKey, context: Mapping[str, str]) -> bytes:
        version, _, value = key.wrapped.partition(".")
        if not version.isalnum():
            raise AzureCallError("it does not name a version of the key")
        body = {"alg": "RSA-OAEP-256", "value": value}
        plain = decode(
            self.call("POST", key.kms_key_arn, f"/{version}/unwrapkey", json=body)["value"]
        )
        if plain[KEY_BYTES:] != digest(context):
            raise AzureCallError("it belongs to another warehouse")
        return plain[:KEY_BYTES]


class VaultKeys:
    def __init__(self, vault: Vault, clock: Callable[[], datetime]) -> None:
        self.vault = vault
        self.problems = KeyProblems(self.problem_now, clock)

    def problem(self, kms_key_arn: str) -> str:
        return self.problems.of(kms_key_arn)

    def problem_now(self, key: str) -> str | None:
        try:
            enabled = self.vault.call("GET", key)["attributes"]["enabled"]
        except AzureCallError as error:
            return f"{key}: {error}" if error.status in WITHDRAWN else None
        return "" if enabled else f"{key} is disabled"

    def make(self, number: int, kms_key_arn: str, context: Mapping[str, str]) -> DataKey:
        failure = f"could not create data key {number} with {kms_key_arn}"
        with translate_errors(DataKeyError, failure):
            return self.vault.wrap(number, secrets.token_bytes(KEY_BYTES), kms_key_arn, context)

    def rewrap(self, key: DataKey, kms_key_arn: str, context: Mapping[str, str]) -> DataKey:
        """Needs permission to unwrap with the old key. The controller only has it while the owner
        changes the key."""
        doing = f"re-encrypt data key {key.number} from {key.kms_key_arn} to {kms_key_arn}"
        with translate_errors(DataKeyError, f"could not {doing}"):
            plain = self.vault.unwrap(key, context)
            return self.vault.wrap(key.number, plain, kms_key_arn, context)


@dataclass(frozen=True)
class VaultOpener:
    vault: Vault

    def open(self, key: DataKey, context: Mapping[str, str]) -> bytes:
        failure = f"{key.kms_key_arn} could not decrypt data key {key.number}"
        with translate_errors(KeyUnavailableError, failure):
            return self.vault.unwrap(key, context)


def digest(context: Mapping[str, str]) -> bytes:
    return hashlib.sha256(json.dumps(dict(context), sort_keys=True).encode()).digest()


def encode(content: bytes) -> str:
    return base64.urlsafe_b64encode(content).decode().rstrip("=")


def decode(text: str) -> bytes:
    return base64.urlsafe_b64decode(text + "==")
