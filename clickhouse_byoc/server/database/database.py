"""The control plane's database: SQLite for one machine, PostgreSQL for several servers."""

from __future__ import annotations

import time
from collections.abc import Callable, Hashable, Iterator
from contextlib import contextmanager
from typing import Any, TypeVar

from sqlalchemy import Connection, Engine, create_engine, event, make_url
from sqlalchemy.orm import Session

BEGIN = "sqlite_begin"
LOCK_TIMEOUT_S = 30
RECENT_S, MAX_RECENT = 1.0, 10_000
Result = TypeVar("Result")


class Database:
    def __init__(self, url: str) -> None:
        self.url = make_url(url)
        if self.url.drivername == "postgresql":
            self.url = self.url.set(drivername="postgresql+psycopg")
        self.engine = create_engine(self.url, pool_pre_ping=True)
        if self.engine.dialect.name == "sqlite":
            prepare_sqlite(self.engine)
        self.writing = self.engine.execution_options(**{BEGIN: "BEGIN IMMEDIATE"})
        self._writes = 0
        self._recent: dict[Hashable, tuple[int, float, Any]] = {}

    @contextmanager
    def read(self) -> Iterator[Session]:
        """A consistent view. Changes made in it are lost."""
        with Session(self.engine, expire_on_commit=False) as session:
            yield session

    @contextmanager
    def write(self) -> Iterator[Session]:
        """Yields a transaction, which is committed at the end or rolled back by an exception."""
        with Session(self.writing, expire_on_commit=False) as session, session.begin():
            yield session
        self._writes += 1

    def recent(self, name: Hashable, read: Callable[[Session], Result]) -> Result:
        """Caches data that almost every request needs. Writes of this process are visible at once,
        those of other servers within a second.
        """
        writes, now_s = self._writes, time.monotonic()
        known = self._recent.get(name)
        if known is not None and known[0] == writes and now_s - known[1] < RECENT_S:
            result: Result = known[2]
            return result
        with self.read() as session:
            result = read(session)
        if len(self._recent) > MAX_RECENT:
            self._recent.clear()
        self._recent[name] = (writes, now_s, result)
        return result

    def close(self) -> None:
        self.engine.dispose()


def prepare_sqlite(engine: Engine) -> None:
    """Readers never wait for a writer, and a writer waits for another one instead of failing."""

    @event.listens_for(engine, "connect")
    def on_connect(connection: Any, _: object) -> None:
        connection.isolation_level = None  # the driver would begin transactions too late
        for pragma in (
            "journal_mode=WAL", "synchronous=NORMAL", "foreign_keys=ON",
            f"busy_timeout={LOCK_TIMEOUT_S * 1000}",
        ):  # fmt: skip
            connection.execute(f"PRAGMA {pragma}")

    @event.listens_for(engine, "begin")
    def on_begin(connection: Connection) -> None:
        connection.exec_driver_sql(connection.get_execution_options().get(BEGIN, "BEGIN"))
