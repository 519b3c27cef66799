"""New replicas start from the objects of others, or copy and say why."""

import itertools
from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest

from clickhouse_byoc.contract.names import GROUP, WAKE
from clickhouse_byoc.scaling.seeds import Doubt
from tests.controller.finished_seeds import finish
from tests.controller.lost_objects import lose_volume
from tests.controller.memory_kube import condition
from tests.controller.memory_seeds import MemoryBucket, has_unpacker
from tests.controller.stage import PRIMARY, READER, WAREHOUSE, Stage

BIGGER: dict[str, Any] = {"memory": {"minGib": 16, "maxGib": 16}}
OLD = {"r00000", "r00001"}


@pytest.fixture(scope="module")
def running_lake() -> Stage:
    stage = Stage()
    stage.kube.present("ConfigMap", "byoc-system", "deployment")["data"]["data_bucket"] = "data"
    spec = WAREHOUSE | {"disk": "objectStorage", "seeding": True}
    stage.kube.person_makes("Warehouse", "lake", spec)
    stage.kube.person_makes("Service", "main", PRIMARY)
    return stage.run_until_running("main")


@pytest.fixture
def bucket(running_lake: Stage) -> MemoryBucket:
    return MemoryBucket(running_lake.copy())


def resize(bucket: MemoryBucket) -> set[str]:
    bucket.stage.edit("main", **BIGGER)
    return finish(bucket)


def test_the_first_replicas_have_nothing_to_be_seeded_with(running_lake: Stage) -> None:
    assert "Seeded" not in [each["type"] for each in running_lake.status("main")["conditions"]]


def test_a_resize_seeds_all_new_replicas_from_one_source(bucket: MemoryBucket) -> None:
    assert resize(bucket) == bucket.seeded == {"r00002", "r00003"}
    seeded = bucket.stage.condition("main", "Seeded")
    assert (seeded["status"], seeded["message"]) == (
        "True",
        "replica r00002 was seeded from r00000; replica r00003 was seeded from r00000",
    )


def test_a_new_service_is_seeded_from_the_primary(bucket: MemoryBucket) -> None:
    bucket.stage.kube.person_makes("Service", "reader", READER)
    assert finish(bucket, "reader") == bucket.seeded == {"r00002"}


def test_a_replica_that_someone_deletes_is_replaced_by_a_seeded_one(bucket: MemoryBucket) -> None:
    """Also while it is being seeded, when its record goes with it."""
    lake = bucket.stage

    def delete_with_volume(rid: str) -> None:
        lake.kube.delete("StatefulSet", "clickhouse", f"lake-main-{rid}")
        lake.kube.delete("PersistentVolumeClaim", "clickhouse", f"data-lake-main-{rid}-0")

    delete_with_volume("r00001")
    lake.run(lambda: bool(bucket.packers()))
    delete_with_volume("r00002")
    lake.run(lambda: "r00003" in bucket.seeded)
    assert finish(bucket) == {"r00000", "r00003"}


def test_a_replica_that_loses_its_volume_is_replaced_by_a_seeded_one(bucket: MemoryBucket) -> None:
    lake = bucket.stage
    lose_volume(lake, "r00001")
    lake.run(lambda: "r00002" in bucket.seeded)
    assert finish(bucket) == {"r00000", "r00002"}
    assert "VolumeLost" in [event["reason"] for event in lake.kube.events]


def test_replicas_stay_if_all_have_lost_their_volumes(bucket: MemoryBucket) -> None:
    lake = bucket.stage
    lose_volume(lake, "r00000")
    lose_volume(lake, "r00001")
    lake.databases.join_errors, until = 1000, lake.kube.now + timedelta(minutes=1)
    lake.run(lambda: lake.kube.now > until, 1000)
    assert (len(lake.sets("main")), lake.databases.registered) == (2, set(OLD))
    assert next(lake.ids) == 2


def test_the_option_replaces_no_replica_and_leaves_no_trace_in_a_pod(
    running_lake: Stage, bucket: MemoryBucket
) -> None:
    lake, plain = bucket.stage, MemoryBucket(running_lake.copy())
    plain.stage.kube.person_edits("Warehouse", "lake", {"seeding": False})
    assert finish(plain) == OLD
    assert resize(plain) == resize(bucket) and not plain.seeded
    assert [each["spec"] for each in lake.sets("main")] == [
        each["spec"] for each in plain.stage.sets("main")
    ]


def crash_points(start: Callable[[], MemoryBucket]) -> range:
    """The writes of the controller from the request until its last seed has ended."""
    bucket = start()
    lake, before = bucket.stage, bucket.stage.kube.writes
    lake.run(lambda: bool(bucket.open_seeds())).run(lambda: not bucket.open_seeds())
    return range(lake.kube.writes - before)


@pytest.mark.parametrize("doubt", [None, Doubt("other rows", final=True)], ids=["good", "bad"])
def test_a_crash_at_any_write_loses_no_object_and_blocks_nothing(
    running_lake: Stage, doubt: Doubt | None
) -> None:
    def start() -> MemoryBucket:
        bucket = MemoryBucket(running_lake.copy())
        bucket.stage.databases.doubt = doubt
        bucket.stage.edit("main", replicas=3)
        return bucket

    points = crash_points(start)
    assert len(points) > 10
    for point in points:
        bucket = start()
        bucket.stage.kube.dies_at = bucket.stage.kube.writes + point
        new = finish(bucket) - OLD
        assert bucket.stage.kube.dies_at is None
        assert len(new) == 1 and (new <= bucket.seeded) == (doubt is None)


def test_a_sweep_during_a_seed_would_lose_objects(bucket: MemoryBucket) -> None:
    bucket.sweeps_despite_seeds = True
    with pytest.raises(AssertionError, match="refers to a deleted object"):
        resize(bucket)


def ended(message: str) -> dict[str, Any]:
    return {"terminated": {"exitCode": 1, "message": f"earlier\n{message}\n"}}


FAILURES: dict[str, tuple[str, object]] = {
    "other rows": ("doubt", Doubt("other rows", final=True)),
    "it lacks part 1": ("doubt", Doubt("it lacks part 1")),
    "packing failed on replica r00000: format 6": (
        "packer_status",
        {"phase": "Failed", "containerStatuses": [{"state": ended("format 6")}]},
    ),
    "Node didn't have enough": (
        "packer_status",
        {"phase": "Failed", "message": "Node didn't have enough resource: memory"},
    ),
    "NotReady": ("packer_status", {"phase": "Running"}),
    "out of memory": (
        "unpacker_status",
        {"name": "seed", "lastState": {"terminated": {"exitCode": 137, "reason": "OOMKilled"}}},
    ),
    "the manifest is damaged": (
        "unpacker_status",
        {"name": "seed", "restartCount": 3, "lastState": ended("the manifest is damaged")},
    ),
}


@pytest.mark.parametrize(("why", "failure"), FAILURES.items(), ids=FAILURES.keys())
def test_after_any_doubt_the_replicas_copy_and_the_service_says_why(
    bucket: MemoryBucket, why: str, failure: tuple[str, object]
) -> None:
    lake, (name, value) = bucket.stage, failure
    owner = lake.databases if name == "doubt" else bucket
    before = getattr(owner, name)
    lake.kube.events.clear()
    setattr(owner, name, value)
    new = resize(bucket)
    assert len(new) == 2 and not new & {*OLD, *bucket.seeded}
    seeded = lake.condition("main", "Seeded")
    assert (seeded["status"], seeded["reason"]) == ("False", "Copied") and why in seeded["message"]
    warnings = [each for each in lake.kube.events if each["type"] == "Warning"]
    assert {each["reason"] for each in warnings} == {"SeedDiscarded"}

    setattr(owner, name, before)
    lake.edit("main", replicas=3)
    assert len(finish(bucket) & bucket.seeded) == 1, "the next change is seeded again"


def test_an_upgrade_is_seeded_while_the_record_says_that_it_has_passed(
    bucket: MemoryBucket,
) -> None:
    def record(result: str) -> None:
        entry = {"26.9.2.1_to_26.10": f'{{"result": "{result}", "at": "2026-12-01T10:00:00Z"}}'}
        meta = {"name": "seeding-contract", "namespace": "byoc-system"}
        lake.kube.apply({"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": entry})
        lake.kube.tick(10)

    def upgrade(tag: str) -> set[str]:
        """The servers in memory are 26.9.2.1 under any tag."""
        lake.edit("main", image=f"clickhouse/clickhouse-server:{tag}")
        return finish(bucket)

    lake = bucket.stage
    upgrade("26.10")
    assert "--upgrade-to 26.10`" in lake.condition("main", "Seeded")["message"]
    assert not bucket.seeded
    record("passed")
    assert upgrade("26.10.2") == bucket.seeded
    record("failed")
    assert not upgrade("26.10.3") & bucket.seeded
    assert "seeding failed its test" in lake.condition("main", "Seeded")["message"]


def test_a_passing_doubt_only_delays(bucket: MemoryBucket) -> None:
    lake = bucket.stage
    lake.databases.doubt = Doubt("it lacks part 1")
    lake.edit("main", replicas=3)
    until = lake.kube.now + timedelta(minutes=4)
    lake.run(lambda: lake.kube.now > until)
    assert lake.serving("main") == OLD
    assert "it lacks part 1" in lake.condition("main", "Seeded")["message"]
    lake.databases.doubt = None
    assert finish(bucket) - OLD == bucket.seeded


@pytest.mark.parametrize(("seconds", "seeded"), [(15, True), (300, False)])
def test_new_replicas_wait_a_while_for_a_source_that_is_in_sync(
    bucket: MemoryBucket, seconds: int, seeded: bool
) -> None:
    """In an upgrade, each Keeper member that restarts puts the sources out of sync."""
    lake = bucket.stage
    lake.databases.queue |= dict.fromkeys(OLD, 100)
    lake.edit("main", replicas=3)
    until = lake.kube.now + timedelta(seconds=seconds)
    lake.run(lambda: lake.kube.now > until or len(lake.sets("main")) > len(OLD))
    assert ("to seed the new ones" in lake.status("main")["op"].get("message", "")) is seeded
    lake.databases.queue.clear()
    assert (finish(bucket) - OLD == bucket.seeded) is seeded


def test_a_seeded_replica_that_never_catches_up_is_discarded(bucket: MemoryBucket) -> None:
    """Also if each pass takes longer than the pause between two checks."""
    lake = bucket.stage
    lake.databases.queue["r00002"] = 100

    def slowly(stage: Stage) -> None:
        bucket.go_on()
        stage.kube.tick(3)

    lake.after_pass = slowly
    lake.edit("main", replicas=3)
    assert finish(bucket) - OLD == {"r00003"}
    assert "has not moved for 30 minutes" in lake.condition("main", "Seeded")["message"]


def test_a_source_that_stops_serving_is_not_packed(bucket: MemoryBucket) -> None:
    lake = bucket.stage
    lake.edit("main", replicas=3)
    lake.run(lambda: bool(bucket.open_seeds()))
    del lake.kube.documents["Pod", "clickhouse", "lake-main-r00000-0"]
    assert len(finish(bucket)) == 3
    assert "its source r00000 no longer serves" in lake.condition("main", "Seeded")["message"]


def wake_behind(bucket: MemoryBucket, *, missed_bytes: int) -> None:
    """Its replica r00002 fetches 1 MB in each second."""
    lake, databases = bucket.stage, bucket.stage.databases
    lake.kube.person_makes("Service", "reader", READER)
    finish(bucket, "reader")
    lake.edit("reader", desired="Stopped")
    lake.run(lambda: lake.status("reader")["phase"] == "Stopped")
    databases.stored = dict.fromkeys(OLD, missed_bytes)
    woken_at = lake.kube.now

    def fetch(stage: Stage) -> None:
        fetched = min(int((stage.kube.now - woken_at).total_seconds() * 1e6), missed_bytes)
        databases.stored["r00002"] = fetched
        databases.queue["r00002"] = 0 if fetched == missed_bytes else 100
        bucket.go_on()

    fetch(lake)
    lake.after_pass = fetch
    lake.edit("reader", desired="Running")


def test_a_service_that_has_missed_much_wakes_with_a_seeded_replica(bucket: MemoryBucket) -> None:
    wake_behind(bucket, missed_bytes=10**12)
    lake, woken_at = bucket.stage, bucket.stage.kube.now
    lake.run(lambda: bool(lake.serving("reader")))
    assert lake.kube.now - woken_at < timedelta(minutes=2)
    assert finish(bucket, "reader") == {"r00003"}


def wake_after_busy_night(bucket: MemoryBucket, missed_gib: int, **service: Any) -> Stage:
    """The service sleeps by itself, and a client wakes it."""
    lake = bucket.stage
    idle = {"enabled": True, "timeoutMinutes": 5}
    lake.kube.person_makes("Service", "reader", READER | {"idle": idle} | service)
    finish(bucket, "reader")
    lake.databases.inserted.append((lake.kube.now, 2**50))
    lake.run(lambda: lake.status("reader")["phase"] == "Idle")
    lake.databases.inserted.append((lake.kube.now, missed_gib * 2**30))
    for _ in range(5):
        lake.one_round()
        lake.kube.tick(60)
    assert len(lake.sets("reader")) == 1, "a sleeping service gets no replicas"
    call = {"metadata": {"annotations": {WAKE: lake.status("reader")["idle"]["sleep"]}}}
    lake.kube.patch(f"{GROUP}/Service", "clickhouse", "reader", call)
    return lake.run(lambda: lake.status("reader")["phase"] == "Waking")


def test_after_a_long_sleep_only_seeded_replicas_start(bucket: MemoryBucket) -> None:
    lake = wake_after_busy_night(bucket, 150)
    assert lake.condition("reader", "CaughtUp")["reason"] == "Seeding"

    def serves() -> bool:
        assert not lake.kube.find("Pod", "clickhouse", "lake-reader-r00002-0")
        return bool(lake.serving("reader"))

    lake.run(serves)
    assert finish(bucket, "reader") == {"r00003"}
    assert "CaughtUp" not in str(lake.status("reader"))


def test_after_a_quiet_night_the_same_replicas_start(bucket: MemoryBucket) -> None:
    lake = wake_after_busy_night(bucket, 5)
    assert "CaughtUp" not in str(lake.status("reader"))
    assert finish(bucket, "reader") == {"r00002"}


@pytest.mark.parametrize("fault", ["doubt", "no node", "no source"])
def test_if_their_successors_fail_the_sleepers_start(bucket: MemoryBucket, fault: str) -> None:
    lake = wake_after_busy_night(bucket, 150)
    pending = {
        "phase": "Pending",
        "conditions": [condition("PodScheduled", "False", lake.kube.now)],
    }
    if fault == "doubt":
        lake.databases.doubt = Doubt("other rows", final=True)
    elif fault == "no node":
        lake.kube.unready = lambda pod: pending if has_unpacker(pod["spec"]) else None
    else:
        bucket.packer_status = {"phase": "Failed"}
    lake.run(lambda: bool(lake.serving("reader")), 900)
    assert finish(bucket, "reader") == {"r00002"}


def test_a_service_that_has_to_copy_says_how_long_that_takes(bucket: MemoryBucket) -> None:
    lake = wake_after_busy_night(bucket, 150, access="readWrite")
    lake.databases.queue["r00002"] = 100
    lake.run(lambda: lake.status("reader")["op"]["state"] == "Sync")
    message = lake.condition("reader", "CaughtUp")["message"]
    assert "copy up to 150.0 GiB" in message and "about 16 minutes" in message


WAKES = {
    "little": (10**8, 0),
    "off": (3 * 10**8, 0),
    "doubt": (3 * 10**8, 1),
    "no source": (3 * 10**8, 1),
}


@pytest.mark.parametrize(("case", "sizes"), WAKES.items(), ids=WAKES.keys())
def test_otherwise_its_replica_catches_up(
    bucket: MemoryBucket, case: str, sizes: tuple[int, int]
) -> None:
    lake, (missed_bytes, attempts) = bucket.stage, sizes
    wake_behind(bucket, missed_bytes=missed_bytes)
    lake.kube.person_edits("Warehouse", "lake", {"seeding": case != "off"})
    lake.databases.doubt = Doubt("other rows", final=True) if case == "doubt" else None
    lake.databases.queue |= dict.fromkeys(OLD, 100 if case == "no source" else 0)
    assert finish(bucket, "reader") == {"r00002"}
    assert next(lake.ids) == 3 + attempts


@pytest.mark.parametrize(
    ("change", "rounds"), list(itertools.product(["withdrawn", "stopped", "deleted"], [3, 5, 7]))
)
def test_an_abandoned_seed_leaves_nothing(bucket: MemoryBucket, change: str, rounds: int) -> None:
    lake = bucket.stage
    lake.databases.doubt = Doubt("not yet")
    lake.kube.person_makes("Service", "reader", READER)
    lake.run(lambda: bool(bucket.open_seeds()))
    left = iter(range(rounds, -1, -1))
    lake.run(lambda: not next(left))
    if change == "deleted":
        lake.delete("Service", "reader")
    else:
        lake.edit("reader", **(BIGGER if change == "withdrawn" else {"desired": "Stopped"}))
    lake.run(lambda: "r00002" not in bucket.open_seeds())
    assert "r00002" not in lake.databases.registered
    assert not [key for key in lake.kube.documents if "r00002" in key[2]]
