"""Servers to import from, a warehouse, and imports whose statements a test can watch."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Network
from pathlib import Path
from typing import Any

import httpx2

from clickhouse_byoc.contract.destinations import Address, Destination, PortRange
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.operations.importing.partitions import BATCH_BYTES
from clickhouse_byoc.operations.importing.run import Import, Result, open_import
from clickhouse_byoc.operations.importing.source import Source
from clickhouse_byoc.operations.importing.survey import Scope
from clickhouse_byoc.operations.sql.target import Target
from clickhouse_byoc.warehouses.server.statements import literal
from tests.clickhouse.documents import SECRETS, replication, users_in_folder, write_server
from tests.clickhouse.processes import (
    DEFAULT_PASSWORD,
    HTTP_PORT,
    TCP_PORT,
    Server,
    ended_afterwards,
)
from tests.clickhouse.product_warehouse import product_warehouse
from tests.warehouses.samples import MAIN

USER, PASSWORD = "importer", "s3cret-of'the\\source"
LOOPBACK = Destination(
    name="sources", networks=(IPv4Network("127.0.0.0/8"),), ports=(PortRange(TCP_PORT, TCP_PORT),)
)
Hook = Callable[[str], None]


def ignore(statement: str) -> None:
    """For statements that a test does not watch."""


class WatchedTransport(httpx2.HTTPTransport):
    def __init__(self, before: Hook, after: Hook) -> None:
        super().__init__()
        self.before, self.after = before, after

    def handle_request(self, request: httpx2.Request) -> httpx2.Response:
        self.before(request.content.decode())
        answer = super().handle_request(request)
        answer.read()
        self.after(request.content.decode())
        return answer


@dataclass(frozen=True, kw_only=True)
class Site:
    source: Server
    second_shard: Server
    """Its time zone is Asia/Tokyo."""
    replicas: list[Server]

    def source_at(self, *shards: Server, password: str = PASSWORD) -> Source:
        addresses = tuple(Address(each.address, TCP_PORT) for each in shards or [self.source])
        return Source(addresses=addresses, user=USER, password=password, tls=False)

    def open(
        self,
        scope: Scope,
        source: Source | None = None,
        *,
        before: Hook = ignore,
        after: Hook = ignore,
        batch_bytes: int = BATCH_BYTES,
    ) -> contextlib.AbstractContextManager[Import]:
        """Each connection goes to the first replica that runs."""

        def connect() -> tuple[httpx2.Client, Target]:
            replica = next(r for r in self.replicas if r.running and r.running.poll() is None)
            base = f"http://{replica.address}:{HTTP_PORT}/"
            client = httpx2.Client(transport=WatchedTransport(before, after), trust_env=False)
            return client, Target(base=base, user="default", password=DEFAULT_PASSWORD)

        return open_import(
            connect, source or self.source_at(), scope, [LOOPBACK], batch_bytes=batch_bytes
        )

    def run(
        self, database: str, source: Source | None = None, *, activate: bool = False, **watch: Any
    ) -> Result:
        with self.open(Scope(only=(database,), users=False), source, **watch) as job:
            return job.run(job.plan(), activate=activate)

    def fill(self, database: str, *statements: str, shards: Sequence[Server] = ()) -> None:
        for server in shards or [self.source]:
            server.query(f"CREATE DATABASE IF NOT EXISTS {database}")
            for each in statements:
                server.query(each, database=database)

    def query(self, statement: str, **settings: Any) -> str:
        return self.replicas[0].query(statement, **settings)


@contextlib.contextmanager
def import_site(engine: Engine, network: str, folder: Path) -> Iterator[Site]:
    """The shards use the warehouse's Keeper, for their own replicated tables only."""

    def shard(name: str, number: int, time_zone: str) -> Server:
        keeper = replication(name, name, [f"{network}.160"]).partition("<named_collections>")[0]
        config = (
            keeper
            + users_in_folder(folder / name / "access")
            + cluster
            + f"<timezone>{time_zone}</timezone>"
        )
        file, users = write_server(folder / name, more=config), folder / name / "users.xml"
        every_right = "<show_named_collections_secrets>1</show_named_collections_secrets><access_m"
        users.write_text(users.read_text().replace("<access_m", every_right))
        return Server(
            program=engine.server,
            config_file=file,
            address=f"{network}.{number}",
            env=SECRETS | {"TZ": time_zone},  # the embedded engine ignores the setting
            rid=name,
        )

    hosts = (
        f"<replica><host>{network}.{n}</host><port>{TCP_PORT}</port></replica>" for n in (7, 8)
    )
    shards = "".join(f"<shard>{each}</shard>" for each in hosts)
    cluster = f"<remote_servers><both>{shards}</both></remote_servers>"
    sources = [shard("first", 7, "Zulu"), shard("second", 8, "Asia/Tokyo")]
    with (
        product_warehouse(engine, network, folder, {"a": MAIN, "b": MAIN}) as replicas,
        ended_afterwards(*sources),
    ):
        for each in sources:
            each.start()
            each.query(
                f"CREATE USER {USER} IDENTIFIED BY {literal(PASSWORD)} SETTINGS readonly = 2"
            )
            each.query(f"GRANT SELECT, SHOW, SHOW ACCESS ON *.* TO {USER}")
        yield Site(source=sources[0], second_shard=sources[1], replicas=list(replicas.values()))
