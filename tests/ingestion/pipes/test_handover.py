"""A pipe whose files an S3Queue of an earlier release has loaded keeps its position."""

from __future__ import annotations

from clickhouse_byoc.contract.credentials import OPERATOR_USER
from clickhouse_byoc.controller.keeper_recovery.keeper_client import keeper_session
from clickhouse_byoc.warehouses.pipes.tables import CREATE_DATABASE, FEED, QUEUE, Names
from tests.clickhouse.processes import OPERATOR_PASSWORD
from tests.ingestion.pipes.bucket_pipes import HASTY, errors_in, plain_table
from tests.ingestion.pipes.files import KEYS, Folder
from tests.ingestion.pipes.lab import Lab


def start_queue(folder: Folder, select: str = "*") -> Names:
    """Creates the pipe with the tables of that release. The caller holds the controller back."""
    lab, source = folder.lab, folder.source(isContinuous=True)
    plain_table(lab, folder.name)
    lab.create(folder.name, source, KEYS, settings=HASTY)
    names, login = Names(lab.pipe(folder.name)), "', '".join(KEYS.values())
    for statement in (
        CREATE_DATABASE,
        f"CREATE TABLE {names.full(QUEUE)} (id UInt64, text String)"
        f" ENGINE = S3Queue('{source['bucket']['url']}', '{login}', 'JSONEachRow')"
        f" SETTINGS mode = 'unordered', keeper_path = '{names.keeper_folder}/queue',"
        " tracked_files_limit = 0, loading_retries = 1000000000, polling_min_timeout_ms = 500",
        f"CREATE MATERIALIZED VIEW {names.full(FEED)} TO {names.destination}"
        f" AS FROM {names.full(QUEUE)} SELECT {select}",
    ):
        lab["a"].query(statement, OPERATOR_USER, OPERATOR_PASSWORD)
    return names


def test_the_queue_finishes_its_files_and_none_is_loaded_again(lab: Lab) -> None:
    folder = Folder(lab=lab, name="former")
    folder.put("1.json", '{"id": 1, "text": "x"}')
    with lab.lock, keeper_session(lab.warehouse.keeper.address) as keeper:
        names = start_queue(folder, "id + sleep(3) AS id, text")
        lab.until(lambda: lab.counts("former") == (1, 1), "the queue loads a file")
        folder.put("2.json", '{"id": 2, "text": "x"}')
        lab.until(lambda: len(keeper.children(f"{names.keeper_folder}/queue/processed")), "noted")
        lab.until(lambda: keeper.children(f"{names.keeper_folder}/queue/processing"), "it reads")
    lab.reach("former", "Running", files_loaded=2, files_failed=0, files_overwritten=0)
    assert lab.local_tables("a") == []
    folder.put("3.json", '{"id": 1, "text": "x"}')
    lab.reach("former", "Running", files_loaded=3)
    assert lab.counts("former") == (3, 2)


def test_a_file_that_the_queue_has_begun_waits_for_a_retry(lab: Lab) -> None:
    folder = Folder(lab=lab, name="begun")
    folder.add("1.json")
    with lab.lock, keeper_session(lab.warehouse.keeper.address) as keeper:
        names = start_queue(folder, "id + throwIf(id = 5) AS id, text")
        lab.until(lambda: keeper.children(f"{names.keeper_folder}/queue/failed"), "an attempt")
    status = lab.reach("begun", "Running", files_loaded=0, files_failed=1)
    assert "an earlier release began" in errors_in(status)["1.json"]
    lab.start("begun")
    lab.reach("begun", "Running", files_loaded=1, files_failed=0)
    assert lab.counts("begun") == (10, 10)
