"""A restored copy shows nobody more than its original does, on genuine servers."""

from contextlib import suppress

import pytest

from clickhouse_byoc.contract.table_restore import Step
from clickhouse_byoc.operations.backups.table_restores import Selection
from tests.clickhouse.processes import QueryError
from tests.clickhouse.restores.pairs import pair, run, warehouses
from tests.clickhouse.restores.table_requests import KEY, ask, controller, restore, state_of, tables
from tests.clickhouse.two_warehouses import TwoWarehouses, operator
from tests.waiting import wait_for

__all__ = ["pair", "warehouses"]
USERS = ("tenant", "clerk", "stranger")
DENIED = "denied"


class Crash(BaseException):
    pass


@pytest.fixture
def shop(pair: TwoWarehouses):
    """The tenant sees one row, the clerk no amounts, and the stranger only other databases."""
    server = pair.source[0]
    run(
        server,
        "CREATE TABLE orders (tenant String, amount UInt32) ORDER BY tenant",
        "CREATE MATERIALIZED VIEW kept ENGINE = ReplicatedMergeTree ORDER BY tenant"
        " AS SELECT * FROM orders",
        "INSERT INTO orders VALUES ('a', 1), ('b', 2), ('c', 3)",
        *(f"CREATE USER {name} IDENTIFIED BY 'password'" for name in USERS),
        "CREATE ROLE `all clerks`",
        "GRANT `all clerks` TO clerk",
        "GRANT SELECT ON *.* TO tenant, `all clerks`",
        "REVOKE SELECT(amount) ON default.orders FROM `all clerks`",
        "GRANT SELECT, INSERT ON cop*.* TO stranger WITH GRANT OPTION",
        "CREATE ROW POLICY own ON orders USING tenant = 'a' TO tenant",
        "CREATE ROW POLICY open ON default.* USING tenant != 'c' AS RESTRICTIVE"
        " TO ALL EXCEPT default, byoc_operator",
    )
    assert pair.back_up("base")["phase"] == "Done"
    yield pair
    for name in operator(server, "SHOW ROW POLICIES FORMAT TSVRaw").splitlines():
        operator(server, f"DROP ROW POLICY {name}")
    run(server, f"DROP USER IF EXISTS {', '.join(USERS)}", "DROP ROLE `all clerks`")
    left = "SELECT count() FROM system.users WHERE name = 'tenant'"
    wait_for(lambda: pair.source[1].query(left) == "0", within_s=30, what="the other replica")


def seen(shop: TwoWarehouses, user: str, table: str, column: str = "tenant") -> set[str]:
    """Returns the answers of the replicas that have the table."""
    answers = set()
    for server in shop.source:
        try:
            text = server.query(f"SELECT {column} FROM {table} ORDER BY ALL", user, "password")
            answers.add("".join(text.split()))
        except QueryError as error:
            if "ACCESS_DENIED" in str(error):
                answers.add(DENIED)
            else:
                assert "UNKNOWN_TABLE" in str(error) or "UNKNOWN_DATABASE" in str(error)
    return answers


def test_a_table_beside_itself_has_the_policies_and_no_wider_grants(shop):
    state = restore(shop, table="orders", new_name="before")
    assert state.step is Step.DONE, state
    assert seen(shop, "tenant", "before") == {"a"}
    assert seen(shop, "clerk", "before") == {"ab"}
    assert seen(shop, "clerk", "before", "amount") == {DENIED}
    assert shop.source[0].query("SELECT count() FROM before") == "3"
    policies, grants = state.warnings
    assert ("default.before" in policies, "all clerks" in grants) == (True, True)


def test_a_copy_of_a_database_is_never_readable_without_them_whenever_the_controller_crashes(shop):
    class CrashingOnce:
        def __init__(self):
            self.rows, self.seen = shop.sql.rows, set()

        def run(self, login, address, statement, settings=None):
            shop.sql.run(login, address, statement, settings)
            if statement not in self.seen:
                self.seen.add(statement)
                raise Crash

    def step() -> bool:
        with suppress(Crash):
            controller(shop, sql).take_step(KEY)
        assert seen(shop, "tenant", "copy.orders") <= {"a"}
        assert seen(shop, "tenant", "copy.kept") <= {"", "ab"}
        assert seen(shop, "stranger", "copy.orders") <= {DENIED}
        return state_of(shop).ended

    sql = CrashingOnce()
    ask(shop, Selection(database="default", new_name="copy").request("base").as_text())
    wait_for(step, within_s=120, what="the restore")
    assert state_of(shop).step is Step.DONE, state_of(shop)
    assert seen(shop, "tenant", "copy.orders") == {"a"}
    assert seen(shop, "clerk", "copy.orders", "amount") == {DENIED}
    inner = shop.source[0].query("SHOW TABLES FROM copy LIKE '.inner%'")
    shop.source[1].query(f"SYSTEM SYNC REPLICA copy.`{inner}`")
    for name in ("copy.kept", f"copy.`{inner}`"):
        assert (seen(shop, "tenant", name), seen(shop, "stranger", name)) == ({"ab"}, {DENIED})
    with pytest.raises(QueryError, match="ACCESS_DENIED"):
        shop.source[0].query("INSERT INTO copy.orders VALUES ('d', 4)", "stranger", "password")


@pytest.mark.parametrize("name", ["orders", "before"])
def test_policies_that_were_dropped_with_their_table_come_from_the_backup(shop, name):
    run(
        shop.source[0],
        "DROP TABLE kept SYNC",
        "DROP TABLE orders SYNC",
        "DROP ROW POLICY own ON orders",
        "DROP ROW POLICY open ON default.*",
    )
    assert restore(shop, table="orders", new_name=name).step is Step.DONE
    assert (seen(shop, "tenant", name), seen(shop, "clerk", name)) == ({"a"}, {"ab"})


def test_a_later_copy_follows_the_present_policies_and_not_those_of_an_earlier_copy(shop):
    assert restore(shop, table="orders", new_name="before").step is Step.DONE
    run(
        shop.source[0],
        "DROP TABLE before SYNC",
        "DROP ROW POLICY own ON orders",
        "CREATE ROW POLICY moved ON orders USING tenant = 'b' TO tenant",
    )
    assert restore(shop, table="orders", new_name="before").step is Step.DONE
    assert seen(shop, "tenant", "before") == {"b"}


def test_a_name_whose_own_policy_would_show_more_is_refused(shop):
    shop.source[0].query("CREATE ROW POLICY wide ON before USING 1 TO tenant")
    state = restore(shop, table="orders", new_name="before")
    assert (state.step, "`wide`" in state.message) == (Step.FAILED, True), state
    assert tables(shop) == {"orders", "kept"}
