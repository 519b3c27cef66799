from datetime import timedelta
from typing import Any
from xml.etree import ElementTree

import pytest

from clickhouse_byoc.contract.names import REPLICA_LABEL, SERVICE_LABEL, WAKE
from clickhouse_byoc.controller.cluster import Key
from tests.controller.checked_writes import Replicas, check
from tests.controller.maintenance_window import TUESDAY, UNTIL_TUESDAY, rounds
from tests.controller.sleeping import IDLE, ask, fall_asleep, front
from tests.controller.stage import PRIMARY, READER, Stage


@pytest.fixture
def lake() -> Stage:
    return (
        Stage().warehouse_with(main=PRIMARY | {"zoneSafeInserts": True}).run_until_running("main")
    )


def quorums(stage: Stage) -> set[str | None]:
    files = stage.kube.list("ConfigMap", "clickhouse", {SERVICE_LABEL: "main"})
    found = [ElementTree.fromstring(each["data"]["users.xml"]) for each in files]
    return {each.findtext("profiles/default/insert_quorum") for each in found}


def test_turning_it_on_replaces_the_replicas_also_outside_the_window() -> None:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    window = {"maintenanceWindow": {"weekday": "Fri", "startHourUtc": 3}}
    stage.kube.person_edits("Warehouse", "lake", window)
    before = stage.serving("main")
    stage.edit("main", zoneSafeInserts=True)
    stage.run(lambda: len(stage.status("main")["replicas"]) == 4, rounds=20)
    assert stage.condition("main", "ZoneSafe")["status"] == "False"
    stage.run_until_running("main")
    assert not before & stage.serving("main")
    assert (quorums(stage), stage.condition("main", "ZoneSafe")["status"]) == ({"2"}, "True")


def test_a_secondary_counts_only_while_it_runs(lake: Stage) -> None:
    lake.kube.person_makes("Service", "reader", READER)
    lake.run_until_running("reader").one_round()
    assert lake.condition("main", "ZoneSafe")["status"] == "False"
    lake.edit("reader", desired="Stopped")
    lake.run(lambda: lake.condition("main", "ZoneSafe")["status"] == "True", rounds=20)
    lake.edit("reader", desired="Running")
    lake.edit("main", replicas=3, settings={"insert_quorum": 3})
    lake.run_until_running("main", "reader").one_round()
    assert (quorums(lake), lake.condition("main", "ZoneSafe")["status"]) == ({"3"}, "True")


def test_too_few_replicas_for_the_quorum_are_a_failure_of_writes(lake: Stage) -> None:
    check(lake, Replicas())
    assert "writeFailure" not in lake.status("main")
    lake.edit("main", settings={"insert_quorum": 3})
    lake.kube.now += timedelta(minutes=1)
    check(lake, Replicas())
    assert lake.condition("main", "Writable")["reason"] == "TooFewReplicas"


def existing_service(window: dict[str, Any] | None, **spec: Any) -> Stage:
    """A service as the last release has left it: without a quorum, and without a record of one."""
    stage = Stage().warehouse_with(main=PRIMARY | {"zoneSafeInserts": False})
    stage.kube.person_edits("Warehouse", "lake", {"maintenanceWindow": window})
    stage.run_until_running("main").edit("main", **{"zoneSafeInserts": None} | spec)
    service, _ = stage.world.cluster.service(Key("clickhouse", "main"))
    stage.world.cluster.report(service, {"insertQuorum": None})
    return stage


def test_a_new_service_has_the_quorum_outside_the_window_and_shares_zones_if_it_must() -> None:
    stage = Stage().warehouse_with(main=PRIMARY)
    stage.kube.person_edits("Warehouse", "lake", {"maintenanceWindow": TUESDAY})
    stage.run_until_running("main")
    assert (quorums(stage), stage.status("main")["insertQuorum"]) == ({"2"}, 2)
    assert not any("affinity" in each["spec"]["template"]["spec"] for each in stage.sets("main"))


def test_an_existing_service_gets_it_in_the_window_and_keeps_its_replicas() -> None:
    stage = existing_service(TUESDAY, settings={"max_execution_time": 60})
    before = stage.serving("main")
    rounds(stage, 3)
    assert quorums(stage) == {None}
    stage.kube.now += UNTIL_TUESDAY
    rounds(stage, 3)
    stage.kube.now += timedelta(days=1)
    rounds(stage, 3)
    assert (quorums(stage), stage.serving("main")) == ({"2"}, before)


@pytest.mark.parametrize(
    ("spec", "expected"),
    [({}, "2"), ({"zoneSafeInserts": False}, None), ({"settings": {"insert_quorum": 0}}, "0")],
)
def test_without_a_window_only_a_service_that_never_chose_gets_it_at_once(
    spec: dict[str, Any], expected: str | None
) -> None:
    stage = existing_service(None, **spec)
    before = stage.serving("main")
    rounds(stage, 3)
    assert (quorums(stage), stage.serving("main")) == ({expected}, before)


def test_turning_it_off_replaces_no_replica() -> None:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    before = stage.serving("main")
    stage.edit("main", zoneSafeInserts=False)
    rounds(stage, 3)
    assert (quorums(stage), stage.serving("main")) == ({None}, before)


@pytest.mark.parametrize(
    "spec",
    [
        {"replicas": 20},
        {"scaling": {"horizontal": {"minReplicas": 2, "maxReplicas": 4}}},
        {"schedule": [{"name": "night", "at": "22:00", "replicas": 4}]},
    ],
)
def test_more_replicas_than_zones_keep_the_quorum_and_share_zones(
    lake: Stage, spec: dict[str, Any]
) -> None:
    before = lake.serving("main")
    lake.edit("main", **spec)
    lake.run(lambda: lake.is_running("main") and not before & lake.serving("main"))
    assert quorums(lake) == {"2"}
    assert not any("affinity" in each["spec"]["template"]["spec"] for each in lake.sets("main"))


def waking_without_nodes(**spec: Any) -> Stage:
    """Only the first of three replicas has a node."""
    main = PRIMARY | {"replicas": 3, "idle": IDLE} | spec
    stage = fall_asleep(Stage().warehouse_with(main=main).run_until_running("main"))
    stage.kube.unready = lambda pod: (
        None if pod["metadata"]["labels"].get(REPLICA_LABEL, "r00000") == "r00000" else {}
    )
    ask(stage, WAKE)
    start = stage.kube.now
    return stage.run(lambda: stage.kube.now - start > timedelta(minutes=1))


def test_the_clients_of_a_waking_service_wait_for_its_second_replica() -> None:
    stage = waking_without_nodes()
    assert (front(stage), stage.serving("main")) == ("activator", set())
    stage.kube.unready = lambda pod: (
        {} if pod["metadata"]["labels"].get(REPLICA_LABEL) == "r00002" else None
    )
    start = stage.kube.now
    stage.run(lambda: front(stage) == "replicas")
    assert stage.serving("main") == {"r00000", "r00001"}
    assert stage.kube.now - start < timedelta(seconds=20)


def test_one_replica_answers_reads_if_no_other_wakes() -> None:
    stage = waking_without_nodes()
    stage.run(lambda: front(stage) == "replicas")
    assert stage.serving("main") == {"r00000"}


def test_without_a_quorum_the_first_replica_that_wakes_serves() -> None:
    assert waking_without_nodes(zoneSafeInserts=False).serving("main") == {"r00000"}


def test_too_few_replicas_cause_one_event_for_each_choice() -> None:
    def warnings() -> int:
        return sum(each["reason"] == "FewReplicas" for each in stage.kube.events)

    stage = Stage().warehouse_with(main=PRIMARY | {"replicas": 3}, reader=READER)
    rounds(stage.run_until_running("main", "reader"), 2)
    assert warnings() == 0
    stage.edit("main", replicas=2)
    stage.run_until_running("main").restart()
    rounds(stage, 3)
    assert warnings() == 1
    assert "inserts fail while one is down" in stage.status("main")["insertWarning"]
    stage.edit("main", zoneSafeInserts=False)
    rounds(stage, 1)
    assert "insertWarning" not in stage.status("main")
