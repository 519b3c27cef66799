import pytest

from clickhouse_byoc.controller.clickhouse.databases.sql_databases import SqlDatabases
from clickhouse_byoc.controller.clickhouse.sql_client import SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.warehouses.server import inventory_statements
from clickhouse_byoc.warehouses.server.inventory import Check
from clickhouse_byoc.warehouses.server.statements import database_uuid
from tests.controller.memory_sql import MemoryReplica, MemorySql
from tests.warehouses.samples import LAKE

NO_ROWS = inventory_statements.UNSENT
LOGIN = Login(user="byoc_operator", password="secret")
A, B, C = (Peer(rid=rid, service="main", address=f"10.0.0.{rid}") for rid in "abc")


@pytest.fixture
def sql() -> MemorySql:
    return MemorySql({peer.address: MemoryReplica(peer.rid) for peer in (A, B, C)})


@pytest.fixture
def databases(sql: MemorySql) -> SqlDatabases:
    made = SqlDatabases(sql)
    made.join(LOGIN, LAKE, A, [])
    made.join(LOGIN, LAKE, B, [A])
    sql.said.clear()
    return made


def test_joining_makes_the_warehouses_default_database(
    sql: MemorySql, databases: SqlDatabases
) -> None:
    databases.join(LOGIN, LAKE, C, [A, B])
    one = sql.replicas[C.address]
    assert one.engines["default"].startswith("Replicated('/clickhouse/databases/default'")
    assert one.uuids["default"] == database_uuid(LAKE, "default")
    assert [statement.split()[0] for _, statement in sql.said] == ["DROP", "CREATE", "SYSTEM"]


def test_joining_twice_drops_nothing(sql: MemorySql, databases: SqlDatabases) -> None:
    databases.join(LOGIN, LAKE, B, [A])
    assert not any(statement.startswith("DROP") for _, statement in sql.said)


def test_joining_brings_the_databases_of_every_other_replica(
    sql: MemorySql, databases: SqlDatabases
) -> None:
    sql.replicas[A.address].engines["sales"] = "Replicated('/db/sales', '{shard}', '{replica}')"
    sql.replicas[A.address].uuids["sales"] = "u-sales"
    sql.replicas[A.address].engines["scratch"] = "Atomic"
    databases.join(LOGIN, LAKE, C, [B, A])
    one = sql.replicas[C.address]
    assert (one.engines["sales"], one.uuids["sales"]) == (
        "Replicated('/db/sales', '{shard}', '{replica}')",
        "u-sales",
    )
    assert "scratch" not in one.engines


def test_tables_in_an_ordinary_default_database_are_not_dropped(
    sql: MemorySql, databases: SqlDatabases
) -> None:
    sql.replicas[C.address].default_tables = 2
    with pytest.raises(SqlError, match="replica c has tables in a database `default`"):
        databases.join(LOGIN, LAKE, C, [A])
    assert sql.said == []


def test_leaving_gives_up_every_copy_and_the_default_database_last(
    sql: MemorySql, databases: SqlDatabases
) -> None:
    sql.replicas[B.address].engines["sales"] = "Replicated('/db/sales', '{shard}', '{replica}')"
    databases.leave(LOGIN, B, [], None)
    assert [statement for _, statement in sql.said] == [
        "DROP DATABASE IF EXISTS `sales` SYNC",
        "DROP DATABASE IF EXISTS `default` SYNC",
    ]


def test_evicting_asks_the_next_replica_when_one_is_silent(
    sql: MemorySql, databases: SqlDatabases
) -> None:
    sql.replicas[A.address].answers = False
    sql.registered.add(("default", "c"))
    databases.evict(LOGIN, "c", [A, B])
    assert ("default", "c") not in sql.registered
    assert {rid for rid, _ in sql.said} == {"b"}


def test_evicting_what_is_not_registered_drops_no_database_replica(
    sql: MemorySql, databases: SqlDatabases
) -> None:
    databases.evict(LOGIN, "zz", [A])
    assert sql.said == [("a", "SYSTEM DROP REPLICA 'zz'")]


def test_evicting_without_survivors_is_an_error(databases: SqlDatabases) -> None:
    with pytest.raises(SqlError, match="no other replica is running"):
        databases.evict(LOGIN, "c", [])


def test_proof_needs_one_survivor_with_every_part(sql: MemorySql, databases: SqlDatabases) -> None:
    databases.join(LOGIN, LAKE, C, [A])
    sql.replicas[B.address].parts = {"t": ["all_1_1_0", "all_2_2_0"]}
    sql.replicas[A.address].parts = {"t": ["all_1_1_0"]}
    found = databases.describe_data_at_risk(LOGIN, B, [A], Check.EVERYTHING)
    assert found.startswith("only it has parts of default.t: all_2_2_0 (replica a has not fetched")
    sql.replicas[C.address].parts = {"t": ["all_0_5_1"]}
    assert databases.describe_data_at_risk(LOGIN, B, [A, C], Check.EVERYTHING) == ""


def test_there_is_no_proof_for_what_cannot_be_asked(
    sql: MemorySql, databases: SqlDatabases
) -> None:
    assert "no other replica is serving" in databases.describe_data_at_risk(
        LOGIN, B, [], Check.EVERYTHING
    )
    sql.replicas[A.address].answers = False
    assert "does not respond" in databases.describe_data_at_risk(LOGIN, B, [A], Check.EVERYTHING)
    assert "cannot be checked" in databases.describe_data_at_risk(LOGIN, A, [B], Check.EVERYTHING)


def test_what_is_not_recognized_keeps_the_replica(sql: MemorySql, databases: SqlDatabases) -> None:
    sql.replicas[B.address].tables = {"notes": "EngineOfNextYear"}
    sql.replicas[B.address].engines["mirror"] = "MaterializedPostgreSQL"
    with pytest.raises(SqlError, match=r"default\.notes with engine EngineOf.*database mirror"):
        databases.leave(LOGIN, B, [A], Check.EVERYTHING)
    assert not any(statement.startswith("DROP") for _, statement in sql.said)


def test_a_database_that_no_other_replica_has_keeps_it(
    sql: MemorySql, databases: SqlDatabases
) -> None:
    for peer in (A, B):
        sql.replicas[peer.address].engines["sales"] = "Replicated('/db/sales')"
        sql.replicas[peer.address].uuids["sales"] = f"sales-of-{peer.rid}"
    assert "only it has database sales" in databases.describe_data_at_risk(
        LOGIN, B, [A], Check.EVERYTHING
    )


@pytest.mark.parametrize("check", [Check.AWAITED, Check.OWN_WRITES])
def test_parts_are_not_taken_for_fetched_while_no_other_replica_answers(
    sql: MemorySql, databases: SqlDatabases, check: Check, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(inventory_statements, "tables_awaiting_parts", lambda _: NO_ROWS)
    sql.replicas[B.address].answers = False
    assert databases.describe_data_at_risk(LOGIN, A, [B, C], check) == ""
    sql.replicas[C.address].answers = False
    assert "no other replica answers" in databases.describe_data_at_risk(LOGIN, A, [B, C], check)


def test_leaving_asks_as_often_for_ten_times_the_databases(
    sql: MemorySql, databases: SqlDatabases, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked, rows, counts = [], sql.rows, []
    monkeypatch.setattr(sql, "rows", lambda *question: asked.append(1) or rows(*question))
    for count in (3, 30):
        for name in (f"tenant{number}" for number in range(count)):
            engine = f"Replicated('/db/{name}', '{{shard}}', '{{replica}}')"
            sql.replicas[A.address].engines[name] = engine
            sql.replicas[A.address].uuids[name] = f"u-{name}"
        databases.join(LOGIN, LAKE, B, [A])
        asked.clear()
        databases.leave(LOGIN, B, [A], Check.EVERYTHING)
        assert not sql.replicas[B.address].engines
        counts.append(len(asked))
    assert counts[0] == counts[1]
