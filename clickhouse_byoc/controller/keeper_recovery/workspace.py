"""What the steps of a recovery work with: all replicas, and their progress in the new Keeper."""

import hashlib
import json
import zlib
from collections.abc import Collection, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from clickhouse_byoc.controller.clickhouse.sql_client import Row, Sql, SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession, keeper_session
from clickhouse_byoc.warehouses.keeper.recovery_statements import SCRATCH

ROOT = "/byoc/recovery"


@dataclass(frozen=True, kw_only=True)
class Workspace:
    sql: Sql
    login: Login
    keeper_address: str
    peers: Sequence[Peer]
    """The replicas, with those in `current` first."""
    current: Collection[str]
    """Replicas of the primary that have missed no statement."""
    name: str
    logs_since: datetime | None = None
    """Parts in older rows of system.part_log had other block numbers."""

    @property
    def scratch(self) -> str:
        """Returns the name of this recovery's scratch database. Each recovery has its own, because
        one that was given up may have left the only copy of some rows there."""
        return f"{SCRATCH}_{digest(self.name)[:8]}"

    def keeper(self) -> AbstractContextManager[KeeperSession]:
        return keeper_session(self.keeper_address)

    def rows(self, peer: Peer, statement: str) -> list[Row]:
        return self.sql.rows(self.login, peer.address, statement)

    def names(self, peer: Peer, statement: str) -> list[str]:
        return [row["name"] for row in self.rows(peer, statement)]

    def run(
        self, peer: Peer, statement: str, settings: Mapping[str, str | int] | None = None
    ) -> None:
        """Runs a statement under a fixed query ID. A statement can outlive our timeout and the
        controller, and the ID keeps it from running twice at once."""
        named = {"query_id": f"recovery-{digest(statement.replace(self.login.password, ''))}"}
        try:
            self.sql.run(self.login, peer.address, statement, {**named, **(settings or {})})
        except SqlError as error:
            raise SqlError(without_password(str(error), self.login.password)) from None

    def load(self, kind: str) -> dict[str, Any]:
        """Returns the stored values of this kind, by their keys."""
        with self.keeper() as keeper:
            nodes = keeper.read_trees([f"{ROOT}/{kind}"])
        return dict(json.loads(zlib.decompress(data)) for data in nodes.values() if data)

    def store(self, kind: str, key: str, value: object) -> None:
        data = zlib.compress(json.dumps([key, value]).encode())
        with self.keeper() as keeper:
            keeper.put(f"{ROOT}/{kind}/{digest(key)}", data)

    def note(self, text: str) -> None:
        """Records something that is lost, or that is left for the user to do."""
        self.store("notes", text, None)


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:24]


def without_password(message: str, password: str) -> str:
    """Hides the password in a message, also if the message was cut off within it."""
    message = message.replace(password, "[HIDDEN]")
    start, quote, end = message.rpartition("'")
    return start + quote if end and password.startswith(end) else message
