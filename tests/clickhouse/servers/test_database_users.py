"""Each level of access allows what it says, and no more."""

import re
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import httpx2
import pytest

from clickhouse_byoc.contract.credentials import OPERATOR_USER
from clickhouse_byoc.contract.users import UserAccess
from clickhouse_byoc.errors import AlreadyExistsError, InvalidRequestError, OperationError
from clickhouse_byoc.operations.services import users as operations
from clickhouse_byoc.operations.sql.operator import OperatorSession
from clickhouse_byoc.operations.sql.target import Target
from tests.clickhouse.processes import OPERATOR_PASSWORD, QueryError
from tests.clickhouse.product_warehouse import product_warehouse
from tests.warehouses.samples import LAKE, MAIN

USERS_PAGE = Path(__file__).parents[3] / "docs" / "users.md"
WRITES = {
    "insert": "INSERT INTO granted.t (n) VALUES (1)",
    "update": "ALTER TABLE granted.t UPDATE v = toString(now()) WHERE n = 1",
    "delete": "DELETE FROM granted.t WHERE n = 1",
    "partition": "ALTER TABLE granted.t DROP PARTITION tuple()",
    "truncate": "TRUNCATE granted.t",
}
ATTEMPTS = {
    "read": "SELECT count() FROM granted.t",
    **WRITES,
    "create": "CREATE OR REPLACE TABLE granted.made (n UInt8) ORDER BY n",
    "other": "SELECT count() FROM other.t",
    "log": "SELECT count() FROM system.processes",
    "users": "CREATE ROLE OR REPLACE made",
}
ALLOWED = {
    (UserAccess.READ_ONLY, ()): {"read", "other"},
    (UserAccess.READ_ONLY, ("granted",)): {"read"},
    (UserAccess.READ_WRITE, ()): {"read", *WRITES, "other"},
    (UserAccess.READ_WRITE, ("granted",)): {"read", *WRITES},
    (UserAccess.SCHEMA, ()): {"read", *WRITES, "create", "other"},
    (UserAccess.SCHEMA, ("granted",)): {"read", *WRITES, "create"},
    (UserAccess.ADMIN, ("granted",)): {"read", *WRITES, "create"},
    (UserAccess.ADMIN, ()): set(ATTEMPTS),
}


@pytest.fixture(scope="module")
def servers(engine, network, tmp_path_factory):
    """One replica with the product's configuration, and no ingress in front of it."""
    folder, new = tmp_path_factory.mktemp("users"), replace(LAKE, system_tables_granted=True)
    with product_warehouse(engine, network, folder, {"a": MAIN}, warehouse=new) as made:
        yield made


@pytest.fixture
def server(servers):
    made = servers["a"]
    for name in ("granted", "other"):
        made.query(f"CREATE DATABASE IF NOT EXISTS {name} ENGINE = Replicated('/users/{name}')")
        made.query(f"CREATE TABLE IF NOT EXISTS {name}.t (n UInt8, v String) ORDER BY n")
    return made


@pytest.fixture
def users(server, monkeypatch):
    @contextmanager
    def on_server(*_):
        base = f"http://{server.address}:8123/"
        with httpx2.Client(trust_env=False, timeout=60) as client:
            target = Target(base=base, user=OPERATOR_USER, password=OPERATOR_PASSWORD)
            yield OperatorSession(client=client, target=target)

    monkeypatch.setattr(operations, "as_operator", on_server)
    view = SimpleNamespace(ready_replicas=1, warehouse="w", namespace="clickhouse")
    fake_cluster = SimpleNamespace(get=lambda *_: {"metadata": {"name": "w"}, "spec": {}})
    found = operations.Users(cluster=fake_cluster, view=view)
    before = {each.name for each in found.all()}
    yield found
    for name in {each.name for each in found.all()} - before:
        found.drop(name)


def may(server, statement, name, password):
    try:
        server.query(statement, name, password)
    except QueryError as error:
        assert "Code: 497" in str(error) or "Code: 516" in str(error)
        return False
    return True


@pytest.mark.parametrize(("access", "databases"), ALLOWED)
def test_a_user_may_do_what_its_level_says(server, users, access, databases):
    user, password = users.create("app", access, databases)
    assert (user.access, user.databases) == (access, databases)
    allowed = {name for name, text in ATTEMPTS.items() if may(server, text, "app", password)}
    assert allowed == ALLOWED[access, databases]


@pytest.mark.parametrize("access", UserAccess)
@pytest.mark.parametrize("schema", ["information_schema", "INFORMATION_SCHEMA"])
def test_tools_find_only_the_users_own_tables(server, users, access, schema):
    _, password = users.create("app", access, ["granted"])
    for view in ("tables", "columns"):
        found = server.query(f"SELECT DISTINCT table_schema FROM {schema}.{view}", "app", password)
        assert "granted" in found.split() and "other" not in found.split()


DISK = "disk = disk(type = object_storage, object_storage_type = local, path = '{folder}/')"
SUBQUERY = "ALTER TABLE granted.t UPDATE v = (SELECT any(v) FROM other.t) WHERE 1"
LOOKUP = "dictGet('other.d', 'v', toUInt64(n))"
ELSEWHERE = {"mutations_execute_subqueries_on_initiator": 0, "allow_nondeterministic_mutations": 1}
WAYS_OUT = [
    (f"CREATE TABLE granted.own (n UInt8) ORDER BY n SETTINGS {DISK}", {}),
    (f"ALTER TABLE granted.t MODIFY SETTING {DISK}", {}),
    (f"CREATE TEMPORARY TABLE own (n UInt8) ENGINE = MergeTree ORDER BY n SETTINGS {DISK}", {}),
    (
        f"CREATE TEMPORARY TABLE own (n UInt8) ORDER BY n SETTINGS {DISK}",
        {"default_temporary_table_engine": "MergeTree"},
    ),
    (f"ATTACH TABLE granted.own (n UInt8) ENGINE = MergeTree ORDER BY n SETTINGS {DISK}", {}),
    ("CREATE VIEW granted.own DEFINER = default SQL SECURITY DEFINER AS SELECT * FROM other.t", {}),
    ("CREATE DICTIONARY granted.own (n UInt64) PRIMARY KEY n SOURCE(NULL()) LAYOUT(DIRECT())", {}),
    (f"ALTER TABLE granted.t ADD COLUMN own String DEFAULT {LOOKUP}", {}),
    ("ALTER TABLE granted.t ATTACH PARTITION tuple() FROM other.t", {}),
    ("ALTER TABLE granted.t MOVE PARTITION tuple() TO TABLE other.t", {}),
    ("ALTER TABLE granted.t FETCH PARTITION tuple() FROM '/clickhouse/tables/other'", {}),
    ("ALTER TABLE granted.t FREEZE", {}),
    ("SELECT * FROM file('own.csv', CSV, 'n UInt8')", {}),
    ("SELECT * FROM mergeTreeIndex('other', 't')", {}),
    (SUBQUERY, ELSEWHERE | {"validate_mutation_query": 0}),
    (f"ALTER TABLE granted.t UPDATE v = {LOOKUP} WHERE 1", ELSEWHERE),
    (f"DELETE FROM granted.t WHERE {LOOKUP} = '' SETTINGS profile = 'internal'", ELSEWHERE),
]
REFUSED = "ACCESS_DENIED|SETTING_CONSTRAINT_VIOLATION"


@pytest.mark.parametrize("access", [UserAccess.READ_ONLY, UserAccess.READ_WRITE])
def test_a_user_of_one_database_stays_within_it(server, users, access, tmp_path):
    server.query(
        "CREATE DICTIONARY IF NOT EXISTS other.d (n UInt64, v String) PRIMARY KEY n"
        " SOURCE(NULL()) LAYOUT(FLAT()) LIFETIME(0)"
    )
    login = ("app", users.create("app", access, ["granted"])[1])
    server.query("CREATE TEMPORARY TABLE own (n UInt8)", *login)
    for statement, settings in WAYS_OUT:
        with pytest.raises(QueryError, match=REFUSED):
            server.query(statement.format(folder=tmp_path / "outside"), *login, **settings)
    with pytest.raises(QueryError, match=r"ACCESS_DENIED|deterministic"):
        server.query(f"DELETE FROM granted.t WHERE {LOOKUP} = ''", *login)
    assert not (tmp_path / "outside").exists()


@pytest.mark.parametrize("settings", [{}, {"compatibility": "24.1"}])
def test_no_mutation_reads_a_table_that_its_user_may_not(server, users, settings):
    """This also holds for users that were made with SQL, or by an earlier release."""
    login = ("app", users.create("app", UserAccess.SCHEMA, ["granted"])[1])
    with pytest.raises(QueryError, match="ACCESS_DENIED"):
        server.query(SUBQUERY, *login, **ELSEWHERE, **settings)
    with pytest.raises(QueryError, match="SETTING_CONSTRAINT_VIOLATION"):
        server.query(SUBQUERY, *login, **ELSEWHERE, **settings, validate_mutation_query=0)


def test_a_writer_of_an_earlier_release_keeps_its_grants_until_it_is_narrowed(server, users):
    defining = (
        "ALTER TABLE, ALTER VIEW, CREATE DATABASE, CREATE TABLE, CREATE VIEW, CREATE DICTIONARY,"
        " DROP DATABASE, DROP TABLE, DROP VIEW, DROP DICTIONARY"
    )
    server.query("CREATE USER app IDENTIFIED BY 'earlier'")
    server.query(
        f"GRANT SELECT, SHOW, dictGet, INSERT, {defining}, TRUNCATE, OPTIMIZE, SYSTEM VIEWS,"
        " SYSTEM SYNC REPLICA, SYSTEM SYNC DATABASE REPLICA ON granted.* TO app"
    )
    before = server.query("SHOW GRANTS FOR app")
    user, password = users.rotate_password("app")
    assert (user.access, server.query("SHOW GRANTS FOR app")) == (UserAccess.SCHEMA, before)
    [steps] = re.findall(r"```sql\n(REVOKE ALTER.*?)```", USERS_PAGE.read_text(), re.DOTALL)
    for statement in steps.replace("shop", "granted").strip().splitlines():
        server.query(statement.partition(";")[0])
    assert {each.name: each.access for each in users.all()}["app"] == UserAccess.READ_WRITE
    allowed = {name for name, text in ATTEMPTS.items() if may(server, text, "app", password)}
    assert allowed == ALLOWED[UserAccess.READ_WRITE, ("granted",)]


def test_a_password_ends_with_its_rotation_and_is_never_logged(server, users):
    name = "o'hara@acme.example`; DROP USER x"
    first = users.create(name, UserAccess.READ_ONLY)[1]
    second = users.rotate_password(name)[1]
    assert [may(server, "SELECT 1", name, each) for each in (first, second)] == [False, True]
    users.drop(name)
    assert not may(server, "SELECT 1", name, second)
    server.query("SYSTEM FLUSH LOGS")
    logged = server.query("SELECT query FROM system.query_log")
    assert "CREATE USER" in logged
    assert first not in logged
    assert second not in logged


def test_users_made_by_sql_are_listed_and_the_products_own_are_not(server, users):
    server.query("CREATE USER by_sql IDENTIFIED WITH double_sha1_password BY 'old'")
    server.query("GRANT SELECT ON granted.t TO by_sql")
    found = {each.name: each for each in users.all()}
    assert (found["by_sql"].access, found["by_sql"].databases) == ("custom", ("granted",))
    assert OPERATOR_USER not in found
    password = users.rotate_password("by_sql")[1]
    assert may(server, ATTEMPTS["read"], "by_sql", password)
    assert {each.name: each for each in users.all()}["by_sql"].methods == ("double_sha1_password",)


def test_mistakes_change_nothing(users):
    before = users.all()
    with pytest.raises(AlreadyExistsError):
        users.create("default", UserAccess.ADMIN)
    with pytest.raises(InvalidRequestError) as refused:
        users.create("app", UserAccess.ADMIN, ["grantd"])
    assert "Did you mean granted?" in refused.value.remedy
    for name in ("default", OPERATOR_USER):
        with pytest.raises(OperationError):
            users.drop(name)
    assert users.all() == before
