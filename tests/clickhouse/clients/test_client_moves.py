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


def await_catching_up(old, new) -> None:
    def has_caught_up() -> bool:
        try:
            catch_up(*OPERATOR, peer(new), [peer(old)])
        except SqlError:
            return False
        return True

    wait_for(has_caught_up, within_s=60, what="the replica catches up")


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
    await_catching_up(old, new)
    assert new.query("SELECT sum(id) FROM t") == old.query("SELECT sum(id) FROM t")


def test_the_first_insert_into_a_table_is_not_taken_for_an_empty_log(servers) -> None:
    old, new = servers
    old.query("CREATE TABLE first (id UInt8) ORDER BY id")
    await_catching_up(old, new)
    new.query("SYSTEM STOP PULLING REPLICATION LOG first")
    old.query("INSERT INTO first SETTINGS insert_quorum = 0 VALUES (1)")
    with pytest.raises(SqlError):
        catch_up(*OPERATOR, peer(new), [peer(old)])
    new.query("SYSTEM START PULLING REPLICATION LOG first")
    await_catching_up(old, new)
    assert new.query("SELECT count() FROM first") == "1"


class CountingSql(HttpSql):
    count = 0

    def run(self, *arguments):
        self.count += 1
        return super().run(*arguments)


def add_tenants(servers, numbers) -> None:
    for number in numbers:
        name = f"tenant{number}"
        for server in servers:
            path = f"'/tenants/{name}', 'one', '{server.rid}'"
            OPERATOR[0].run(
                OPERATOR[1], server.address, f"CREATE DATABASE {name} ENGINE = Replicated({path})"
            )
        servers[0].query(f"CREATE TABLE {name}.t (id UInt8) ORDER BY id")


def test_ten_times_the_databases_need_no_more_statements(servers) -> None:
    old, new = servers
    counts = []
    for numbers in (range(2), range(2, 20)):
        add_tenants(servers, numbers)
        await_catching_up(old, new)
        catch_up(sql := CountingSql(), OPERATOR[1], peer(new), [peer(old)])
        counts.append(sql.count)
    assert counts == [1, 1]


def test_a_replica_has_not_caught_up_while_it_lacks_a_table(servers) -> None:
    old, new = servers
    add_tenants(servers, ["_late"])
    old.query("CREATE TABLE tenant_late.held (id UInt8) ENGINE = Memory")
    await_catching_up(old, new)
    small = "max_block_size = 1, min_insert_block_size_rows = 1, min_insert_block_size_bytes = 1"
    new.query(f"INSERT INTO tenant_late.held SELECT 1 FROM numbers(2000) SETTINGS {small}")
    slow = "SELECT sum(sleepEachRow(0.1)) FROM tenant_late.held SETTINGS max_block_size = 1"
    reading = "SELECT count() FROM system.processes WHERE query LIKE 'SELECT sum(sleep%'"
    at_once = "SETTINGS distributed_ddl_task_timeout = 0"
    with ThreadPoolExecutor() as threads:
        threads.submit(new.query, slow)
        try:
            wait_for(lambda: new.query(reading) == "1", within_s=30, what="the read holds a lock")
            old.query(f"TRUNCATE TABLE tenant_late.held {at_once}")
            old.query(f"CREATE TABLE tenant_late.more (id UInt8) ORDER BY id {at_once}")
            with pytest.raises(SqlError):
                catch_up(*OPERATOR, peer(new), [peer(old)])
        finally:
            new.query("KILL QUERY WHERE query LIKE 'SELECT sum(sleep%'")
    await_catching_up(old, new)
    assert new.query("EXISTS tenant_late.more") == "1"
