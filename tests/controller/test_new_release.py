"""A release that only changes how replicas are built replaces them in the maintenance window."""

import base64
import dataclasses
from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest

from clickhouse_byoc.cli.services.list_show import print_service
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.contract.names import GROUP, REPLICA_LABEL, REQUEST, SPEC_HASH_LABEL
from clickhouse_byoc.contract.service_spec import Tls
from clickhouse_byoc.contract.warehouse_spec import Disk, Encryption
from clickhouse_byoc.operations.services.view import service_view
from clickhouse_byoc.warehouses.manifests import replica
from clickhouse_byoc.warehouses.manifests.request import digest_of, request_of
from clickhouse_byoc.warehouses.server.inventory import Check
from tests.controller.maintenance_window import TUESDAY, UNTIL_TUESDAY, rounds
from tests.controller.stage import PRIMARY, Stage
from tests.warehouses.samples import DEPLOYMENT, LAKE, MAIN

OLD = {"r00000", "r00001"}
WEEK, HOUR = timedelta(weeks=1), timedelta(hours=1)
Release = Callable[[Stage], Stage]


@pytest.fixture(scope="module")
def running_lake() -> Stage:
    stage = Stage().warehouse_with(main=PRIMARY | {"restartToken": "long ago"})
    stage.kube.person_edits("Warehouse", "lake", {"maintenanceWindow": TUESDAY})
    return stage.run_until_running("main")


@pytest.fixture
def lake(running_lake: Stage) -> Stage:
    return running_lake.copy()


@pytest.fixture(params=["recorded", "unrecorded"])
def release(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Release:
    """Installs a release with another config.xml. The one before may have recorded no requests."""

    def install(stage: Stage) -> Stage:
        before = replica.server_config
        monkeypatch.setattr(
            replica, "server_config", lambda *of, **how: before(*of, **how) + "<!-- new -->"
        )
        if request.param == "unrecorded":
            forget_requests(stage)
        stage.restart()
        return stage

    return install


def stored_sets(stage: Stage) -> list[dict[str, Any]]:
    return list(stage.kube.stored("StatefulSet", "clickhouse", {f"{GROUP}/service": "main"}))


def forget_requests(stage: Stage) -> None:
    for each in stored_sets(stage):
        del each["metadata"]["annotations"][REQUEST]


def existing(stage: Stage) -> set[str]:
    return {each["metadata"]["labels"][REPLICA_LABEL] for each in stage.sets("main")}


def waits(stage: Stage) -> bool:
    return any(each["type"] == "UpToDate" for each in stage.status("main")["conditions"])


def assert_replaced(stage: Stage) -> None:
    stage.run(lambda: stage.is_running("main") and not existing(stage) & OLD)
    assert len({each["metadata"]["labels"][SPEC_HASH_LABEL] for each in stage.sets("main")}) == 1
    assert not waits(stage)


def test_replicas_wait_for_the_window_and_say_so(lake: Stage, release: Release, capsys) -> None:
    rounds(release(lake), 3)
    writes = lake.kube.writes
    rounds(lake, 3)
    assert (existing(lake), lake.is_running("main"), lake.kube.writes) == (OLD, True, writes)
    print_service(service_view(lake.kube.find(f"{GROUP}/Service", "clickhouse", "main")))
    [line] = [each for each in capsys.readouterr().out.splitlines() if each.startswith("pending")]
    assert "maintenance window, which opens at 2026-01-06T06:00:00Z" in line
    lake.kube.now += UNTIL_TUESDAY
    assert_replaced(lake)


def test_without_a_window_they_are_replaced_at_once(lake: Stage, release: Release) -> None:
    lake.kube.person_edits("Warehouse", "lake", {"maintenanceWindow": None})
    assert_replaced(release(lake))


ASKED = {
    "a restart": ("Service", "main", {"restartToken": "now"}),
    "a size": ("Service", "main", {"memory": {"minGib": 16, "maxGib": 16}}),
    "a query setting": ("Service", "main", {"settings": {"max_execution_time": 60}}),
    "a volume": ("Warehouse", "lake", {"replicaVolume": {"sizeGib": 200}}),
    "an urgent version": ("Warehouse", "lake", {"version": "26.10", "urgentVersion": "26.10"}),
}


@pytest.mark.parametrize("edit", ASKED.values(), ids=ASKED.keys())
def test_what_users_ask_for_does_not_wait_even_if_no_controller_saw_it(
    lake: Stage, release: Release, edit: tuple[str, str, dict[str, Any]]
) -> None:
    lake.kube.person_edits(*edit)
    assert_replaced(release(lake))
    assert lake.kube.now.weekday() == 0


def test_a_copy_for_a_resize_is_not_thrown_away(lake: Stage, release: Release) -> None:
    new = {"r00002", "r00003"}
    lake.databases.queue = dict.fromkeys(new, 500)
    lake.edit("main", memory={"minGib": 16, "maxGib": 16})
    lake.run(lambda: lake.status("main")["op"]["state"] == "Sync")
    rounds(release(lake), 3)
    lake.databases.queue.clear()
    lake.run_until_running("main")
    assert (existing(lake), waits(lake)) == (new, True)


def test_an_added_replica_is_new_and_stays_longest(lake: Stage, release: Release) -> None:
    rounds(release(lake), 1)
    lake.edit("main", replicas=3)
    lake.run_until_running("main")
    assert existing(lake) == OLD | {"r00002"}
    assert "of r00000, r00001:" in lake.condition("main", "UpToDate")["message"]
    lake.edit("main", replicas=2)
    lake.run_until_running("main")
    assert existing(lake) == {"r00000", "r00002"}
    lake.kube.now += UNTIL_TUESDAY
    assert_replaced(lake)
    assert "r00002" in existing(lake)


def copy_until_the_window_has_closed(stage: Stage) -> None:
    stage.databases.queue = {f"r{number:05}": 500 for number in range(2, 20)}
    stage.run(lambda: stage.status("main")["op"]["state"] == "Sync")
    stage.kube.now += 7 * HOUR
    stage.restart()
    rounds(stage, 2)


def test_a_copy_goes_on_after_the_window_closes(lake: Stage, release: Release) -> None:
    release(lake).kube.now += UNTIL_TUESDAY
    copy_until_the_window_has_closed(lake)
    lake.databases.queue.clear()
    assert_replaced(lake)
    assert existing(lake) == {"r00002", "r00003"}


def test_a_renewal_that_waited_for_detached_data_waits_for_the_next_window(
    lake: Stage, release: Release
) -> None:
    lake.databases.only_here["r00000", Check.DETACHED] = "detached data of readings"
    release(lake).kube.now += UNTIL_TUESDAY
    lake.run(lambda: lake.status("main")["op"]["reason"] == "DetachedData")
    lake.kube.now += 7 * HOUR
    lake.databases.only_here.clear()
    rounds(lake, 3)
    assert (existing(lake), waits(lake)) == (OLD, True)


def test_an_added_replica_keeps_its_clients_during_the_copy(lake: Stage, release: Release) -> None:
    rounds(release(lake), 1)
    lake.edit("main", replicas=3)
    lake.run_until_running("main").kube.now += UNTIL_TUESDAY
    copy_until_the_window_has_closed(lake)
    lake.databases.silent.add("r00002")
    rounds(lake, 1)
    assert lake.serving("main") == OLD | {"r00002"}


def test_a_failed_attempt_waits_for_the_next_window_three_times(
    lake: Stage, release: Release
) -> None:
    opening = release(lake).kube.now + UNTIL_TUESDAY
    for week in range(3):
        lake.kube.now = opening + week * WEEK
        copy_until_the_window_has_closed(lake)
        for _ in range(30):
            lake.one_round()
            lake.kube.tick(300)
        assert existing(lake) == OLD
        assert lake.status("main")["op"]["state"] == ("Failed" if week == 2 else "Done")
    lake.kube.now = opening + 3 * WEEK
    rounds(lake, 3)
    assert existing(lake) == OLD


def test_a_sleeping_service_wakes_for_the_window(lake: Stage, release: Release) -> None:
    lake.edit("main", idle={"enabled": True, "timeoutMinutes": 15})
    lake.run(lambda: lake.status("main")["phase"] == "Idle")
    rounds(release(lake), 3)
    assert (lake.status("main")["phase"], waits(lake)) == ("Idle", True)
    lake.kube.now += UNTIL_TUESDAY
    lake.run(lambda: existing(lake) != OLD)
    assert lake.serving("main") == OLD
    assert_replaced(lake)
    lake.run(lambda: lake.status("main")["phase"] == "Idle")


def test_a_stopped_service_stays_stopped_and_starts_as_it_was(
    lake: Stage, release: Release
) -> None:
    lake.edit("main", desired="Stopped")
    lake.run(lambda: lake.status("main")["phase"] == "Stopped")
    release(lake).kube.now += UNTIL_TUESDAY
    rounds(lake, 3)
    assert lake.status("main")["phase"] == "Stopped"
    lake.kube.now += 6 * HOUR
    lake.edit("main", desired="Running")
    rounds(lake.run_until_running("main"), 3)
    assert (existing(lake), waits(lake)) == (OLD, True)


@pytest.mark.parametrize("reloads", [True, False], ids=["reloads", "first release"])
@pytest.mark.parametrize("release", ["unrecorded"], indirect=True)
def test_a_new_password_replaces_only_replicas_that_cannot_reload_it(
    lake: Stage, release: Release, reloads: bool
) -> None:
    for each in () if reloads else stored_sets(lake):
        [server] = each["spec"]["template"]["spec"]["containers"]
        server["env"].append({"name": "DEFAULT_PASSWORD_SHA256"})
    rounds(release(lake), 3)
    assert existing(lake) == OLD
    change = {"data": {"default_password": base64.b64encode(b"another").decode()}}
    lake.kube.patch("Secret", "clickhouse", "lake-credentials", change)
    rounds(lake, 3)
    assert (existing(lake) == OLD) is reloads


def test_the_digest_of_a_request_is_the_same_in_every_release() -> None:
    assert digest_of(request_of(DEPLOYMENT, LAKE, MAIN)) == "51c686e116"


NOT_REQUESTED = {
    Service: {"name", "namespace", "warehouse", "access", "settings", "mysql"},
    Warehouse: {"name", "namespace", "uid", "profile", "disk", "data_bucket", "restore"}
    | {"data_format", "recovery"},
    Deployment: {"name", "region", "data_bucket", "server_cloud", "tde_role_arn", "image_control"},
}
"""Fixed from the creation on, ours to choose, reloaded, or compared separately."""


def fields_read_by(function: Callable[..., object]) -> set[tuple[type, str]]:
    read = set()

    def watched(value: Any) -> Any:
        kind = type(value)

        def note(self: object, name: str) -> object:
            if name in kind.__dataclass_fields__:
                read.add((kind, name))
            return object.__getattribute__(self, name)

        return type("Watched", (kind,), {"__getattribute__": note})(**vars(value))

    warehouse = dataclasses.replace(LAKE, disk=Disk.OBJECT_STORAGE, encryption=Encryption(made=1))
    deployment = dataclasses.replace(DEPLOYMENT, backup_bucket="backups")
    function(*map(watched, (deployment, warehouse, dataclasses.replace(MAIN, tls=Tls(secret="s")))))
    return read


def test_whatever_users_can_change_in_a_replica_is_part_of_the_request() -> None:
    """Otherwise their change would wait for the window."""
    built_from = fields_read_by(
        lambda *of: (replica.config_files(*of, "r"), replica.pod_spec(*of, "r"))
    )
    fixed = {(kind, name) for kind, names in NOT_REQUESTED.items() for name in names}
    assert built_from - fields_read_by(request_of) - fixed == set()
