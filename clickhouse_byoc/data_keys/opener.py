"""Decrypt data keys in the pod of a server, and write them for the server."""

import os
from collections.abc import Mapping, Sequence
from pathlib import Path

from clickhouse_byoc.clouds.key_opener import KeyOpener
from clickhouse_byoc.warehouses.server.data_keys import (
    KEY_BYTES,
    DataKey,
    KeyringError,
    opened_section,
)


def open_keys(
    keys: Sequence[DataKey], opener: KeyOpener, context: Mapping[str, str]
) -> dict[int, bytes]:
    return {key.number: open_one(key, opener, context) for key in keys}


def open_one(key: DataKey, opener: KeyOpener, context: Mapping[str, str]) -> bytes:
    plain = opener.open(key, context)
    if len(plain) != KEY_BYTES:
        raise KeyringError(f"data key {key.number} has {len(plain)} bytes, not {KEY_BYTES}")
    return plain


def write_keys(plain: Mapping[int, bytes], file: Path) -> None:
    """Writes all keys or none, readable only by the owner."""
    beside = file.with_suffix(".new")
    beside.unlink(missing_ok=True)
    descriptor = os.open(beside, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o400)
    with os.fdopen(descriptor, "w") as opened_file:
        opened_file.write(opened_section(plain))
    beside.replace(file)
