"""A replica gets the clients of a killed one only with their rows, on genuine servers."""

import re
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from clickhouse_byoc.controller.clickhouse.databases.sql_databases import SqlDatabases
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql, SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.keeper_recovery.keeper_client import keeper_session
from clickhouse_byoc.scaling.placement import Takeover
from tests.clickhouse.processes import OPERATOR_PASSWORD
from tests.clickhouse.product_warehouse import product_warehouse
from tests.waiting import wait_for
from tests.warehouses.samples import MAIN

FROM_A = Takeover(sources=("a",), own=("a", "b", "c"))
OVERDUE = replace(FROM_A, overdue=True)
WITH_QUORUM = "INSERT INTO t SETTINGS insert_quorum = 2, async_insert = 0 VALUES"
WITHOUT_QUORUM = "INSERT INTO t SETTINGS insert_quorum = 0, async_insert = 0 VALUES"


@pytest.fixture(scope="module")
def warehouse(engine, network, tmp_path_factory):
    folder = tmp_path_factory.mktemp("takeover")
    with product_warehouse(engine, network, folder, dict.fromkeys("abc", MAIN)) as running:
        yield running["a"], running["b"], running["c"]


@pytest.fixture
def servers(warehouse):
    """The table has the row 0 everywhere."""
    a, *others = warehouse
    a.query("CREATE OR REPLACE TABLE t (id UInt8) ORDER BY id")
    a.query(f"{WITHOUT_QUORUM} (0)")
    for each in others:
        each.query("SYSTEM SYNC DATABASE REPLICA default")
        each.query("SYSTEM SYNC REPLICA t")
    return warehouse


def keeper_of(server) -> str:
    return f"{server.address.rpartition('.')[0]}.160"


def take_over(server, takeover: Takeover = FROM_A) -> list[str] | None:
    """Returns None if the replica must not get the clients yet."""
    login = Login(user="byoc_operator", password=OPERATOR_PASSWORD)
    peer = Peer(rid=server.rid, service="main", address=server.address)
    try:
        return list(SqlDatabases(HttpSql()).take_over(login, peer, takeover, keeper_of(server)))
    except SqlError as error:
        if not re.search("lacks rows|not finished a mutation|is cancelled|readonly", str(error)):
            raise
        return None


def rows_after_takeover(server) -> str:
    wait_for(lambda: take_over(server) == [], within_s=30, what="the replica catches up")
    return str(server.query("SELECT arraySort(groupArray(id)) FROM t")).strip()


@pytest.mark.parametrize(
    ("stopped", "write", "rows"),
    [
        ("FETCHES", f"{WITH_QUORUM} (1)", "[0,1]"),
        ("PULLING REPLICATION LOG", f"{WITH_QUORUM} (1)", "[0,1]"),
        ("REPLICATION QUEUES", "DELETE FROM t WHERE id = 0", "[]"),
        ("REPLICATION QUEUES", "TRUNCATE TABLE t", "[]"),
    ],
)
def test_an_acknowledged_write_is_awaited_however_long(servers, stopped, write, rows) -> None:
    a, b, _ = servers
    b.query(f"SYSTEM STOP {stopped} t")
    a.query(write)
    assert (take_over(b), take_over(b, OVERDUE)) == (None, None)
    b.query(f"SYSTEM START {stopped} t")
    assert rows_after_takeover(b) == rows


def test_a_mutation_is_not_awaited_if_the_old_replica_had_not_finished_it(servers) -> None:
    a, b, _ = servers
    for each in (a, b):
        each.query("SYSTEM STOP MERGES t")
    a.query("ALTER TABLE t DELETE WHERE id = 0")
    wait_for(
        lambda: "mutation" in str(b.query("SELECT 'mutation' FROM system.mutations")),
        within_s=20,
        what="the mutation is known",
    )
    assert take_over(b) == []
    assert take_over(b, replace(FROM_A, sources=("removed",))) is None


def test_a_table_that_is_read_only_here_blocks_the_others_only_for_a_while(servers) -> None:
    a, b, _ = servers
    for name in ("empty", "other", "broken"):
        a.query(f"CREATE TABLE {name} (id UInt8) ORDER BY id")
    assert take_over(b) == []
    path = b.query("SELECT replica_path FROM system.replicas WHERE table = 'broken'")
    with keeper_session(keeper_of(b)) as keeper:
        keeper.delete_tree(path)
    b.query("SYSTEM RESTART REPLICA broken")
    assert (take_over(b), take_over(b, OVERDUE)) == (None, ["default.broken"])
    b.query("SYSTEM RESTORE REPLICA broken")
    a.query("DROP TABLE broken SYNC")


def test_parts_that_only_a_killed_replica_has_do_not_block_for_ever(servers) -> None:
    """It is last, because the replica stays down."""
    a, b, c = servers
    a.query("CREATE TABLE unsafe (id UInt8) ORDER BY id")
    b.query("SYSTEM SYNC DATABASE REPLICA default")
    b.query("SYSTEM STOP FETCHES")
    a.query(f"{WITH_QUORUM} (1)")
    c.query("SYSTEM STOP FETCHES")
    a.query("INSERT INTO unsafe SETTINGS insert_quorum = 0 VALUES (1)")
    with ThreadPoolExecutor() as threads:
        unacknowledged = threads.submit(a.query, f"{WITH_QUORUM} (2)")
        wait_for(lambda: int(a.query("SELECT sum(id) FROM t")) == 3, within_s=20, what="the part")
        a.kill()
        assert unacknowledged.exception()
    c.query("SYSTEM START FETCHES")
    b.query("SYSTEM START FETCHES unsafe")
    assert take_over(c) is None
    wait_for(lambda: take_over(c, OVERDUE), within_s=40, what="Keeper notices the end")
    assert take_over(b, OVERDUE) is None
    b.query("SYSTEM START FETCHES")
    wait_for(lambda: take_over(b, OVERDUE) == ["default.unsafe"], within_s=30, what="a takeover")
    assert int(b.query("SELECT sum(id) FROM t")) == 1
