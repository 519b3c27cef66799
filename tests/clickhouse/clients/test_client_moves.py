"""The statements of a move of clients, on genuine servers."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import clickhouse_driver
import httpx2
import pytest

from clickhouse_byoc.controller.clickhouse.client_moves import (
    cancel_writes,
    catch_up,
    close_all_connections,
    close_connections,
    running_writes,
)
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql, SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from tests.clickhouse.processes import DEFAULT_PASSWORD, OPERATOR_PASSWORD
from tests.clickhouse.product_warehouse import product_warehouse
from tests.waiting import wait_for
from tests.warehouses.samples import MAIN

OPERATOR = (HttpSql(), Login(user="byoc_operator", password=OPERATOR_PASSWORD))


@pytest.fixture(scope="module")
def servers(engine, network, tmp_path_factory):
    folder = tmp_path_factory.mktemp("moves")
    with product_warehouse(engine, network, folder, {"a": MAIN, "b": MAIN}) as running:
        running["a"].query("CREATE TABLE t (id UInt8) ORDER BY id")
        yield running["a"], running["b"]


def peer(server) -> Peer:
    return Peer(rid=server.rid, service="main", address=server.address)


def test_a_connection_is_closed_after_its_write(servers) -> None:
    old, _ = servers
    with (
        clickhouse_driver.Client(old.address, password=DEFAULT_PASSWORD) as client,
        ThreadPoolExecutor() as threads,
    ):
        client.execute("CREATE TEMPORARY TABLE mine (id UInt8)")
        insert = threads.submit(client.execute, "INSERT INTO t SELECT sleep(3)")
        wait_for(lambda: running_writes(*OPERATOR, peer(old)), within_s=10, what="the insert runs")
        close_connections(*OPERATOR, peer(old))
        insert.result()
        assert client.execute("EXISTS TEMPORARY TABLE mine") == [(0,)]


def test_an_open_http_connection_runs_no_query_after_its_present_one(servers) -> None:
    old, _ = servers
    url, login = f"http://{old.address}:8123", ("default", DEFAULT_PASSWORD)
    with (
        httpx2.Client(base_url=url, auth=login, trust_env=False, timeout=30) as idle,
        httpx2.Client(base_url=url, auth=login, trust_env=False, timeout=30) as busy,
        ThreadPoolExecutor() as threads,
    ):
        assert idle.post("/", content="SELECT 1").is_success
        insert = threads.submit(busy.post, "/", content="INSERT INTO t SELECT 5 + sleep(2)")
        wait_for(lambda: running_writes(*OPERATOR, peer(old)), within_s=10, what="the insert runs")
        close_all_connections(*OPERATOR, peer(old))
        with pytest.raises(httpx2.HTTPError):
            idle.post("/", content="INSERT INTO t VALUES (6)").raise_for_status()
        assert insert.result().is_success
        assert idle.post("/", content="SELECT id FROM t WHERE id IN (5, 6)").text == "5\n"


def test_only_old_writes_are_cancelled(servers) -> None:
    old, _ = servers
    endless = "SELECT sleepEachRow(0.1) FROM numbers(600) SETTINGS max_block_size = 1"
    with ThreadPoolExecutor() as threads:
        insert = threads.submit(old.query, f"INSERT INTO t {endless}")
        read = threads.submit(old.query, "SELECT sleep(3)")
        wait_for(lambda: running_writes(*OPERATOR, peer(old)), within_s=10, what="the insert runs")
        cancel_writes(*OPERATOR, peer(old), timedelta(minutes=1))
        assert running_writes(*OPERATOR, peer(old))
        cancel_writes(*OPERATOR, peer(old), timedelta(0))
        assert "QUERY_WAS_CANCELLED" in str(insert.exception())
        assert read.exception() is None


@pytest.mark.parametrize(
    ("stopped", "write"),
    [
        ("FETCHES", "INSERT INTO t VALUES (1)"),
        ("PULLING REPLICATION LOG", "INSERT INTO t VALUES (2)"),
        ("REPLICATION QUEUES", "DELETE FROM t WHERE id = 9"),
    ],
)
def test_a_replica_has_not_caught_up_while_it_lacks_a_write(servers, stopped, write) -> None:
    old, new = servers
    old.query("INSERT INTO t VALUES (9)")
    new.query("SYSTEM SYNC REPLICA t")
    new.query(f"SYSTEM STOP {stopped} t")
    old.query(write)
    with pytest.raises(SqlError):
        catch_up(*OPERATOR, peer(new), [peer(old)])
    new.query(f"SYSTEM START {stopped} t")

    def has_caught_up() -> bool:
        try:
            catch_up(*OPERATOR, peer(new), [peer(old)])
        except SqlError:
            return False
        return True

    wait_for(has_caught_up, within_s=60, what="the replica catches up")
    assert new.query("SELECT sum(id) FROM t") == old.query("SELECT sum(id) FROM t")
