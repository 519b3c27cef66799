"""Pulumi deletes a service in the foreground. The garbage collector then deletes any of the
service's objects at once, whatever its finalizer still has to do."""

import pytest

from clickhouse_byoc.contract.names import GROUP, SERVICE_LABEL, SKIP_LAST_BACKUP
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.warehouses.manifests.parts import owner_references
from tests.controller.certified_writer import WRITER
from tests.controller.crashes import dying_at_each_write
from tests.controller.lost_objects import settle
from tests.controller.own_config import GOOD, configure, copies, put_secret
from tests.controller.stage import PRIMARY, READER, Stage

CLAIM = "PersistentVolumeClaim"
EVERYTHING = ("StatefulSet", "ConfigMap", "Secret", "Service")
COLLECTED = pytest.mark.parametrize(
    "kinds", [*((kind,) for kind in EVERYTHING), EVERYTHING], ids="+".join
)


@pytest.fixture(scope="module")
def running_lake() -> Stage:
    lake = Stage().warehouse_with(main=PRIMARY, writer=WRITER, reader=READER)
    put_secret(lake, password="hunter2")
    configure(lake, GOOD)
    return lake.run_until_running("main", "writer", "reader")


@pytest.fixture(scope="module")
def only_primary() -> Stage:
    return Stage().warehouse_with(main=PRIMARY).run_until_running("main")


def delete_in_foreground(lake: Stage, service: str, kinds: tuple[str, ...]) -> Stage:
    lake.delete("Service", service)
    for kind in kinds:
        for each in list(lake.kube.stored(kind, "clickhouse", {SERVICE_LABEL: service})):
            del lake.kube.documents[lake.kube.identity(each)]
    lake.kube.tick()
    return lake


def await_deletion(lake: Stage, service: str) -> None:
    lake.run(lambda: service not in lake.names("Service"))


def claims(lake: Stage, service: str) -> list[str]:
    return [name for kind, _, name in lake.kube.documents if kind == CLAIM and service in name]


@COLLECTED
def test_a_writer_stays_until_the_others_have_its_rows(running_lake: Stage, kinds) -> None:
    lake = running_lake.copy()
    alone, config = min(lake.serving("writer")), copies(lake, "writer")
    lake.databases.parts[alone] = {"all_7_7_0"}
    settle(delete_in_foreground(lake, "writer", kinds), rounds=30)

    assert alone in lake.databases.registered
    phases = {each["rid"]: each["phase"] for each in lake.status("writer")["replicas"]}
    assert phases[alone] == "Draining"
    # The others fetch from its server, by the name that the headless Service gives it.
    assert lake.kube.find("Pod", "clickhouse", f"lake-writer-{alone}-0")
    assert lake.kube.find("Service", "clickhouse", "lake-writer-replicas")
    assert copies(lake, "writer")[alone] == config[alone]

    lake.databases.parts |= {rid: {"all_7_7_0"} for rid in lake.serving("main")}
    await_deletion(lake, "writer")
    assert claims(lake, "writer") == []


@COLLECTED
def test_a_reader_leaves_no_volume(running_lake: Stage, kinds) -> None:
    lake = delete_in_foreground(running_lake.copy(), "reader", kinds)
    await_deletion(lake, "reader")
    assert claims(lake, "reader") == []


@COLLECTED
@pytest.mark.parametrize(("retention", "kept"), [("retain", 2), ("delete", 0)])
def test_the_last_service_goes(only_primary: Stage, kinds, retention: str, kept: int) -> None:
    lake = only_primary.copy()
    lake.kube.person_edits("Warehouse", "lake", {"dataRetention": retention})
    await_deletion(delete_in_foreground(lake, "main", kinds), "main")
    assert len(claims(lake, "main")) == kept
    phases = [lake.status(name, "Backup")["phase"] for name in lake.names("Backup")]
    assert phases == (["Done"] if retention == "retain" else [])


def test_retained_volumes_survive_a_crash_at_each_step(only_primary: Stage) -> None:
    deleted = only_primary.copy()
    deleted.kube.person_edits("Warehouse", "lake", {"dataRetention": "retain"})
    for lake in dying_at_each_write(delete_in_foreground(deleted, "main", EVERYTHING).copy):
        await_deletion(lake, "main")
        assert len(claims(lake, "main")) == 2


@pytest.mark.parametrize("retention", ["retain", "delete"])
def test_a_writer_that_goes_with_its_primary_follows_the_retention(running_lake, retention) -> None:
    """Pulumi deletes all services at once, so no replica stays to take the writer's last rows."""
    lake = running_lake.copy()
    lake.kube.person_edits("Warehouse", "lake", {"dataRetention": retention})
    volumes, alone = claims(lake, "writer"), min(lake.serving("writer"))
    lake.databases.parts[alone] = {"all_7_7_0"}
    for service in ("main", "writer", "reader"):
        lake.delete("Service", service)
    await_deletion(lake, "main")
    if retention == "retain":
        assert (claims(lake, "writer"), lake.databases.joined[alone]) == (volumes, {"default"})
    else:
        assert claims(lake, "writer") == []
    assert claims(lake, "reader") == []


def delete_warehouse_in_foreground(lake: Stage) -> None:
    lake.delete("Warehouse", "lake")
    for identity, each in list(lake.kube.documents.items()):
        if any(o["kind"] == "Warehouse" for o in each["metadata"].get("ownerReferences") or ()):
            del lake.kube.documents[identity]


def warehouse_objects(lake: Stage) -> dict[tuple[str, str, str], dict]:
    return {
        key: each
        for key, each in lake.kube.documents.items()
        if key[0] in (*EVERYTHING, "PodDisruptionBudget")
        and key[1] == "clickhouse"
        and SERVICE_LABEL not in each["metadata"].get("labels", {})
    }


def as_released(lake: Stage) -> None:
    """Earlier releases made the Warehouse the owner of its objects."""
    warehouse, _ = lake.world.cluster.warehouse(Key("clickhouse", "lake"))
    for each in warehouse_objects(lake).values():
        each["metadata"].pop("annotations", None)
        each["metadata"]["ownerReferences"] = owner_references(warehouse)
    lake.restart()


@pytest.mark.parametrize("retention", ["retain", "delete"])
@pytest.mark.parametrize("is_upgraded", [False, True], ids=["new", "upgraded"])
def test_keeper_and_the_passwords_stay_until_the_services_are_gone(
    running_lake: Stage, retention: str, is_upgraded: bool
) -> None:
    lake = running_lake.copy()
    lake.kube.person_edits("Warehouse", "lake", {"dataRetention": retention})
    warehouse, _ = lake.world.cluster.warehouse(Key("clickhouse", "lake"))
    lake.world.cluster.record_changes(warehouse, (("uuid-of-dropped", None),))
    lake.world.backups.objects.record_isolated(warehouse, [])
    of_user = {key for key in warehouse_objects(lake) if not key[2].startswith("lake")}
    users_own = {key: lake.kube.documents.pop(key) for key in of_user}
    if is_upgraded:
        as_released(lake)
    lake.kube.documents |= users_own
    pods = {key: each["metadata"]["uid"] for key, each in lake.kube.documents.items()}
    settle(lake, rounds=5)
    assert pods == {key: each["metadata"]["uid"] for key, each in lake.kube.documents.items()}

    before = warehouse_objects(lake).keys()
    delete_warehouse_in_foreground(lake)
    lake.delete("Service", "writer")
    await_deletion(lake, "writer")
    assert warehouse_objects(lake).keys() == before and len(before - of_user) == 10
    assert claims(lake, "writer") == []

    for service in ("main", "reader"):
        lake.delete("Service", service)
    lake.run(lambda: not lake.names("Warehouse"))
    assert warehouse_objects(lake).keys() == of_user


def test_nothing_of_a_warehouse_is_left_after_a_crash_at_any_step(only_primary: Stage) -> None:
    deleted = only_primary.copy()
    delete_warehouse_in_foreground(deleted)
    deleted.delete("Service", "main")
    for lake in dying_at_each_write(deleted.copy):
        lake.run(lambda lake=lake: not lake.names("Warehouse"))
        assert not warehouse_objects(lake)


def test_a_secret_that_the_user_has_made_stays_with_retained_data(only_primary: Stage) -> None:
    lake = only_primary.copy()
    lake.kube.person_edits("Warehouse", "lake", {"dataRetention": "retain"})
    secret = lake.kube.present("Secret", "clickhouse", "lake-credentials")
    secret["metadata"] = {key: secret["metadata"][key] for key in ("name", "namespace", "uid")}
    lake.restart()
    settle(lake, rounds=3)
    delete_warehouse_in_foreground(lake)
    lake.delete("Service", "main")
    lake.run(lambda: not lake.names("Warehouse"))
    assert list(warehouse_objects(lake)) == [("Secret", "clickhouse", "lake-credentials")]


def test_a_writer_keeps_its_last_rows_if_its_warehouse_is_deleted_first(running_lake) -> None:
    """No server answers, so the writer cannot hand over."""
    lake = running_lake.copy()
    lake.kube.person_edits("Warehouse", "lake", {"dataRetention": "retain"})
    volumes = {name for each in ("main", "writer", "keeper") for name in claims(lake, each)}
    lake.databases.parts[min(lake.serving("writer"))] = {"all_7_7_0"}
    delete_warehouse_in_foreground(lake)
    lake.databases.down = True

    lake.delete("Service", "writer")
    for _ in range(24):  # a whole day, so that every time limit passes
        settle(lake, rounds=2)
        lake.kube.tick(3600)
    assert "writer" in lake.names("Service")

    without_backup = {"metadata": {"annotations": {SKIP_LAST_BACKUP: "true"}}}
    lake.kube.patch(f"{GROUP}/Service", "clickhouse", "main", without_backup)
    for service in ("main", "reader"):
        lake.delete("Service", service)
    lake.run(lambda: not lake.names("Warehouse"))
    assert volumes <= set(claims(lake, "lake"))
