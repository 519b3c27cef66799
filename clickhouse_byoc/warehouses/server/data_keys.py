"""Data keys of a warehouse: stored encrypted by KMS, decrypted only by its servers."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.warehouses.server.xml_document import Node, Numbered, xml_document

KEY_BYTES = 32
ALGORITHM = "AES_256_CTR"
WRAPPED_FILE = "data-keys.json"
KEYS_FOLDER, KEYS_FILE, KEYS_SECTION = "/etc/clickhouse-keys", "data-keys.xml", "data_keys"
DEPLOYMENT_CONTEXT, WAREHOUSE_CONTEXT = "byoc:deployment", "byoc:warehouse"
"""Encryption context of every KMS call. A key can only be decrypted with the context it was
encrypted with."""


class KeyringError(ValueError):
    """The data is not a valid list of encrypted data keys."""


@dataclass(frozen=True, kw_only=True)
class DataKey:
    number: int
    wrapped: str
    """Base64, as returned by KMS."""
    kms_key_arn: str


class KeyStep(StrEnum):
    NONE = "None"
    MAKE = "Make"
    """Create another key."""
    REWRAP = "Rewrap"
    """Re-encrypt the data keys with the deployment's current KMS key."""


class KeyTrouble(StrEnum):
    NO_TDE_KEY = "NoTdeKey"
    MISSING = "DataKeysMissing"
    UNAVAILABLE = "TdeKeyUnavailable"


@dataclass(frozen=True, kw_only=True)
class KeysSeen:
    wanted: int
    recorded: int
    """Number of keys that are known to have existed; they are never created again."""
    keys: tuple[DataKey, ...]
    kms_key_arn: str
    """KMS key of the deployment."""
    unavailable: str = ""
    """Why a required KMS key cannot be used."""
    secret: str = ""
    """Name of the Secret that holds the keys."""


@dataclass(frozen=True, kw_only=True)
class KeyDecision:
    step: KeyStep = KeyStep.NONE
    trouble: KeyTrouble | None = None
    message: str = ""


def next_key_step(seen: KeysSeen) -> KeyDecision:
    """Data encrypted with a lost key cannot be recovered, so a missing key is reported, not
    replaced."""
    if len(seen.keys) < seen.recorded:
        text = (
            f"Secret {seen.secret} has only {len(seen.keys)} of {seen.recorded} data keys:"
            " restore it from a backup of the cluster"
        )
        return KeyDecision(trouble=KeyTrouble.MISSING, message=text)
    if not seen.kms_key_arn and not seen.keys:
        text = (
            "the deployment has no KMS key for data keys: set byoc:encryption.tde to true and"
            " apply, or create the warehouse without spec.encryption"
        )
        return KeyDecision(trouble=KeyTrouble.NO_TDE_KEY, message=text)
    if seen.unavailable:
        text = (
            f"{seen.unavailable}: servers cannot decrypt their data keys when they start; running"
            " servers are not affected"
        )
        return KeyDecision(trouble=KeyTrouble.UNAVAILABLE, message=text)
    if not seen.kms_key_arn:
        return KeyDecision(message=key_summary(seen))
    if any(key.kms_key_arn != seen.kms_key_arn for key in seen.keys):
        return KeyDecision(
            step=KeyStep.REWRAP, message=f"encrypt data keys with {seen.kms_key_arn}"
        )
    if len(seen.keys) < seen.wanted:
        return KeyDecision(step=KeyStep.MAKE, message=f"data key {len(seen.keys) + 1}")
    return KeyDecision(message=key_summary(seen))


def key_summary(seen: KeysSeen) -> str:
    count = len(seen.keys)
    return (
        f"data key {count} encrypts new files; data keys are encrypted with"
        f" {', '.join(wrapping_keys(seen))}"
    )


def wrapping_keys(seen: KeysSeen) -> list[str]:
    return sorted({key.kms_key_arn for key in seen.keys})


def encryption_context(deployment: str, namespace: str, name: str, uid: str) -> dict[str, str]:
    return {DEPLOYMENT_CONTEXT: deployment, WAREHOUSE_CONTEXT: f"{namespace}/{name}/{uid}"}


def keyring_text(keys: Sequence[DataKey]) -> str:
    return json.dumps(
        [
            {"number": key.number, "wrapped": key.wrapped, "kmsKeyArn": key.kms_key_arn}
            for key in keys
        ]
    )


def keyring_from(text: str) -> tuple[DataKey, ...]:
    try:
        found = tuple(
            DataKey(
                number=entry["number"], wrapped=entry["wrapped"], kms_key_arn=entry["kmsKeyArn"]
            )
            for entry in json.loads(text)
        )
    except (ValueError, TypeError, KeyError) as error:
        raise KeyringError(f"not a valid list of encrypted data keys: {error!r}") from error
    if [key.number for key in found] != list(range(1, len(found) + 1)):
        raise KeyringError("data keys must be numbered from 1 without gaps")
    return found


def opened_section(plain: Mapping[int, bytes]) -> str:
    """The file that servers include into each encrypted disk."""
    keys = [Numbered(number=number, value=key.hex()) for number, key in sorted(plain.items())]
    section: dict[str, Node] = {
        "algorithm": ALGORITHM,
        "key_hex": keys,
        "current_key_id": max(plain),
    }
    return xml_document("clickhouse", {KEYS_SECTION: section})
