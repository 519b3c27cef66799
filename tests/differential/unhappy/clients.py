"""The kinds of clients. The same classes talk to the ingress and to the plain server."""

from __future__ import annotations

import itertools
import threading
import uuid
from collections.abc import Sequence
from typing import Protocol

import clickhouse_driver
from clickhouse_driver.errors import Error, ServerException

from tests.differential.comparison import Ask
from tests.differential.connection import Answer, Connection

BRIEF_TIMEOUT_S = 3


class SqlClient(Protocol):
    def ask(self, sql: str) -> Answer: ...

    def cancel(self) -> None:
        """Is called from another thread while `ask` waits."""

    def close(self) -> None: ...


class HttpClient:
    """Uses its connections in turn."""

    def __init__(self, connections: Sequence[Connection], admin: Ask) -> None:
        self.connections, self.turns = connections, itertools.cycle(connections)
        self.admin, self.query_id = admin, ""

    def ask(self, sql: str) -> Answer:
        connection, self.query_id = next(self.turns), uuid.uuid4().hex
        connection.parameters = {**connection.parameters, "query_id": self.query_id}
        return connection.ask(sql)

    def cancel(self) -> None:
        self.admin(f"KILL QUERY WHERE query_id = '{self.query_id}'")

    def close(self) -> None:
        for connection in self.connections:
            connection.close()


class BriefSession(HttpClient):
    """Keeps its session alive between statements, so that it can expire only during one."""

    def __init__(self, connections: Sequence[Connection], admin: Ask) -> None:
        super().__init__(connections, admin)
        self.busy, self.closed = threading.Lock(), threading.Event()
        self.thread = threading.Thread(target=self.keep_alive)
        self.thread.start()

    def keep_alive(self) -> None:
        while not self.closed.wait(BRIEF_TIMEOUT_S / 4):
            self.ask("SELECT 1")

    def ask(self, sql: str) -> Answer:
        with self.busy:
            return super().ask(sql)

    def close(self) -> None:
        self.closed.set()
        self.thread.join()
        super().close()


class NativeClient:
    """Stays connected after an error, like clickhouse-client. The driver's `execute` does not."""

    def __init__(self, driver: clickhouse_driver.Client) -> None:
        self.driver = driver

    def ask(self, sql: str) -> Answer:
        try:
            self.driver.establish_connection(None)
            return Answer(text=str(self.driver.process_ordinary_query(sql) or ""))
        except ServerException as error:
            return Answer(text=str(error).partition("Stack trace")[0], failed=True)
        except (Error, EOFError, OSError) as error:
            self.close()
            return Answer(text=f"no answer: {error!r}", failed=True)
        finally:
            self.driver.connection.is_query_executing = False

    def cancel(self) -> None:
        self.driver.connection.send_cancel()

    def close(self) -> None:
        self.driver.disconnect()
