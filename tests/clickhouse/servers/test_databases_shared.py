"""A database that was created on one replica, or on each, becomes one of the warehouse."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import timedelta

import pytest

from clickhouse_byoc.controller.clickhouse.databases.sql_databases import SqlDatabases
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql, Sql
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.scaling.database_catalog import Catalog
from clickhouse_byoc.warehouses.server import statements
from tests.clickhouse.altered_view import check_altered_view, create_altered_view, fill_altered_view
from tests.clickhouse.processes import OPERATOR_PASSWORD, Server
from tests.clickhouse.product_warehouse import product_warehouse
from tests.waiting import wait_for
from tests.warehouses.samples import LAKE, MAIN, READER

LOGIN = Login(user="byoc_operator", password=OPERATOR_PASSWORD)
SHOP = (
    "CREATE DATABASE shop",
    "CREATE TABLE shop.sales (day Date, n UInt64) ENGINE = MergeTree"
    " PARTITION BY toYYYYMM(day) ORDER BY n",
    "CREATE MATERIALIZED VIEW shop.by_day (day Date, total UInt64) ENGINE = SummingMergeTree"
    " ORDER BY day AS SELECT day, n AS total FROM shop.sales",
    "CREATE VIEW shop.large AS SELECT * FROM shop.sales WHERE n > 900",
    "CREATE TABLE shop.words (n UInt64, word String, needs_setting LowCardinality(UInt8))"
    " ENGINE = MergeTree ORDER BY n",
    "CREATE DICTIONARY shop.dictionary (n UInt64, word String) PRIMARY KEY n"
    " SOURCE(CLICKHOUSE(TABLE 'words' DB 'shop')) LAYOUT(FLAT()) LIFETIME(0)",
    "INSERT INTO shop.sales SELECT toDate('2026-01-01') + number % 90, number FROM numbers(1000)",
)
COUNTS = "SELECT count(), sum(n) FROM shop.sales"
TOTALS = (
    "SELECT count(), sum(total) FROM"
    " (SELECT day, sum(total) AS total FROM shop.by_day GROUP BY day)"
)


@pytest.fixture(scope="module")
def running(
    engine: Engine, network: str, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Mapping[str, Server]]:
    services = {"a": MAIN, "b": MAIN, "c": READER}
    with product_warehouse(engine, network, tmp_path_factory.mktemp("shared"), services) as made:
        yield made


@pytest.fixture
def servers(running: Mapping[str, Server]) -> Iterator[Mapping[str, Server]]:
    yield running
    for server in running.values():
        for name in shops(server):
            statement = statements.drop_database(name)
            HttpSql().run(LOGIN, server.address, statement, statements.UNCHECKED_DROP)


def shops(server: Server) -> dict[str, str]:
    """Engines by name."""
    rows = HttpSql().rows(LOGIN, server.address, statements.DATABASE_ENGINES)
    return {row["name"]: row["engine"] for row in rows if re.search("^shop|[(]", row["name"])}


def share(
    servers: Mapping[str, Server], rids: str = "abc", sql: Sql | None = None, calm_s: int = 0
) -> str:
    """Shares what the first replica has. Returns why that was refused."""
    first, *others = (
        Peer(rid=rid, service="main", address=servers[rid].address, read_only=rid == "c")
        for rid in rids
    )
    names = [name for name, engine in shops(servers[first.rid]).items() if engine == "Atomic"]
    databases = SqlDatabases(sql or HttpSql(), calm=timedelta(seconds=calm_s))
    refused = databases.share(LOGIN, first, others, names, Catalog())
    return "; ".join(refusal.why for refusal in refused.values())


def run(server: Server, *queries: str) -> None:
    for query in queries:
        server.query(query, allow_suspicious_low_cardinality_types=1)


def test_a_shared_database_has_all_rows_on_every_replica(servers: Mapping[str, Server]) -> None:
    a, b, c = (servers[rid] for rid in "abc")
    run(
        a, *SHOP, "CREATE TABLE shop.front AS shop.sales ENGINE = Distributed(default, shop, sales)"
    )
    before, totals = a.query(COUNTS), a.query(TOTALS)
    assert share(servers, "ab") == ""
    joining, source = (Peer(rid=s.rid, service="main", address=s.address) for s in (c, a))
    SqlDatabases(HttpSql()).join(LOGIN, LAKE, joining, [source])
    for server in (a, b, c):
        assert shops(server) == {"shop": "Replicated"}
        HttpSql().run(LOGIN, server.address, statements.sync_database("shop"))
        wait_for(lambda s=server: s.query(COUNTS) == before, within_s=20, what="all rows")
        wait_for(lambda s=server: s.query(TOTALS) == totals, within_s=20, what="all totals")
    assert b.query("SELECT count() FROM shop.front") == "1000"
    b.query("INSERT INTO shop.sales VALUES ('2026-05-01', 1001)")
    wait_for(lambda: a.query("SELECT count() FROM shop.large") == "100", within_s=20, what="row")
    wait_for(lambda: a.query(TOTALS) != totals, within_s=20, what="its total")


def test_equal_parts_are_all_shared(servers: Mapping[str, Server]) -> None:
    unmerged = "ENGINE = MergeTree ORDER BY n SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0"
    run(servers["a"], "CREATE DATABASE shop", f"CREATE TABLE shop.twins (n UInt8) {unmerged}")
    run(servers["a"], *["INSERT INTO shop.twins VALUES (1)"] * 3)
    assert share(servers, "ab") == ""
    assert shops(servers["a"]) == {"shop": "Replicated"}
    assert servers["a"].query("SELECT count() FROM shop.twins") == "3"


def test_a_shared_view_keeps_the_changes_of_its_inner_table(servers: Mapping[str, Server]) -> None:
    ask = servers["a"].query
    ask("CREATE DATABASE shop")
    create_altered_view(ask, "shop", "ENGINE = MergeTree ORDER BY n")
    fill_altered_view(ask, "shop")
    assert share(servers, "ab") == ""
    check_altered_view(ask, "shop")


REFUSED = {
    "rows that no replica fetches": (
        (
            "CREATE TABLE shop.notes (n UInt64) ENGINE = TinyLog",
            "INSERT INTO shop.notes VALUES (1)",
        ),
        "rows of table shop.notes, whose engine TinyLog does not replicate them",
    ),
    "a secret": (
        (
            "CREATE DICTIONARY shop.remote (n UInt64, word String) PRIMARY KEY n"
            " SOURCE(CLICKHOUSE(HOST 'db.example.com' USER 'x' PASSWORD 'y' TABLE 'words'))"
            " LAYOUT(FLAT()) LIFETIME(0)",
        ),
        "does not reveal the secret in table remote",
    ),
    "a detached partition": (
        ("ALTER TABLE shop.sales DETACH PARTITION 202601",),
        "detached data of shop.sales",
    ),
    "a detached table": (("DETACH VIEW shop.large PERMANENTLY",), "detached table shop.large"),
    "a definition that the server refuses": (
        (
            "CREATE TABLE shop.out (n UInt64, other UInt8) ENGINE = MergeTree ORDER BY other",
            "CREATE MATERIALIZED VIEW shop.odd TO shop.out AS SELECT n FROM shop.sales",
            "ALTER TABLE shop.out DROP COLUMN n",
        ),
        "table odd is refused: ",
    ),
}


@pytest.mark.parametrize(("more", "why"), REFUSED.values(), ids=REFUSED.keys())
def test_what_cannot_be_shared_whole_stays_as_it_is(
    servers: Mapping[str, Server], more: tuple[str, ...], why: str
) -> None:
    a, b = servers["a"], servers["b"]
    run(a, *SHOP, *more)
    before = a.query(COUNTS)
    assert why in share(servers)
    assert (a.query(COUNTS), shops(a), shops(b)) == (before, {"shop": "Atomic"}, {})


def test_a_table_of_the_same_name_elsewhere_is_not_mixed_in(servers: Mapping[str, Server]) -> None:
    run(servers["a"], *SHOP)
    run(servers["b"], *SHOP)
    assert "replica b has its own table" in share(servers)


def on_cluster(servers: Mapping[str, Server]) -> None:
    run(
        servers["a"],
        "CREATE DATABASE shop ON CLUSTER default",
        "CREATE TABLE shop.sales ON CLUSTER default (n UInt64) ENGINE = ReplicatedMergeTree"
        " PARTITION BY n % 2 ORDER BY n",
    )
    for first, rid in ((0, "a"), (50, "b")):
        run(servers[rid], f"INSERT INTO shop.sales SELECT number FROM numbers({first}, 50)")


def test_a_table_is_not_moved_without_all_of_its_replicas(servers: Mapping[str, Server]) -> None:
    on_cluster(servers)
    assert share(servers, "ac") == "table sales has 2 replicas, of which 1 respond"


def test_a_running_migration_is_not_interrupted(servers: Mapping[str, Server]) -> None:
    run(servers["a"], *SHOP[:2])
    assert share(servers, calm_s=3600) == "its tables are still being created or changed"


class KilledError(Exception):
    """The controller's process ends."""


@dataclass(frozen=True, kw_only=True)
class Mortal(HttpSql):
    last: str

    def run(self, login, address, statement, settings=None):
        super().run(login, address, statement, settings)
        if re.match(self.last, statement):
            raise KilledError


@pytest.mark.parametrize(
    "last", ["RENAME DATABASE", "CREATE TABLE", "RENAME TABLE", "ALTER .* ATTACH", "DROP TABLE"]
)
def test_interrupted_sharing_continues_with_each_row_once(
    servers: Mapping[str, Server], last: str
) -> None:
    on_cluster(servers)
    with pytest.raises(KilledError):
        share(servers, sql=Mortal(last=last))
    wait_for(lambda: not share(servers, "bac"), within_s=20, what="it is shared")
    for server in servers.values():
        assert shops(server) == {"shop": "Replicated"}
        wait_for(lambda s=server: s.query(COUNTS) == "100\t4950", within_s=20, what="all rows")
