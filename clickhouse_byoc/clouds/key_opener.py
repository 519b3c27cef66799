"""Interface to the key service, for the pod of a server that decrypts its data keys."""

from collections.abc import Mapping
from typing import Protocol

from clickhouse_byoc.warehouses.server.data_keys import DataKey


class KeyUnavailableError(Exception):
    """A data key could not be decrypted; the message says which one and why."""


class KeyOpener(Protocol):
    def open(self, key: DataKey, context: Mapping[str, str]) -> bytes: ...
