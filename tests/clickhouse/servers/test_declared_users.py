"""The controller applies declared users to a genuine server. Kubernetes is in memory."""

import base64
from copy import deepcopy
from dataclasses import dataclass, field, replace
from itertools import combinations, count

import pytest

from clickhouse_byoc.contract.declared.record import (
    describe_unapplied,
    find_drift,
    follow_code,
    reapply,
)
from clickhouse_byoc.contract.names import WAKE
from clickhouse_byoc.contract.users import UserAccess, generated_secret
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql, SqlError
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.declared_users import DeclaredUsers
from clickhouse_byoc.controller.kubernetes.client import SERVICE, WAREHOUSE
from clickhouse_byoc.warehouses.server.user_statements import create_user, drop_user, grant_access
from tests.clickhouse.controlled_warehouse import OPERATOR
from tests.clickhouse.processes import QueryError, Server
from tests.clickhouse.product_warehouse import product_warehouse
from tests.controller.stage import PRIMARY, Stage
from tests.warehouses.samples import LAKE, MAIN

SPACE = "clickhouse"
BUILT_IN = ("default", "_engine", OPERATOR.user)
READER = {"access": "read-only", "databases": ["shop"]}


@dataclass
class Lab:
    server: Server
    stage: Stage
    statements: list[str] = field(default_factory=list)
    fails_at: int = -1
    """The answer to the statement with this number is lost."""

    def rows(self, login, _, statement):
        return HttpSql().rows(OPERATOR, self.server.address, statement)

    def run(self, login, _, statement):
        HttpSql().run(
            OPERATOR if login.user == OPERATOR.user else login, self.server.address, statement
        )
        self.statements.append(statement)
        if len(self.statements) == self.fails_at:
            raise SqlError("the connection was lost")

    @property
    def warehouse(self):
        return deepcopy(self.stage.kube.present(WAREHOUSE, SPACE, "lake"))

    def check(self):
        cluster = self.stage.world.cluster
        users = DeclaredUsers(kube=self.stage.kube, cluster=cluster, sql=self, namespace=SPACE)
        users.check(Key(SPACE, "lake"))

    def store(self, document):
        gone = dict.fromkeys(self.warehouse["spec"].get("users", ()))
        notes = {"annotations": document["metadata"]["annotations"]}
        self.stage.kube.patch(WAREHOUSE, SPACE, "lake", {"metadata": notes})
        self.stage.kube.person_edits("Warehouse", "lake", {"users": gone})
        self.stage.kube.person_edits("Warehouse", "lake", document["spec"])
        self.check()

    def declare(self, users):
        self.store(follow_code(self.warehouse, {f"users.{k}": v for k, v in users.items()}))

    def drift(self):
        self.check()
        keys = [each.as_drift() for each in find_drift(self.warehouse)]
        return keys + describe_unapplied(self.warehouse)

    def password(self, name):
        found = self.stage.kube.find("Secret", SPACE, generated_secret("lake", name))
        return found and base64.b64decode(found["data"]["password"]).decode()

    def put_secret(self, name, password):
        data = {"password": base64.b64encode(password.encode()).decode()}
        meta = {"name": name, "namespace": SPACE}
        self.stage.kube.delete("Secret", SPACE, name)
        self.stage.kube.create(
            {"apiVersion": "v1", "kind": "Secret", "metadata": meta, "data": data}
        )

    def logs_in(self, name, password):
        try:
            return self.server.query("SELECT 1", name, password) == "1"
        except QueryError as error:
            assert "Code: 516" in str(error)
            return False

    def names(self):
        rows = self.rows(OPERATOR, "", "SELECT name FROM system.users ORDER BY name")
        return [row["name"] for row in rows if row["name"] not in BUILT_IN]

    def condition(self):
        self.stage.one_round()
        found = self.stage.status("lake", "Warehouse")["conditions"]
        return next((each["reason"] for each in found if each["type"] == "UsersApplied"), None)


@pytest.fixture(scope="module")
def server(engine, network, tmp_path_factory):
    folder, new = tmp_path_factory.mktemp("declared"), replace(LAKE, system_tables_granted=True)
    with product_warehouse(engine, network, folder, {"a": MAIN}, warehouse=new) as made:
        yield made["a"]


@pytest.fixture
def lab(server):
    made = Lab(server, Stage().warehouse_with(main=PRIMARY).run_until_running("main"))
    yield made
    server.query("DROP ROLE IF EXISTS extra")
    for name in made.names():
        server.query(drop_user(name))


@pytest.mark.parametrize("name", ["app", "o'hara@acme.example`; DROP USER x"])
def test_a_user_is_created_with_a_secret_and_dropped_with_it(lab, name):
    assert lab.condition() is None
    lab.declare({name: READER})
    password = lab.password(name)
    assert lab.logs_in(name, password)
    assert (lab.drift(), lab.condition()) == ([], "Applied")
    assert password not in str([lab.statements, lab.warehouse, lab.stage.kube.events])
    done = len(lab.statements)
    lab.check()
    assert len(lab.statements) == done
    lab.declare({})
    assert (lab.names(), lab.password(name), lab.condition()) == ([], None, None)


LEVELS = [(access, names) for access in UserAccess for names in ([], ["shop", "other"])]


def test_each_change_of_access_gives_the_grants_of_a_new_user_and_keeps_the_user(lab):
    def shown(name):
        """A changed admin may also pass on the rights that every user gets."""
        option = "grant_option AND isNull(table) AND access_type != 'CREATE TEMPORARY TABLE'"
        option += " AND lower(ifNull(database, '')) != 'information_schema'"
        grants = f"access_type, database, table, is_partial_revoke, {option} FROM system.grants"
        return [
            lab.server.query(f"SELECT {each} WHERE user_name = '{name}' ORDER BY ALL")
            for each in (grants, "setting_name FROM system.settings_profile_elements")
        ]

    expected = []
    for number, (access, databases) in enumerate(LEVELS):
        name = f"new{number}"
        lab.server.query(create_user(name, "x"))
        for statement in grant_access(name, access, databases):
            lab.run(OPERATOR, "", statement)
        expected.append(shown(name))
    lab.declare({"app": READER})
    identity = lab.server.query("SELECT id FROM system.users WHERE name = 'app'")
    for pair in combinations(range(len(LEVELS)), 2):
        for number in pair:
            access, databases = LEVELS[number]
            lab.statements.clear()
            places = {"databases": sorted(databases)} if databases else {}
            lab.declare({"app": {"access": access.value, **places}})
            assert (describe_unapplied(lab.warehouse), shown("app")) == ([], expected[number]), pair
            assert sum("GRANT" in each and "`app`" in each for each in lab.statements) <= 1
    assert lab.server.query("SELECT id FROM system.users WHERE name = 'app'") == identity
    assert lab.logs_in("app", lab.password("app"))
    assert lab.drift() == []


def test_changes_by_sql_stay_as_drift_until_they_are_taken_back(lab):
    lab.declare({"app": READER, "gone": READER})
    lab.server.query("CREATE ROLE extra")
    lab.server.query("GRANT extra TO app")
    assert lab.drift() == []
    lab.server.query("GRANT INSERT ON other.t TO app")
    lab.server.query("DROP USER gone")
    lab.declare({"app": READER, "gone": READER, "third": READER})
    assert [each.partition(",")[0] for each in lab.drift()] == [
        'users.app is {"access": "custom"',
        "users.gone is not set",
    ]
    lab.store(reapply(lab.warehouse))
    assert lab.drift() == []
    grants = lab.server.query("SHOW GRANTS FOR app")
    assert ("INSERT" in grants, "extra" in grants) == (False, True)
    assert lab.logs_in("gone", lab.password("gone"))


def test_an_existing_user_is_only_managed_on_request_and_is_never_dropped(lab):
    lab.server.query("CREATE USER app IDENTIFIED BY 'own'")
    lab.declare({"app": READER})
    assert "exists already" in lab.drift()[0]
    assert lab.condition() == "NotApplied"
    assert [e["reason"] for e in lab.stage.kube.events].count("UserNotApplied") == 1
    lab.declare({})
    lab.declare({"app": READER | {"adopt": True}})
    assert "custom" in lab.drift()[0]
    assert lab.server.query("SHOW GRANTS FOR app") == ""
    lab.declare({"app": {"access": "read-write", "adopt": True}})
    assert (lab.drift(), lab.password("app")) == ([], None)
    lab.declare({})
    assert lab.logs_in("app", "own")


@pytest.mark.parametrize("looks_first", [True, False])
def test_a_user_that_someone_has_created_again_is_not_dropped(lab, looks_first):
    lab.declare({"app": READER})
    lab.server.query("DROP USER app")
    lab.server.query("CREATE USER app IDENTIFIED BY 'own'")
    if looks_first:
        assert "exists already" in lab.drift()[0]
    lab.declare({})
    assert lab.logs_in("app", "own")


def test_the_password_follows_a_named_secret(lab):
    own = {"app": READER | {"passwordSecret": "own"}}
    lab.declare(own)
    assert ("no Secret own" in lab.drift()[0], lab.names()) == (True, [])
    lab.put_secret("own", "first\n")
    assert (lab.drift(), lab.logs_in("app", "first")) == ([], True)
    lab.put_secret("own", "second")
    lab.check()
    assert [lab.logs_in("app", each) for each in ("first", "second")] == [False, True]
    lab.declare({"app": READER})
    assert lab.logs_in("app", lab.password("app"))
    lab.declare(own)
    assert (lab.logs_in("app", "second"), lab.password("app")) == (True, None)
    lab.declare({})
    assert lab.stage.kube.find("Secret", SPACE, "own")


def test_a_deleted_secret_ends_no_password_and_blocks_no_change(lab):
    lab.declare({"app": {"access": "admin"}})
    password = lab.password("app")
    lab.stage.kube.delete("Secret", SPACE, "lake.user.app")
    lab.declare({"app": READER})
    assert ["no Secret lake.user.app" in each for each in lab.drift()] == [True]
    assert lab.logs_in("app", password)


def test_a_creation_can_be_interrupted_after_each_statement(lab):
    for lab.fails_at in count(2):
        lab.statements.clear()
        try:
            lab.declare({"app": READER})
        except SqlError:
            lab.fails_at = -1
        else:
            break
        assert (lab.drift(), lab.names()) == ([], ["app"])
        assert lab.logs_in("app", lab.password("app"))
        lab.declare({})
        assert lab.names() == []
    assert lab.fails_at > 5


def test_the_products_own_users_cannot_be_declared(lab):
    lab.declare({name: READER | {"adopt": True} for name in ("default", "byoc_pipe_1")})
    assert (len(lab.drift()), lab.names()) == (2, [])


def test_a_change_waits_for_a_stopped_service_and_calls_one_that_may_run(lab):
    def call():
        return (
            lab.stage.kube.present(SERVICE, SPACE, "main")["metadata"]
            .get("annotations", {})
            .get(WAKE)
        )

    lab.declare({"app": READER})
    lab.stage.edit("main", desired="Stopped")
    lab.stage.run(lambda: lab.stage.status("main")["phase"] == "Stopped")
    assert lab.drift() == []
    lab.stage.edit("main", desired="Running")
    lab.check()
    assert call() is None, "nothing is asked"
    lab.stage.edit("main", desired="Stopped")
    lab.declare({})
    assert lab.drift() == ["users.app is not applied: the change waits for a running service"]
    assert (call(), lab.names()) == (None, ["app"])
    lab.stage.edit("main", desired="Running")
    lab.check()
    assert call()
    lab.stage.run_until_running("main")
    assert (lab.drift(), lab.names()) == ([], [])


def test_nothing_is_applied_before_a_restore_has_ended(lab):
    lab.stage.kube.person_edits("Warehouse", "lake", {"restoreFrom": {"backup": "b"}})
    lab.declare({"app": READER})
    assert (lab.statements, lab.condition()) == ([], "Pending")
