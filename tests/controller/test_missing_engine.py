"""A warehouse whose tables need an engine that its image lacks."""

from tests.controller.stage import PRIMARY, Stage

SHARED = {"storageProfile": "smt"}


def test_a_new_one_is_refused_before_anything_is_made() -> None:
    stage = Stage().warehouse_with(main=PRIMARY)
    stage.kube.person_edits("Warehouse", "lake", SHARED)
    for _ in range(5):
        stage.one_round()
        stage.kube.tick()
    told = {each["type"]: each for each in stage.status("lake", "Warehouse")["conditions"]}
    assert (told["Accepted"]["status"], told["Accepted"]["reason"]) == ("False", "NoEngine")
    assert "SharedMergeTree" in told["Accepted"]["message"]
    assert stage.condition("main", "Accepted")["reason"] == "NoEngine"
    assert not stage.kube.list("StatefulSet", "clickhouse", {})


def test_one_of_an_earlier_release_goes_on() -> None:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    stage.kube.person_edits("Warehouse", "lake", SHARED)
    stage.edit("main", replicas=3)
    stage.run(lambda: len(stage.serving("main")) == 3)
    stage.run(lambda: stage.status("lake", "Warehouse")["phase"] == "Ready")
