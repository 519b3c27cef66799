"""Encrypt and decrypt with Cloud KMS, and detect corruption in transit."""

import base64
import json
from collections.abc import Mapping
from dataclasses import dataclass

from google_crc32c import value as crc32c

from clickhouse_byoc.clouds.gcp.rest import Api, GoogleCallError


class DamagedError(GoogleCallError):
    """The data was corrupted in transit."""


@dataclass(frozen=True)
class KeyService:
    """Keys are named projects/P/locations/L/keyRings/R/cryptoKeys/K."""

    api: Api

    def state(self, key: str) -> str:
        """The state of the primary key version."""
        found = self.api.get(key).get("primary") or {}
        return str(found.get("state", "without a primary version"))

    def encrypt(self, key: str, plain: bytes, context: Mapping[str, str]) -> bytes:
        answer = self.api.post(
            f"{key}:encrypt",
            {
                "plaintext": text(plain),
                "plaintextCrc32c": str(crc32c(plain)),
                "additionalAuthenticatedData": text(authenticated_data(context)),
            },
        )
        wrapped = base64.b64decode(answer["ciphertext"])
        if not answer.get("verifiedPlaintextCrc32c"):
            raise DamagedError("the request to Cloud KMS was corrupted in transit")
        compare(wrapped, answer.get("ciphertextCrc32c"))
        return wrapped

    def decrypt(self, key: str, wrapped: bytes, context: Mapping[str, str]) -> bytes:
        answer = self.api.post(
            f"{key}:decrypt",
            {
                "ciphertext": text(wrapped),
                "ciphertextCrc32c": str(crc32c(wrapped)),
                "additionalAuthenticatedData": text(authenticated_data(context)),
            },
        )
        plain = base64.b64decode(answer.get("plaintext", ""))
        compare(plain, answer.get("plaintextCrc32c"))
        return plain


def authenticated_data(context: Mapping[str, str]) -> bytes:
    """Ciphertext can only be decrypted with the context that it was encrypted with."""
    return json.dumps(dict(context), sort_keys=True, separators=(",", ":")).encode()


def compare(arrived: bytes, checksum: object) -> None:
    if str(crc32c(arrived)) != str(checksum):
        raise DamagedError("the response from Cloud KMS does not match its checksum")


def text(content: bytes) -> str:
    return base64.b64encode(content).decode()
