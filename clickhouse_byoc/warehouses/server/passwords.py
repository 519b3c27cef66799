"""Passwords that the servers of a warehouse accept.

They follow the Secret with the warehouse's credentials. The previous password stays valid for a
while, so that clients can be updated without an outage.
"""

from __future__ import annotations

import base64
import hashlib
import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from datetime import datetime, timedelta

from clickhouse_byoc.contract.credentials import (
    DEFAULT_USER,
    DOUBLE_SHA1_KEY,
    PASSWORD_KEYS,
    password_in,
)
from clickhouse_byoc.contract.image_names import release_of
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.mysql import MYSQL_PROFILE, MYSQL_USER_PREFIX
from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.contract.timestamps import format_timestamp, parse_timestamp
from clickhouse_byoc.warehouses.manifests.parts import Manifest, metadata, warehouse_labels
from clickhouse_byoc.warehouses.server.users import administrator
from clickhouse_byoc.warehouses.server.xml_document import Node, xml_document

HASH_ENDING = "_sha256"
"""The hash of a password is stored under the password's key with this suffix."""

OVERLAP = timedelta(hours=1)
OVERLAP_MINUTES = f"{GROUP}/previous-password-minutes"
"""Annotation on the credentials Secret: how long a replaced password stays valid."""

ONE_PASSWORD, SEVERAL_PASSWORDS, RECORD = "one.xml", "several.xml", "accepted.json"
COLLECTIONS_KEY = "named_collections_key"
"""Encrypts named collections in Keeper."""
SEVERAL_SINCE = (26, 4)
"""Older servers reject several passwords for one user in their configuration."""


class CredentialsError(ValueError):
    """The credentials Secret is incomplete; the message says what is missing."""


@dataclass(frozen=True, kw_only=True)
class Accepted:
    """Password hashes in the format of the server configuration."""

    current: str
    previous: str = ""
    until: str = ""


def hash_in(credentials: Mapping[str, str], key: str) -> str:
    """The password takes precedence over its hash, so changing the password alone is enough."""
    password = password_in(credentials, key)
    if password:
        return hashlib.sha256(password.encode()).hexdigest()
    found = password_in(credentials, key + HASH_ENDING).lower()
    if not found:
        raise CredentialsError(f"neither {key} nor {key}{HASH_ENDING} is set")
    return found


def double_sha1_in(credentials: Mapping[str, str]) -> str:
    """The hash of the password of `default` that the MySQL protocol needs; empty if unknown."""
    key = PASSWORD_KEYS[DEFAULT_USER]
    if password := password_in(credentials, key):
        once = hashlib.sha1(password.encode()).digest()  # noqa: S324 - the protocol's choice
        return hashlib.sha1(once).hexdigest()  # noqa: S324 - the same
    belongs_to, _, found = password_in(credentials, DOUBLE_SHA1_KEY).lower().partition(":")
    is_usable = belongs_to == hash_in(credentials, key) and re.fullmatch("[0-9a-f]{40}", found)
    return found if is_usable else ""


def accepted_now(
    before: Mapping[str, Accepted],
    credentials: Mapping[str, str],
    overlap: timedelta,
    now: datetime,
    mysql_users: Sequence[str] = (),
) -> dict[str, Accepted]:
    hashes = {user: hash_in(credentials, key) for user, key in PASSWORD_KEYS.items()}
    if mysql_users and (double_sha1 := double_sha1_in(credentials)):
        hashes |= dict.fromkeys(sorted(mysql_users), double_sha1)
    return {
        user: next_accepted(before.get(user), wanted, overlap, now)
        for user, wanted in hashes.items()
    }


def next_accepted(
    before: Accepted | None, wanted: str, overlap: timedelta, now: datetime
) -> Accepted:
    if before is None or not overlap:
        return Accepted(current=wanted)
    if before.current != wanted:
        until = format_timestamp(now + overlap)
        return Accepted(current=wanted, previous=before.current, until=until)
    expired = bool(before.until) and now >= parse_timestamp(before.until)
    return Accepted(current=wanted) if expired else before


def overlap_from(annotations: Mapping[str, str]) -> timedelta:
    try:
        return timedelta(minutes=float(annotations.get(OVERLAP_MINUTES, "")))
    except ValueError:
        return OVERLAP


def secret_of(warehouse: Warehouse) -> str:
    return f"{warehouse.name}-server-passwords"


def collections_key(data: Mapping[str, str], credentials: Mapping[str, str]) -> str:
    """The key never changes, because servers do not start with another one.

    It is derived, so that it is the same again if the Secret is deleted.
    """
    seed = f"named collections/{password_in(credentials, 'cluster_secret')}"
    kept = base64.b64decode(data.get(COLLECTIONS_KEY, "")).decode()
    return kept or hashlib.sha256(seed.encode()).hexdigest()


def passwords_manifest(
    warehouse: Warehouse, accepted: Mapping[str, Accepted], key: str
) -> Manifest:
    files = {
        COLLECTIONS_KEY: key,
        ONE_PASSWORD: users_file(accepted, several=False),
        SEVERAL_PASSWORDS: users_file(accepted, several=True),
        RECORD: json.dumps({user: asdict(one) for user, one in accepted.items()}),
    }
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "type": "Opaque",
        "metadata": metadata(secret_of(warehouse), warehouse, warehouse_labels(warehouse)),
        "data": {name: base64.b64encode(text.encode()).decode() for name, text in files.items()},
    }


def read_accepted(data: Mapping[str, str]) -> dict[str, Accepted]:
    found = json.loads(base64.b64decode(data.get(RECORD, "")) or "{}")
    return {user: Accepted(**one) for user, one in found.items()}


def users_file(accepted: Mapping[str, Accepted], *, several: bool) -> str:
    """The file is merged into users.xml, which contains all other settings of our two users. Users
    for MySQL clients are defined entirely here, because they come and go while the servers run."""
    users: dict[str, Node] = {}
    profiles: dict[str, Node] = {}
    for user, one in accepted.items():
        for_mysql = user.startswith(MYSQL_USER_PREFIX)
        kind = "password_double_sha1_hex" if for_mysql else "password_sha256_hex"
        hashes = {"current": one.current} | ({"previous": one.previous} if one.previous else {})
        methods: dict[str, Node] = {name: {kind: found} for name, found in hashes.items()}
        entry: dict[str, Node] = {"auth_methods": methods} if several else {kind: one.current}
        if for_mysql:
            entry |= administrator(MYSQL_PROFILE)
            profiles = {"profiles": {MYSQL_PROFILE: {}}}
        users[user] = entry
    return xml_document("clickhouse", {"users": users, **profiles})


def file_for(image: str) -> str:
    """The file that a server with this image reads."""
    several = (release_of(image) or ()) >= SEVERAL_SINCE
    return SEVERAL_PASSWORDS if several else ONE_PASSWORD
