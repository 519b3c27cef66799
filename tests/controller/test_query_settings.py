from xml.etree import ElementTree

import pytest

from clickhouse_byoc.contract.names import SERVICE_LABEL
from clickhouse_byoc.warehouses.manifests import replica
from clickhouse_byoc.warehouses.server import users
from tests.controller.stage import PRIMARY, Stage
from tests.warehouses.samples import LAKE, MAIN

PINNED = "enable_positional_arguments_for_projections"


def limits(stage: Stage, profile: str) -> set[str | None]:
    """`max_execution_time` in the files of all replicas."""
    files = stage.kube.list("ConfigMap", "clickhouse", {SERVICE_LABEL: "main"})
    found = [ElementTree.fromstring(each["data"]["users.xml"]) for each in files]
    return {each.findtext(f"profiles/{profile}/max_execution_time") for each in found}


def test_settings_reach_running_replicas_and_new_ones() -> None:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    before = stage.serving("main")
    stage.edit("main", settings={"max_execution_time": 60})
    stage.run_until_running("main")
    assert (limits(stage, "default"), limits(stage, "internal")) == ({"60"}, {"0"})
    assert stage.serving("main") == before

    stage.edit("main", replicas=3)
    stage.run_until_running("main")
    assert before < stage.serving("main")
    assert limits(stage, "default") == {"60"}

    stage.edit("main", settings=None)
    stage.run_until_running("main")
    assert limits(stage, "default") == {None}


def test_a_release_pins_a_setting_in_running_replicas(monkeypatch: pytest.MonkeyPatch) -> None:
    def pins() -> set[str | None]:
        files = stage.kube.list("ConfigMap", "clickhouse", {SERVICE_LABEL: "main"})
        found = [ElementTree.fromstring(each["data"]["users.xml"]) for each in files]
        return {each.findtext(f"profiles/default/{PINNED}") for each in found}

    with monkeypatch.context() as earlier:
        earlier.setattr(users, "RELOADED_PINS", {})
        earlier.setattr(users, "RELOADED_FOR_CONTROLLER", {})
        earlier.setattr(replica, "RELOADED_REVISION", "")
        stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    before = stage.serving("main")
    assert pins() == {None}
    stage.restart()
    stage.run(lambda: pins() == {"0"}).run_until_running("main")
    assert stage.serving("main") == before


@pytest.mark.parametrize(("version", "knows"), [("25.8", False), ("25.12", True)])
def test_only_a_server_that_knows_the_pinned_setting_gets_it(version: str, knows: bool) -> None:
    text = users.users_config(LAKE.profile, MAIN, f"clickhouse/clickhouse-server:{version}")
    assert (PINNED in text) == knows


@pytest.mark.parametrize(
    ("chosen", "for_users"),
    [
        (None, "backward_compatible_choice"),
        ({"deduplicate_insert": "disable"}, "backward_compatible_choice"),
        ({"deduplicate_insert": "enable"}, "enable"),
    ],
)
def test_only_a_service_that_asks_skips_equal_inserts_and_pipes_always_do(
    chosen: dict[str, str] | None, for_users: str
) -> None:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    stage.edit("main", settings=chosen)
    stage.run_until_running("main")
    first, *_ = stage.kube.list("ConfigMap", "clickhouse", {SERVICE_LABEL: "main"})
    found = ElementTree.fromstring(first["data"]["users.xml"])
    assert found.findtext("profiles/default/deduplicate_insert") == for_users
    assert found.findtext("profiles/internal/deduplicate_insert") == "enable"


@pytest.mark.parametrize(("own", "expected"), [({}, "0"), ({"async_insert": True}, "1")])
def test_a_service_that_skips_equal_inserts_writes_them_at_once(own: dict, expected: str) -> None:
    primary = PRIMARY | {
        "zoneSafeInserts": True,
        "settings": {"deduplicate_insert": "enable"} | own,
    }
    stage = Stage().warehouse_with(main=primary).run_until_running("main")
    first, *_ = stage.kube.list("ConfigMap", "clickhouse", {SERVICE_LABEL: "main"})
    found = ElementTree.fromstring(first["data"]["users.xml"])
    assert found.findtext("profiles/default/async_insert") == expected
