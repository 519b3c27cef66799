"""What a restore leaves inactive, and how its services report it, pass by pass in memory."""

from typing import Any

import pytest

from clickhouse_byoc.contract.names import ACTIVATE, ADMIT_CLIENTS, GROUP, REPLICA_LABEL
from clickhouse_byoc.controller.backups.restore_repairs import RestoreRepairs
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.warehouses.manifests.service import CLOSED, FRONT
from tests.controller.api_view import api_service
from tests.controller.backup_steps import ask, fill_pond, finish, restored, status
from tests.controller.stage import PRIMARY, SMALL, Stage

QUEUE = b"CREATE TABLE sales.clicks (`n` UInt8) ENGINE = Kafka('hunter2@broker', 't', 'g', 'CSV')"


@pytest.fixture(scope="module")
def backed_up() -> Stage:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    stage.backup_sql.store.files = {"metadata/sales/clicks.sql": QUEUE}
    ask(stage, "first")
    return finish(stage, "first")


@pytest.fixture
def lake(backed_up: Stage) -> Stage:
    return backed_up.copy()


def until(stage: Stage, phase: str) -> None:
    stage.run(lambda: restored(stage).get("phase") == phase)
    stage.one_round()


def condition(stage: Stage, name: str, kind: str, of: str) -> dict[str, Any]:
    return next((c for c in stage.status(name, kind)["conditions"] if c["type"] == of), {})


def activate(stage: Stage, request: str) -> dict[str, Any]:
    change = {"metadata": {"annotations": {ACTIVATE: request}}}
    stage.kube.patch(f"{GROUP}/Warehouse", "clickhouse", "pond", change)
    stage.run(lambda: restored(stage).get("activationSeen") == request)
    stage.one_round()
    return restored(stage)


def test_no_service_is_running_before_the_data_is_complete(lake: Stage) -> None:
    lake.backup_sql.takes = 1000
    fill_pond(lake, backup="first")
    secondary = {"warehouse": "pond", "role": "secondary", "replicas": 1, "memory": SMALL}
    lake.kube.person_makes("Service", "side", secondary)
    lake.run(lambda: restored(lake).get("sent") and len(lake.serving("side")) == 1)
    lake.one_round()
    for name in ("pool", "side"):
        shown = api_service(lake, name)
        assert (lake.status(name)["phase"], shown["state"]) == ("Creating", "provisioning")
        assert shown["progress"]["reason"] == "Restoring"
        assert shown["restore"]["state"] == "in_progress"
        ready = condition(lake, name, "Service", "Ready")
        assert (ready["status"], ready["reason"]) == ("False", "Restoring")
    lake.backup_sql.operations = dict.fromkeys(lake.backup_sql.operations, 0)
    lake.backup_sql.takes = 1
    lake.run_until_running("pool")
    assert restored(lake)["phase"] == "Done"
    shown = api_service(lake, "pool")
    assert (shown["state"], shown["restore"]["state"]) == ("running", "done")
    assert shown["restore"]["message"] == restored(lake)["message"] != ""


def admits_clients(stage: Stage, name: str) -> bool:
    """At the ingress, at the address inside the cluster and at the pods, which must agree."""
    address = stage.kube.present("Service", "clickhouse", f"pond-{name}")
    policy = stage.kube.present("NetworkPolicy", "clickhouse", f"pond-{name}-clients")
    [answer] = {
        address["metadata"]["annotations"][FRONT] != CLOSED,
        address["spec"]["selector"].get(REPLICA_LABEL) != "none",
        bool(policy["spec"].get("ingress")),
    }
    return answer


def restore_users(stage: Stage) -> None:
    """The warehouse has the services `pool` and `side`."""
    users = b"CREATE TABLE system.users (`name` String) ENGINE = SystemUsers"
    stage.backup_sql.store.files = {"metadata/system/users.sql": users}
    ask(stage, "second")
    finish(stage, "second")
    fill_pond(stage, backup="second")
    listed = [{"cidr": "10.0.0.0/8"}]
    stage.edit("pool", allowlist=listed)
    side = {"warehouse": "pond", "role": "secondary", "replicas": 1, "memory": SMALL}
    stage.kube.person_makes("Service", "side", side | {"allowlist": listed, "routing": "spread"})
    stage.run(lambda: stage.serving("pool"))


def admit_clients(stage: Stage) -> None:
    change = {"metadata": {"annotations": {ADMIT_CLIENTS: "true"}}}
    stage.kube.patch(f"{GROUP}/Warehouse", "clickhouse", "pond", change)


def test_no_client_is_admitted_before_the_restore_has_ended(lake: Stage) -> None:
    restore_users(lake)
    admit_clients(lake)

    def has_ended() -> bool:
        is_done = restored(lake).get("phase") == "Done"
        assert is_done or not admits_clients(lake, "pool")
        return is_done

    lake.run(has_ended).run_until_running("pool").run_until_running("side")
    assert admits_clients(lake, "pool")
    assert admits_clients(lake, "side")


def test_a_warehouse_whose_users_have_failed_stays_closed_until_it_is_opened(lake: Stage) -> None:
    lake.backup_sql.failing = (("data", "system.users"),)
    restore_users(lake)
    until(lake, "Done")
    lake.restart()
    lake.run(lambda: lake.status("side")["phase"] == "Degraded")
    for name in ("pool", "side"):
        assert (lake.status(name)["phase"], admits_clients(lake, name)) == ("Degraded", False)
        assert "admit-clients pond" in condition(lake, name, "Service", "Ready")["message"]
    admit_clients(lake)
    lake.run_until_running("pool").run_until_running("side")
    assert admits_clients(lake, "pool")
    assert admits_clients(lake, "side")


def test_a_warehouse_that_an_earlier_release_has_restored_stays_open(lake: Stage) -> None:
    lake.backup_sql.failing = (("data", "system.users"),)
    restore_users(lake)
    until(lake, "Done")
    status = lake.kube.present(f"{GROUP}/Warehouse", "clickhouse", "pond")["status"]
    del status["restore"]["missingAccess"]
    lake.restart()
    assert admits_clients(lake.run_until_running("pool"), "pool")


def test_a_statement_that_is_always_rejected_ends_the_restore(lake: Stage) -> None:
    lake.backup_sql.refusal = "Code: 48. Not supported"
    fill_pond(lake, backup="first")
    until(lake, "Failed")
    assert restored(lake)["message"] == "Code: 48. Not supported"
    assert lake.status("pool")["phase"] == "Degraded"
    assert condition(lake, "pool", "Service", "Ready")["reason"] == "RestoreFailed"
    shown = api_service(lake, "pool")
    assert (shown["state"], shown["progress"]["failed"]) == ("failed", True)
    assert shown["progress"]["message"].endswith("Code: 48. Not supported")


def test_nothing_is_created_from_a_backup_whose_definitions_cannot_be_read(lake: Stage) -> None:
    lake.backup_sql.store.denied = True
    fill_pond(lake, backup="first")
    until(lake, "Failed")
    assert "access denied" in restored(lake)["message"]
    assert [each for each in lake.backup_sql.sent if each.startswith("restore")] == []


NAMES = [f"sales.t{number}" for number in range(9)]
FAILING = {
    "the first definition": [("structure", "sales.t0")],
    "the last rows": [("data", "sales.t8")],
    "neighbours": [("structure", "sales.t3"), ("structure", "sales.t4"), ("data", "sales.t5")],
}


@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize("failing", FAILING.values(), ids=FAILING)
def test_an_object_fails_alone(lake: Stage, failing: list, restarts: bool) -> None:
    text = "CREATE TABLE {} (`n` UInt8) ENGINE = MergeTree ORDER BY n"
    lake.backup_sql.store.files = {
        f"metadata/{name.replace('.', '/')}.sql": text.format(name).encode() for name in NAMES
    }
    ask(lake, "second")
    finish(lake, "second")
    lake.backup_sql.failing = tuple(failing)
    fill_pond(lake, backup="second")
    lake.run(lambda: (restarts and lake.restart()) or restored(lake).get("phase") == "Done")
    lake.one_round()
    failed = [name for _, name in failing]
    filled = [".".join(key) for key, rows in sorted(lake.backup_sql.created.items()) if rows]
    assert filled == [name for name in NAMES if name not in failed]
    assert [each.partition(":")[0] for each in restored(lake)["differing"]] == failed
    assert all("restore-table pond" in each for each in restored(lake)["differing"])
    whole = condition(lake, "pond", "Warehouse", "Restored")
    assert (whole["status"], whole["reason"]) == ("False", "ObjectsMissing")
    assert lake.backup_sql.held == set()


def test_a_backup_that_no_server_can_open_fails_as_a_whole(lake: Stage) -> None:
    lake.backup_sql.errors = ["Code: 36. No such disk"] * 100
    fill_pond(lake, backup="first")
    until(lake, "Failed")
    assert restored(lake)["message"] == "Code: 36. No such disk"


def test_inactive_objects_are_shown_until_they_are_activated(lake: Stage) -> None:
    fill_pond(lake, backup="first")
    until(lake, "Done")
    for name, kind in (("pond", "Warehouse"), ("pool", "Service")):
        message = condition(lake, name, kind, "Activated")["message"]
        assert "`byoc backup activate pond`" in message
        assert "sales.clicks (Kafka)" in message
        assert "hunter2" not in str(lake.status(name, kind))
    assert lake.backup_sql.activated == []
    lake.backup_sql.store.objects.clear()  # the backup has expired
    assert activate(lake, "1")["inactiveCount"] == 0
    assert lake.backup_sql.activated == ["sales.clicks"]
    assert not condition(lake, "pool", "Service", "Activated")


def test_an_activation_that_failed_is_only_repeated_on_request(lake: Stage) -> None:
    fill_pond(lake, backup="first")
    until(lake, "Done")
    lake.backup_sql.refusal = "no such named collection"
    assert activate(lake, "1")["activationError"] == "no such named collection"
    lake.backup_sql.refusal = ""
    lake.one_round()
    assert lake.backup_sql.activated == []
    assert not activate(lake, "2").get("activationError")


def test_a_drill_is_never_activated(lake: Stage) -> None:
    fill_pond(lake, backup="first", drill=True)
    until(lake, "Done")
    assert "drill" in activate(lake, "1")["activationError"]
    assert lake.backup_sql.activated == []


def test_a_backup_says_that_it_lacks_the_inactive_definitions(lake: Stage) -> None:
    fill_pond(lake, backup="first")
    until(lake, "Done")
    ask(lake, "second", warehouse="pond")
    finish(lake, "second")
    assert "wait for activation" in status(lake, "second")["notIncluded"][0]


def test_a_backup_that_cannot_be_checked_is_not_called_good(lake: Stage) -> None:
    lake.backup_sql.store.denied = True
    ask(lake, "second")
    lake.run(lambda: status(lake, "second").get("phase") == "Incomplete")
    assert "could not be checked" in status(lake, "second")["message"]


def test_an_update_after_the_parts_were_chosen_does_not_spoil_a_backup(lake: Stage) -> None:
    lake.backup_sql.takes = 5
    ask(lake, "second")
    lake.run(lambda: status(lake, "second").get("files"))
    lake.backup_sql.changing_tables = ("default.orders",)
    finish(lake, "second")


def test_a_restore_names_mutations_that_the_record_of_its_backup_does_not(lake: Stage) -> None:
    """As in a backup of an earlier release, or of another cluster."""
    objects, name = lake.backup_sql.store.objects, "data/default/orders/mutations/1.txt"
    [manifest] = [key for key in objects if key.endswith("/.backup")]
    objects[manifest] += f"<file><name>{name}</name><size>1</size></file>".encode()
    objects[manifest.replace(".backup", name)] = b"block number: 1\ncommands: (DELETE WHERE 1)"
    fill_pond(lake, backup="first")
    until(lake, "Done")
    assert restored(lake)["notRestored"] == ["unfinished mutations or updates of default.orders"]


def test_a_drill_ends_when_its_tables_were_tried(lake: Stage) -> None:
    stuck = "default.orders: it has its rows, but a mutation of it makes no progress"
    lake.backup_sql.trials = [None, None, [stuck]]
    fill_pond(lake, backup="first", drill=True)
    until(lake, "Done")
    assert (restored(lake)["reason"], restored(lake)["differing"]) == ("TablesUnusable", [stuck])
    assert condition(lake, "pond", "Warehouse", "Restored")["status"] == "False"


def test_a_restore_that_is_no_drill_mutates_nothing(lake: Stage) -> None:
    lake.backup_sql.trials = [None]
    fill_pond(lake, backup="first")
    until(lake, "Done")
    assert lake.backup_sql.trials == [None]


@pytest.mark.parametrize("enabled", [True, False])
def test_a_restore_by_an_earlier_release_is_named_until_it_is_checked(lake: Stage, enabled) -> None:
    fill_pond(lake, backup="first")
    until(lake, "Done")
    world, kind = lake.world, f"{GROUP}/Warehouse"
    repairs = RestoreRepairs(
        cluster=world.cluster,
        tools=world.backups,
        sql=None,
        namespace="clickhouse",
        clock=world.clock,
    )
    assert not repairs.due()
    lake.kube.patch_status(kind, "clickhouse", "pond", {"restore": {"raisesVersions": None}})
    lake.kube.person_edits("Warehouse", "pond", {"backup": {"enabled": enabled}})
    for _ in range(2):
        lake.kube.tick(60)
        repairs.due()["pond"]()
    assert len(world.backups.objects.backups_of(Key("clickhouse", "pond"))) == enabled
    lake.one_round()
    shown = condition(lake, "pool", "Service", "RestoredTables")
    assert shown["status"] == "False" and "byoc backup create pond" in shown["message"]
