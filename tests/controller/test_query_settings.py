from xml.etree import ElementTree

from clickhouse_byoc.contract.names import SERVICE_LABEL
from tests.controller.stage import PRIMARY, Stage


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
