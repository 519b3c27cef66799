"""Clients change their replica only after it has their writes, whatever fails on the way."""

from datetime import timedelta
from itertools import groupby

import pytest

from clickhouse_byoc.contract.names import GROUP, REPLICA_LABEL, WAKE
from clickhouse_byoc.contract.routing import HOLD_TIMEOUT
from clickhouse_byoc.controller.activator.target import target_from
from clickhouse_byoc.controller.reconcile.client_mover import INGRESS_DELAY, RETURN_TIMEOUT
from tests.controller.sleeping import IDLE, ask, fall_asleep, front
from tests.controller.stage import PRIMARY, Stage

A, B, C, D = (f"r{number:05}" for number in range(4))
LARGE = {"minGib": 16, "maxGib": 16}


def running(**spec) -> Stage:
    return Stage().warehouse_with(main=PRIMARY | spec).run_until_running("main")


def placement(lake: Stage) -> dict:
    return lake.status("main")["placement"]


def run_until_slots(lake: Stage, *slots: str) -> None:
    lake.run(lambda: placement(lake).get("slots") == list(slots))


def inside(lake: Stage) -> str:
    """Returns where the address inside the cluster leads."""
    selector = lake.kube.present("Service", "clickhouse", "lake-main")["spec"]["selector"]
    return "activator" if front(lake) == "activator" else selector.get(REPLICA_LABEL, "all")


def activator_target(lake: Stage):
    return target_from(lake.kube.present(f"{GROUP}/Service", "clickhouse", "main"))


def was_forced(lake: Stage) -> bool:
    return any(event["reason"] == "MoveForced" for event in lake.kube.events)


@pytest.fixture
def lake() -> Stage:
    return running(routing="client")


def test_a_service_of_an_earlier_release_spreads_until_its_routing_is_changed() -> None:
    lake = running()
    assert placement(lake) == {"routing": "spread", "slots": [A]}
    lake.edit("main", routing="client")
    run_until_slots(lake, A, B)
    assert lake.databases.disconnected == [A, B]
    assert len(lake.sets("main")) == 2


@pytest.mark.parametrize(
    ("routing", "old", "new"),
    [("client", [A, B], [C, D]), ("single", [A], [C]), ("spread", [A], [C])],
)
def test_a_resize_moves_clients_once_also_if_the_controller_restarts(routing, old, new) -> None:
    lake = running(routing=routing)
    lake.after_pass = Stage.restart
    lake.edit("main", memory=LARGE)
    lake.run_until_running("main")
    assert (lake.databases.disconnected, placement(lake)["slots"]) == (old, new)
    assert not was_forced(lake)


def test_a_surplus_replica_serves_until_its_clients_have_moved() -> None:
    lake = running(routing="client", replicas=3)
    lake.edit("main", replicas=2)
    lake.run(lambda: len(lake.serving("main")) == 2)
    assert placement(lake)["slots"] == [A, B]


def test_a_further_standby_disturbs_nobody() -> None:
    lake = running(routing="single")
    for count in (3, 2):
        lake.edit("main", replicas=count)
        lake.run_until_running("main")
    assert (placement(lake)["slots"], lake.databases.disconnected) == ([A], [])


OBSTACLES = {
    "a new replica lacks parts": ("behind", {C}),
    "an old one does not confirm": ("keeping_connections", {A}),
    "a long insert": ("writes", {A: [timedelta(minutes=1)]}),
}


@pytest.mark.parametrize(("fault", "value"), OBSTACLES.values(), ids=OBSTACLES.keys())
def test_a_move_is_taken_back_and_the_old_replicas_stay(lake: Stage, fault, value) -> None:
    lake.edit("main", memory=LARGE)
    lake.run(lambda: "move" in placement(lake))
    setattr(lake.databases, fault, value)
    lake.run(lambda: lake.status("main")["op"]["reason"] == "MovingClients")
    assert placement(lake)["slots"] == [A, B]
    assert lake.condition("main", "ClientsMoved")["reason"] == "MovePostponed"
    setattr(lake.databases, fault, type(value)())
    lake.run_until_running("main")
    assert placement(lake) == {"routing": "client", "slots": [C, D]}
    assert not was_forced(lake)


@pytest.mark.parametrize("obstacle", ["a long insert", "a new replica lacks parts"])
def test_a_known_obstacle_holds_no_client(lake: Stage, obstacle) -> None:
    setattr(lake.databases, *OBSTACLES[obstacle])
    lake.edit("main", memory=LARGE)
    lake.run(lambda: "postponed" in placement(lake))
    lake.kube.tick(3599)
    lake.one_round()
    assert "move" not in placement(lake)
    assert (inside(lake), lake.databases.disconnected) == (A, [])


def test_a_write_that_has_put_off_a_move_for_an_hour_is_cancelled(lake: Stage) -> None:
    lake.databases.writes = {A: [timedelta(hours=1)]}
    lake.edit("main", memory=LARGE)
    lake.run(lambda: "postponed" in placement(lake))
    lake.kube.tick(3600)
    run_until_slots(lake, C, D)
    assert lake.databases.writes[A] == []
    assert was_forced(lake)


def test_overlapping_writes_get_a_longer_pause_after_ten_minutes(lake: Stage) -> None:
    lake.databases.writes = {A: [timedelta(seconds=5)]}
    lake.edit("main", memory=LARGE)
    lake.run(lambda: "postponed" in placement(lake))
    lake.kube.tick(600)
    lake.run(lambda: bool(lake.databases.disconnected))
    lake.kube.tick(10)
    lake.databases.writes = {A: [timedelta(seconds=15)]}
    lake.one_round()
    assert "move" in placement(lake)
    lake.databases.writes = {}
    lake.one_round()
    assert placement(lake)["slots"] == [C, D]
    assert not was_forced(lake)


def test_a_replica_that_lacks_parts_never_gets_clients(lake: Stage) -> None:
    lake.databases.behind = {C}
    lake.edit("main", memory=LARGE)
    lake.run(lambda: "postponed" in placement(lake))
    lake.kube.tick(86_400)
    for _ in range(20):
        lake.kube.tick(lake.one_round().total_seconds())
    assert (placement(lake)["slots"], inside(lake)) == ([A, B], A)


@pytest.mark.parametrize(
    ("routing", "stations", "closed"),
    [
        ("client", [A, "activator", C], [A]),
        ("single", [A, "activator", C], [A]),
        ("spread", ["all"], []),
    ],
)
def test_the_address_inside_the_cluster_moves_with_the_first_slot(
    routing, stations, closed
) -> None:
    lake, seen = running(routing=routing), []

    def look(stage: Stage) -> None:
        seen.append(inside(stage))
        if seen[-1] == "activator":
            assert bool(activator_target(stage).held_until) == ("move" in placement(stage))
        if "move" in placement(stage) and routing != "spread":
            assert seen[-1] == "activator"

    lake.after_pass = look
    lake.edit("main", memory=LARGE)
    lake.run_until_running("main")
    assert [each for each, _ in groupby(seen)] == stations
    assert lake.databases.closed_http == closed


def test_the_address_inside_the_cluster_follows_a_change_of_the_routing() -> None:
    lake = running()
    lake.edit("main", routing="client")
    lake.run(lambda: inside(lake) == A)
    assert lake.databases.closed_http == [B]
    lake.edit("main", routing="spread")
    lake.run(lambda: inside(lake) == "all")
    assert lake.databases.closed_http == [B]


def test_the_objects_of_an_earlier_release_get_the_routing_and_keep_their_replicas(lake) -> None:
    found = lake.kube.present("Service", "clickhouse", "lake-main")
    del found["spec"]["selector"][REPLICA_LABEL], found["metadata"]["annotations"]
    lake.kube.patch_status(f"{GROUP}/Service", "clickhouse", "main", {"idle": None})
    lake.run(lambda: inside(lake) == A and activator_target(lake).port is not None)
    assert (lake.serving("main"), len(lake.sets("main"))) == ({A, B}, 2)


def test_a_move_that_the_ingress_has_given_up_is_not_completed(lake: Stage) -> None:
    lake.edit("main", routing="single")
    lake.run(lambda: "toDisconnect" in placement(lake))
    lake.kube.tick(HOLD_TIMEOUT.seconds)
    lake.run(lambda: "move" not in placement(lake))
    assert placement(lake)["slots"] == [A, B]
    run_until_slots(lake, A)


def test_a_failure_moves_only_the_clients_of_that_replica() -> None:
    lake = running(routing="client", replicas=3)
    lake.databases.silent.add(B)
    run_until_slots(lake, A, A, C)
    assert not lake.databases.disconnected
    lake.databases.silent.clear()
    run_until_slots(lake, A, B, C)
    assert lake.databases.disconnected == [B, A]


def test_an_evicted_replica_closes_its_connections_once_none_can_come_back(lake: Stage) -> None:
    pod = lake.kube.present("Pod", "clickhouse", f"lake-main-{A}-0")
    pod["metadata"]["deletionTimestamp"] = lake.kube.now.isoformat()
    lake.one_round()
    assert (inside(lake), lake.databases.disconnected) == ("activator", [])
    lake.kube.now += INGRESS_DELAY
    lake.one_round()
    assert lake.databases.closed_http == [A]


def test_clients_of_a_failed_replica_go_to_one_that_has_their_rows() -> None:
    lake = running(routing="single", replicas=3)
    lake.databases.silent.add(A)
    lake.databases.behind.add(B)
    lake.run(lambda: inside(lake) == C)
    assert placement(lake)["slots"] == [C]
    assert not was_forced(lake)


def test_clients_wait_as_long_as_no_replica_has_their_rows(lake: Stage) -> None:
    lake.databases.silent.add(A)
    lake.databases.behind.add(B)
    lake.run(lambda: "postponed" in placement(lake))
    lake.kube.tick(86_400)
    lake.one_round()
    assert (placement(lake)["slots"], inside(lake)) == ([A, B], "activator")
    assert activator_target(lake).addresses == ()
    assert "clients wait for a replica" in lake.condition("main", "ClientsMoved")["message"]
    lake.edit("main", routing="spread")
    lake.run(lambda: inside(lake) == "all")


def test_rows_that_only_the_failed_replica_has_are_awaited_for_a_while(lake: Stage) -> None:
    lake.databases.silent.add(A)
    lake.databases.stranded.append("default.t")
    lake.run(lambda: "move" in placement(lake))
    begun = lake.kube.now
    run_until_slots(lake, B, B)
    assert RETURN_TIMEOUT <= lake.kube.now - begun < RETURN_TIMEOUT + timedelta(seconds=5)
    assert was_forced(lake)


def test_a_write_on_a_withdrawn_replica_does_not_outlast_its_clients(lake: Stage) -> None:
    lake.databases.writes = {A: [timedelta(minutes=1)]}
    lake.databases.probes[A] = {"volume_full": True}
    run_until_slots(lake, B, B)
    assert (lake.databases.writes[A], lake.databases.closed_http) == ([], [A])


def test_clients_that_wake_a_service_get_a_replica_that_has_their_rows() -> None:
    lake = fall_asleep(running(routing="client", idle=IDLE))
    lake.databases.behind = {A, B}
    ask(lake, WAKE)
    lake.run(lambda: "postponed" in placement(lake))
    assert (inside(lake), activator_target(lake).addresses) == ("activator", ())
    lake.databases.behind = {A}
    lake.run(lambda: inside(lake) == B)


def test_clients_that_wake_a_service_share_a_replica_until_queries_compete() -> None:
    lake = fall_asleep(running(routing="client", idle=IDLE))
    ask(lake, WAKE)
    lake.run_until_running("main").one_round()
    assert activator_target(lake).addresses == (lake.status("main")["replicas"][0]["address"],)
    assert (placement(lake)["slots"], lake.databases.disconnected) == ([A], [])
    assert "move" not in placement(lake)
    lake.databases.queries[A] = 2
    run_until_slots(lake, A, B)


def test_idle_replicas_are_a_condition(lake: Stage) -> None:
    lake.kube.patch_status(f"{GROUP}/Service", "clickhouse", "main", {"idleReplicas": [B]})
    lake.one_round()
    assert f"leaves {B} idle" in lake.condition("main", "ReplicasUsed")["message"]
