"""A table or a full volume keeps the servers of a service from starting."""

import pytest

from clickhouse_byoc.controller import start_repair
from clickhouse_byoc.warehouses.server.unloadable_tables import find_unloadable_table
from tests.controller.memory_kube import condition
from tests.controller.stage import PRIMARY, Stage

FILE = "store/45a/45a85990-bb42-536a-9f60-cafa7fa75c8f/t.sql"
URL = "TABLE default.t (`id` UInt64) ENGINE = URL(feed)"
WITH_ROWS = "TABLE default.t (`id` UInt64 COMMENT ' ENGINE = URL') ENGINE = ReplicatedMergeTree"


def log_line(definition: str, code: int = 36) -> str:
    return (
        "<Error> Application: Code: 722. DB::Exception: Waited job failed: Code: 695."
        f" DB::Exception: Load job 'load table default.t' failed: Code: {code}. DB::Exception:"
        f" hunter2: Cannot attach table `default`.`t` from metadata file {FILE} from query"
        f" ATTACH {definition}"
    )


@pytest.mark.parametrize(
    ("definition", "code", "shared", "repair"),
    [
        (URL, 36, ["default"], "forget-definition"),
        ("TABLE default.t (`id` UInt8) AS s3(feed)", 36, ["default"], "forget-definition"),
        (URL, 36, [], None),
        (WITH_ROWS, 499, ["default"], None),
        (WITH_ROWS, 231, ["default"], "detach-broken-parts"),
        ("MATERIALIZED VIEW default.t ENGINE = URL(feed) AS SELECT 1", 36, ["default"], None),
    ],
)
def test_only_what_keeper_can_give_back_is_forgotten(definition, code, shared, repair) -> None:
    assert find_unloadable_table([log_line(definition, code)], shared).repair == repair


def test_the_definition_on_the_volume_is_checked_again(tmp_path) -> None:
    (tmp_path / "t.sql").write_text(f"ATTACH {WITH_ROWS}")
    start_repair.main(["forget-definition", str(tmp_path), "t.sql"])
    assert (tmp_path / "t.sql").exists()


def first_containers(pod: dict) -> list[str]:
    return [each["name"] for each in pod["spec"].get("initContainers") or ()]


def crashing(definition: str) -> tuple[Stage, set[str]]:
    stage = Stage()
    stage.warehouse_with(main=PRIMARY)
    stage.run_until_running("main")
    old = stage.serving("main")

    def unready(pod: dict) -> dict | None:
        if "repair" in first_containers(pod) or "keeper" in pod["metadata"]["name"]:
            return None
        crashed = {"restartCount": 3, "lastState": {"terminated": {"exitCode": 210}}}
        scheduled = condition("PodScheduled", "True", stage.kube.now)
        return {"phase": "Running", "conditions": [scheduled], "containerStatuses": [crashed]}

    stage.kube.unready, stage.kube.logs = unready, lambda pod: [log_line(definition)]
    for rid in old:
        del stage.kube.documents["Pod", "clickhouse", f"lake-main-{rid}-0"]
    return stage, old


def test_the_same_replicas_start_without_the_table() -> None:
    stage, old = crashing(URL)
    stage.run(lambda: stage.serving("main") == old)
    stage.run(lambda: "/repairing" not in str(stage.kube.documents))
    sets = stage.kube.list("StatefulSet", "clickhouse", {})
    assert not any("repair" in first_containers(each["spec"]["template"]) for each in sets)
    assert "cannot load table default.t, and starts without it" in str(stage.kube.events)


def test_a_table_with_rows_is_named_without_the_text_of_its_error() -> None:
    stage, _ = crashing(WITH_ROWS)
    stage.run(lambda: "loading table default.t fails with code 36" in str(stage.status("main")))
    assert "hunter2" not in f"{stage.kube.documents}{stage.kube.events}"


@pytest.mark.parametrize("crashes", [False, True])
def test_full_volumes_grow_by_the_command_in_the_status(crashes: bool) -> None:
    stage, old = crashing(URL)
    stage.kube.logs = lambda pod: ["Cannot write to file status: No space left on device"]
    if not crashes:
        stage.kube.unready = lambda pod: None
        stage.databases.probes = {rid: {"volume_full": True} for rid in old}
    stage.run(lambda: "has a full volume; enlarge it" in str(stage.status("main")))
    stage.kube.person_edits("Warehouse", "lake", {"replicaVolume": {"sizeGib": 999}})

    def sizes() -> set[str]:
        names = (f"data-lake-main-{rid}-0" for rid in old)
        claims = (stage.kube.find("PersistentVolumeClaim", "clickhouse", name) for name in names)
        return {claim["spec"]["resources"]["requests"]["storage"] for claim in claims}

    stage.run(lambda: sizes() == {"999Gi"})
