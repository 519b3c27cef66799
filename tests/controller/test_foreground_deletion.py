"""Pulumi deletes a service in the foreground. The garbage collector then deletes any of the
service's objects at once, whatever its finalizer still has to do."""

import pytest

from clickhouse_byoc.contract.names import SERVICE_LABEL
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


def test_a_writer_keeps_its_last_rows_if_its_warehouse_is_deleted_first(running_lake) -> None:
    """Keeper's pods and the passwords go with the Warehouse, so the writer cannot hand over."""
    lake = running_lake.copy()
    lake.kube.person_edits("Warehouse", "lake", {"dataRetention": "retain"})
    volumes = {name for each in ("main", "writer", "keeper") for name in claims(lake, each)}
    lake.databases.parts[min(lake.serving("writer"))] = {"all_7_7_0"}
    lake.delete("Warehouse", "lake")
    for identity, each in list(lake.kube.documents.items()):
        if any(o["kind"] == "Warehouse" for o in each["metadata"].get("ownerReferences", ())):
            del lake.kube.documents[identity]
    lake.databases.down = True

    lake.delete("Service", "writer")
    for _ in range(24):  # a whole day, so that every time limit passes
        settle(lake, rounds=2)
        lake.kube.tick(3600)
    assert "writer" in lake.names("Service")

    for service in ("main", "reader"):
        lake.delete("Service", service)
    lake.run(lambda: not lake.names("Warehouse"))
    assert volumes <= set(claims(lake, "lake"))
