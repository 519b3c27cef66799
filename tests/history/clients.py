"""Clients with a pool of connections, which write and read their own rows and record the results.

Half of the inserts have a token, and are repeated after a failure as docs/clients.md advises. All
other requests have no settings, and are sent once.
"""

from __future__ import annotations

import itertools
import random
import ssl
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field

import clickhouse_driver
from clickhouse_driver.errors import Error as DriverError

from tests.differential.connection import CODE, Answer, Connection
from tests.history.checker import Action, Operation, Result
from tests.stack.checkout import Checkout
from tests.stack.clients import resolved
from tests.stack.operating import service
from tests.stack.sql import password

COLUMNS = "(client String, n UInt32) ORDER BY (client, n)"
ENDPOINTS = {
    "https": "ingress-https",
    "native": "ingress-native-tls",
    "cluster-http": "http",
    "cluster-native": "native",
}
"""For each client, the name of its address in the status of the service."""
POOL_SIZE = 4
TIMEOUT_S = 15
PAUSE_S = 0.7
INSERTS_PER_DELETE = 4
MAX_BATCH = 20
MAX_ATTEMPTS = 4
UNTRANSLATED = ", deduplicate_insert = 'enable', async_insert = 0"
NUMBERS_PER_CLIENT = 1_000_000
REFUSED_INSERTS = {"202", "252", "285"}
"""Too many queries, too many parts, too few replicas. After other errors, the rows may be there."""


@dataclass(frozen=True)
class NativeConnection:
    driver: clickhouse_driver.Client

    def open(self) -> None:
        connection = self.driver.connection
        if not (connection.connected and connection.ping()):
            connection.connect()

    def ask(self, sql: str, block: Sequence[tuple] | None = None) -> Answer:
        try:
            rows = self.driver.execute(sql, block)
        except (DriverError, OSError, EOFError) as error:
            return Answer(text=f"{type(error).__name__}: {error}", failed=True)
        return Answer(text="" if block else "\n".join("\t".join(row) for row in rows))

    def close(self) -> None:
        self.driver.disconnect()


AnyConnection = Connection | NativeConnection


def connect(stack: Checkout, name: str, client: str) -> AnyConnection:
    """Returns a connection to an address that the service prints."""
    endpoints = service(stack, name)["status"]["endpoints"]
    [endpoint] = [each for each in endpoints if each["name"] == ENDPOINTS[client]]
    host, port, secret = endpoint["host"], endpoint["port"], password(stack, name)
    address = resolved(host, stack.instance.kubelet_address)
    assert address, f"{host} has no address"
    secure, authority = not client.startswith("cluster"), str(stack.state_dir / "pki" / "ca.crt")
    if client.endswith("native"):
        tls = {"secure": True, "server_hostname": host, "ca_certs": authority} if secure else {}
        timeouts = {"connect_timeout": TIMEOUT_S, "send_receive_timeout": TIMEOUT_S}
        return NativeConnection(
            clickhouse_driver.Client(address, port, password=secret, **tls, **timeouts)
        )
    return Connection(
        address=address,
        port=port,
        password=secret,
        name=host,
        trusted=ssl.create_default_context(cafile=authority) if secure else None,
        settings={},
        timeout_s=TIMEOUT_S,
    )


def select_rows(table: str, condition: str = "true") -> str:
    numbers = "arrayStringConcat(groupArray(n), ' ')"
    return f"SELECT getMacro('replica'), {numbers} FROM {table} WHERE {condition}"


def parse_rows(answer: Answer) -> tuple[str, tuple[int, ...]] | None:
    """Returns the replica and its rows. Over HTTP, an error can follow the status 200."""
    if answer.failed or CODE.search(answer.text):
        return None
    replica, *numbers = answer.text.split()
    return replica, tuple(map(int, numbers))


@dataclass(kw_only=True)
class Client:
    """One thread writes on a connection and reads on the next. Another only reads, so that reads
    go on while a write hangs."""

    name: str
    table: str
    pool: Sequence[AnyConnection]
    chance: random.Random
    clock: Callable[[], float]
    operations: list[Operation] = field(default_factory=list)
    replica: str = ""
    """The one that answered its last read."""
    inserted: threading.Event = field(default_factory=threading.Event)

    def keep_writing(self, stopping: threading.Event) -> None:
        connections = itertools.cycle(self.pool[1:])
        for action, rows in self.writes():
            self.write(next(connections), action, rows)
            self.read(next(connections))
            if stopping.wait(self.chance.uniform(0, 2 * PAUSE_S)):
                return

    def keep_reading(self, stopping: threading.Event) -> None:
        while not stopping.wait(PAUSE_S):
            self.read(self.pool[0])

    def writes(self) -> Iterator[tuple[Action, tuple[int, ...]]]:
        """Deletes only what it knows to be there, and loads half of it again."""
        numbers = itertools.count(list(ENDPOINTS).index(self.name) * NUMBERS_PER_CLIENT)
        stored = []
        while True:
            for _ in range(INSERTS_PER_DELETE):
                batch = tuple(itertools.islice(numbers, self.chance.randint(1, MAX_BATCH)))
                yield Action.INSERT, batch
                stored += [batch] if self.has_written() else []
            if stored:
                batch = stored.pop(self.chance.randrange(len(stored)))
                yield Action.DELETE, batch
                if self.has_written() and self.chance.random() < 0.5:
                    yield Action.INSERT, batch
                    stored += [batch] if self.has_written() else []

    def has_written(self) -> bool:
        write = next(each for each in self.operations[::-1] if each.action is not Action.READ)
        return write.result is Result.ACKNOWLEDGED

    def write(self, connection: AnyConnection, action: Action, rows: tuple[int, ...]) -> None:
        """All attempts are one operation."""
        start_s, result = self.clock(), Result.FAILED
        has_token = action is Action.INSERT and self.chance.random() < 0.5
        token = f"{self.name}-{len(self.operations)}" if has_token else ""
        for attempt in range(MAX_ATTEMPTS if has_token else 1):
            time.sleep(PAUSE_S if attempt else 0)
            if error := failure_to_open(connection):
                detail = str(error)
                continue
            answer = self.send(connection, action, rows, token)
            detail = answer.text
            if (outcome := result_of(action, answer)) is not Result.FAILED:
                result = outcome
            if result is Result.ACKNOWLEDGED:
                break
        self.record(action, rows, result, start_s, f"attempt {attempt + 1} {detail}")
        if action is Action.INSERT and result is Result.ACKNOWLEDGED:
            self.inserted.set()

    def send(
        self, connection: AnyConnection, action: Action, rows: tuple[int, ...], token: str
    ) -> Answer:
        if action is Action.DELETE:
            own = f"client = '{self.name}' AND n BETWEEN {rows[0]} AND {rows[-1]}"
            return connection.ask(f"DELETE FROM {self.table} WHERE {own}")
        switch = UNTRANSLATED if self.name.startswith("cluster") else ""
        settings = f" SETTINGS insert_deduplication_token = '{token}'{switch}" if token else ""
        insert = f"INSERT INTO {self.table}{settings} VALUES"
        values = [(self.name, n) for n in rows]
        if isinstance(connection, NativeConnection):
            return connection.ask(insert, values)
        return connection.ask(f"{insert} {', '.join(map(str, values))}")

    def read(self, connection: AnyConnection) -> None:
        start_s = self.clock()
        answer = connection.ask(select_rows(self.table, f"client = '{self.name}'"))
        if parsed := parse_rows(answer):
            self.replica, rows = parsed
            self.record(Action.READ, rows, Result.ACKNOWLEDGED, start_s, self.replica)
        else:
            self.record(Action.READ, (), Result.FAILED, start_s, str(answer))

    def record(
        self, action: Action, rows: tuple[int, ...], result: Result, start_s: float, detail: str
    ) -> None:
        operation = Operation(
            client=self.name,
            action=action,
            rows=rows,
            result=result,
            start_s=start_s,
            end_s=self.clock(),
            detail=" ".join(detail.split())[:200],
        )
        self.operations.append(operation)


def failure_to_open(connection: AnyConnection) -> Exception | None:
    try:
        connection.open()
    except (DriverError, OSError, EOFError) as error:
        connection.close()
        return error
    return None


def result_of(action: Action, answer: Answer) -> Result:
    if not answer.failed:
        return Result.ACKNOWLEDGED
    code = CODE.search(answer.text)
    refused = action is Action.INSERT and code and code[1] in REFUSED_INSERTS
    return Result.FAILED if refused else Result.UNKNOWN
