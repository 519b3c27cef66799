"""What keys are for: encryption by callers, and by Google's services in a customer's name."""

from __future__ import annotations

import base64
import binascii

from google_crc32c import value as crc32c

from clickhouse_byoc.local.gcp.access.evaluation import Need, is_allowed
from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, failed_precondition, invalid
from clickhouse_byoc.local.gcp.kms.cipher import decrypt, encrypt, version_of
from clickhouse_byoc.local.gcp.kms.keys import KEYS, get_key, require_entry
from clickhouse_byoc.local.gcp.project.services import agent_of

MAX_PLAINTEXT_BYTES = 64 * 1024


def data(call: Call, field: str) -> bytes:
    """Refused if it does not have the checksum that the caller sent with it."""
    try:
        content = base64.b64decode(call.body.get(field, ""), validate=True)
    except binascii.Error:
        raise invalid(f"Invalid value at '{field}' (TYPE_BYTES)", "badRequest") from None
    sent = call.body.get(f"{field}Crc32c")
    if sent is not None and int(sent) != crc32c(content):
        raise invalid(f"The checksum in field {field}_crc32c did not match the data in {field}.")
    return content


def verify_checksums(call: Call, *fields: str) -> Document:
    """Confirms each checksum that was sent."""
    return {
        f"verified{field[:1].upper()}{field[1:]}Crc32c": True
        for field in fields
        if call.body.get(f"{field}Crc32c") is not None
    }


def material(call: Call, version: str) -> bytes:
    state = require_entry(call, version).document["state"]
    if state != "ENABLED":
        raise failed_precondition(f"{version} is not enabled, current state is: {state}.")
    key: bytes = call.store.entries[f"cloudkms/{version}:material"].document["key"]
    return key


def encrypt_call(call: Call) -> Document:
    path = call.resource.partition("/cryptoKeyVersions/")[0]
    primary = require_entry(call, path).document.get("primary")
    if primary is None:
        raise failed_precondition(f"{path} has no primary version to encrypt with.")
    name = call.resource if "/cryptoKeyVersions/" in call.resource else primary["name"]
    plaintext = data(call, "plaintext")
    if len(plaintext) > MAX_PLAINTEXT_BYTES:
        raise invalid(f"The plaintext has more than {MAX_PLAINTEXT_BYTES} bytes.", "badRequest")
    number = int(name.rpartition("/")[2])
    authenticated = path.encode() + data(call, "additionalAuthenticatedData")
    made = encrypt(material(call, name), number, plaintext, authenticated)
    return {
        "ciphertext": base64.b64encode(made).decode(),
        "ciphertextCrc32c": str(crc32c(made)),
        "name": name,
        "protectionLevel": require_entry(call, name).document["protectionLevel"],
        **verify_checksums(call, "plaintext", "additionalAuthenticatedData"),
    }


def decrypt_call(call: Call) -> Document:
    key = get_key(call)
    ciphertext = data(call, "ciphertext")
    version = f"{call.resource}/cryptoKeyVersions/{version_of(ciphertext)}"
    authenticated = call.resource.encode() + data(call, "additionalAuthenticatedData")
    known = call.entry(version)
    plaintext = decrypt(material(call, version), ciphertext, authenticated) if known else None
    if plaintext is None:
        raise invalid("Decryption failed: the ciphertext is invalid.", "badRequest")
    primary = key.get("primary", {}).get("name") == version
    return {
        "plaintext": base64.b64encode(plaintext).decode(),
        "plaintextCrc32c": str(crc32c(plaintext)),
        "protectionLevel": require_entry(call, version).document["protectionLevel"],
        "usedPrimary": primary,
    }


def require_usable(call: Call, key: str, service: str, location: str) -> None:
    """Checks that the key is in the resource's location, and that the service agent may use it."""
    agent = agent_of(call.cloud.projects.number_of(call.project), f"{service}.googleapis.com")
    name = key.partition("/cryptoKeyVersions/")[0]
    entry = call.store.find(f"cloudkms/{name}")
    place = name.split("/")[3] if name.count("/") == 7 else ""
    if entry and place != location.lower():
        raise invalid(f"The key {key} is in {place}, and must be in {location.lower()}.")
    need = Need(permission="cloudkms.cryptoKeyVersions.useToEncrypt", resource=f"cloudkms/{name}")
    policy = call.store.find(f"cloudkms/{name}:policy")
    is_new = policy and call.store.clock() - policy.ready_at < call.cloud.gate.propagation_s
    if entry is None or is_new or not is_allowed(call.store, f"serviceAccount:{agent}", need):
        raise ApiError(
            403 if service == "storage" else 400,
            f"Permission denied on Cloud KMS key {key}. Please ensure that the service account"
            f" {agent} has been authorized to use this key.",
        )


HANDLERS: dict[str, Handler] = {f"{KEYS}.encrypt": encrypt_call, f"{KEYS}.decrypt": decrypt_call}
