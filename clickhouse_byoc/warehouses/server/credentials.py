"""Generate the passwords of a warehouse, once, and decide what its Secret gets back from the copy.

All values are in base64, as in a Secret.
"""

import base64
import hashlib
import json
import secrets
from collections.abc import Callable, Mapping
from dataclasses import dataclass

from clickhouse_byoc.contract.credentials import DOUBLE_SHA1_KEY
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import COPY_LABEL
from clickhouse_byoc.warehouses.manifests.parts import Manifest, metadata, warehouse_labels

PasswordSource = Callable[[], str]

KEYS = {
    "default_password": ("default_password", "default_password_sha256", DOUBLE_SHA1_KEY),
    "operator_password": ("operator_password", "operator_password_sha256"),
    "interserver_password": ("interserver_password",),
    "cluster_secret": ("cluster_secret",),
}
"""The keys of the Secret that belong to each credential."""
READ_AT_START = ("interserver_password", "cluster_secret")
COPY_FILE = "credentials.json"
"""The copy is a single file, so a key that was removed from the Secret also leaves the copy."""
LOST = "CredentialsLost"


@dataclass(frozen=True, kw_only=True)
class CredentialsSeen:
    """The credentials that the Secret lacks."""

    exists: bool
    restorable: tuple[str, ...] = ()
    lost: tuple[str, ...] = ()
    """Credentials that the copy lacks too."""


def random_password() -> str:
    return secrets.token_urlsafe(24)


def credentials_manifest(
    warehouse: Warehouse, password: PasswordSource = random_password
) -> Manifest:
    people, operator = password(), password()
    values = {
        "default_password": people,
        "default_password_sha256": sha256(people),
        "operator_password": operator,
        "operator_password_sha256": sha256(operator),
        "interserver_password": password(),
        "cluster_secret": password(),
    }
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "type": "Opaque",
        "metadata": metadata(warehouse.secret_name, warehouse, warehouse_labels(warehouse)),
        "data": {key: base64.b64encode(text.encode()).decode() for key, text in values.items()},
    }


def sha256(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def credentials_seen(data: Mapping[str, str] | None, copy: Mapping[str, str]) -> CredentialsSeen:
    """`data` is None if there is no Secret."""
    lacking, not_copied = lacking_in(data or {}), lacking_in(copy)
    return CredentialsSeen(
        exists=data is not None,
        restorable=tuple(name for name in lacking if name not in not_copied),
        lost=tuple(name for name in lacking if name in not_copied),
    )


def lacking_in(data: Mapping[str, str]) -> tuple[str, ...]:
    """The owner may keep only the hash of the password of `default`."""
    present = {key for key, value in data.items() if base64.b64decode(value).strip(b"\r\n")}
    if "default_password_sha256" in present:
        present.add("default_password")
    return tuple(name for name in KEYS if name not in present)


def repair_of(data: Mapping[str, str], source: Mapping[str, str]) -> dict[str, str | None]:
    """Returns a merge patch with what the data lacks and the source has."""
    restorable = credentials_seen(data, source).restorable
    return {key: source.get(key) for name in restorable for key in KEYS[name]}


def with_repair(data: Mapping[str, str], repair: Mapping[str, str | None]) -> dict[str, str]:
    """Applies the repair and drops keys that are not ours."""
    merged = {**data, **repair}
    return {key: value for keys in KEYS.values() for key in keys if (value := merged.get(key))}


def copy_name(warehouse: Warehouse) -> str:
    return f"{warehouse.name}-credentials-copy-{warehouse.uid[:8]}"


def copy_manifest(warehouse: Warehouse, data: Mapping[str, str]) -> Manifest:
    labels = warehouse_labels(warehouse) | {COPY_LABEL: "true"}
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "type": "Opaque",
        "metadata": metadata(copy_name(warehouse), warehouse, labels),
        "data": {COPY_FILE: base64.b64encode(json.dumps(data).encode()).decode()},
    }
