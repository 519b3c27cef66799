"""Interface to the key service that encrypts the data keys of warehouses."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Protocol

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.warehouses.server.data_keys import DataKey

CHECK_INTERVAL = timedelta(minutes=1)


class DataKeyError(ClusterError):
    """A request to the key service failed."""


class DataKeys(Protocol):
    def problem(self, kms_key_arn: str) -> str:
        """Returns why this key cannot be used; empty if it can, or if that is unknown."""
        ...

    def make(self, number: int, kms_key_arn: str, context: Mapping[str, str]) -> DataKey: ...

    def rewrap(self, key: DataKey, kms_key_arn: str, context: Mapping[str, str]) -> DataKey: ...


@dataclass
class KeyProblems:
    """Asks for the state of each key once a minute."""

    look: Callable[[str], str | None]
    """The problem of a key; None if it is unknown."""
    clock: Callable[[], datetime]
    seen: dict[str, tuple[datetime, str]] = field(default_factory=dict)

    def of(self, key: str) -> str:
        now = self.clock()
        looked_at, problem = self.seen.get(key, (None, ""))
        if looked_at is None or now - looked_at >= CHECK_INTERVAL:
            found = self.look(key)
            problem = problem if found is None else found
            self.seen[key] = (now, problem)
        return problem
