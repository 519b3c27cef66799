"""Pipes from Azurite into a genuine server that is configured as on Azure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

import pytest

from clickhouse_byoc.clouds.azure.container import Container
from clickhouse_byoc.clouds.azure.data_bucket import BlobBucket
from clickhouse_byoc.clouds.azure.signer import connection_string
from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.operations.pipes.discovery import destination_columns
from tests.clickhouse.fixtures import network  # noqa: F401 - a fixture
from tests.clickhouse.object_stores import BlobStore, blob, owners_api
from tests.ingestion.pipes.files import Folder, written_as
from tests.ingestion.pipes.lab import Lab, running_lab
from tests.ingestion.pipes.refusals import refusal
from tests.ingestion.pipes.whole_files import (
    Comparison,
    play,
    resize,
    small_blocks,  # noqa: F401 - a fixture
)
from tests.local.azure.storage import KEY, Storage
from tests.warehouses.samples import MAIN

FILES = "theirs.files"
HASTY = {"object_storage_polling_interval_ms": 100}


@dataclass(kw_only=True)
class Blobs(Folder):
    @property
    def bucket(self) -> BlobBucket:
        return BlobBucket(Container(FILES, owners_api()))

    def source(self, **more: Any) -> dict[str, Any]:
        files = {"url": f"az://files/{self.name}/*", "format": "JSONEachRow"}
        return {"bucket": files | {"authentication": "CONNECTION_STRING"} | more}


@pytest.fixture(scope="module")
def lab(
    clickhouse_engine: Engine,
    network: str,  # noqa: F811
    tmp_path_factory: pytest.TempPathFactory,
) -> Iterator[Lab]:
    folder = tmp_path_factory.mktemp("blobs")
    with running_lab(clickhouse_engine, network, folder, {"a": MAIN, "b": MAIN}, blob) as made:
        azure(made).gate.create(FILES)
        azure(made).gate.with_keys.add("theirs")
        yield made


def azure(lab: Lab) -> Storage:
    assert isinstance(lab.warehouse.store, BlobStore)
    return lab.warehouse.store.there


def with_key(lab: Lab) -> dict[str, str]:
    text = f"AccountName=theirs;AccountKey={KEY};BlobEndpoint={azure(lab).url}/theirs"
    return {"connection_string": text}


def test_files_are_loaded_with_a_key_and_a_bad_one_is_named(lab: Lab) -> None:
    folder = Blobs(lab=lab, name="once")
    folder.add("1.json", "2.json", "3.json")
    spec = {"service": "main", "source": folder.source(), "destination": {"table": "new"}}
    with lab.replica(with_key(lab)) as replica:
        draft = pipe_from({"metadata": {"name": "draft", "uid": "2"}, "spec": spec})
        assert [each.name for each in destination_columns(replica, draft)] == ["id", "text"]
    folder.put("bad.json", '{"id": "seven"}\n')
    lab.create("once", folder.source(), with_key(lab), settings=HASTY)
    status = lab.reach("once", "Failed", files_loaded=3, files_failed=1)
    assert [each.path for each in status.bad_files] == ["once/bad.json"]
    folder.add("bad.json")
    lab.start("once")
    lab.reach("once", "Completed", files_loaded=4, files_failed=0)
    assert lab.counts("once") == (folder.rows, folder.rows)
    assert KEY not in lab.everything_readable()
    lab.delete("once")


def test_a_continuous_pipe_with_a_signature_reports_a_failing_view(lab: Lab) -> None:
    folder = Blobs(lab=lab, name="going")
    folder.add("1.json")
    signed = connection_string(folder.bucket.container, datetime.now(UTC))
    url = signed.removeprefix("BlobEndpoint=").replace(";SharedAccessSignature=", "?")
    lab.create(
        "going", folder.source(isContinuous=True), {"connection_string": url}, settings=HASTY
    )
    lab.reach("going", "Running", files_loaded=1)
    lab["a"].query(
        "CREATE MATERIALIZED VIEW bad ORDER BY n AS SELECT throwIf(id > 9) AS n FROM going"
    )
    folder.add("0.json")
    assert "view default.bad fails" in lab.reach("going", "Failed").message
    lab["a"].query("DROP TABLE bad")
    lab.put_secret("pipe-going", {"connection_string": signed})
    lab.start("going")
    assert lab.await_ids("going", folder.rows) == folder.rows
    assert signed.rpartition("sig=")[2] not in lab.everything_readable()
    lab.delete("going")


def test_a_new_pipe_is_refused_without_its_container_or_its_key(lab: Lab) -> None:
    folder, key = Blobs(lab=lab, name="tried"), with_key(lab)
    assert "No file matches" in refusal(lab, folder.source(), key)
    folder.add("1.json")
    assert refusal(lab, folder.source(), key) == ""
    assert "container does not exist" in refusal(lab, folder.source(url="az://absent/*"), key)
    wrong = {"connection_string": key["connection_string"].replace(KEY, KEY.swapcase())}
    assert "403" in refusal(lab, folder.source(), wrong)


@pytest.mark.usefixtures("small_blocks")
def test_tables_equal_the_good_files_after_an_interrupted_load(lab: Lab) -> None:
    own = Comparison(folder=Blobs(lab=lab, name="whole"), file_format="CSVWithNames")
    play(own, with_key(lab), "no_window", resize)
    lab.delete("whole")


def test_a_missing_container_is_reported_and_not_created(lab: Lab) -> None:
    source = Blobs(lab=lab, name="nowhere").source(url="az://absent/*.json")
    lab.create("nowhere", source, with_key(lab))
    assert "container does not exist" in lab.reach("nowhere", "Degraded").message
    lab.delete("nowhere")


@pytest.mark.parametrize("file_format", ["Parquet", "JSONEachRow"])
def test_a_renamed_column_and_an_overwritten_file_are_named(lab: Lab, file_format: str) -> None:
    name = file_format.lower()
    folder = Blobs(lab=lab, name=name)
    folder.put("a", written_as(lab, file_format, "SELECT 1 AS id, 'x' AS text"))
    folder.put("b", written_as(lab, file_format, "SELECT 2 AS id, 'x' AS body"))
    source = folder.source(format=file_format, isContinuous=True)
    lab.create(name, source, with_key(lab), settings=HASTY)
    status = lab.reach(name, "Running", files_loaded=1, files_failed=1, files_overwritten=0)
    assert [each.path for each in status.bad_files] == [f"{name}/b"]
    folder.put("a", written_as(lab, file_format, "SELECT 3 AS id, 'x' AS text"))
    assert lab.reach(name, "Running", files_overwritten=1).overwritten_files == (f"{name}/a",)
    lab.delete(name)


def test_a_bad_first_file_and_semicolons_do_not_block_a_new_pipe(lab: Lab) -> None:
    folder = Blobs(lab=lab, name="mixed")
    folder.put("a.csv", "key;word\n1;x;surplus\n")
    folder.put("b ü.csv", "id;text\n2;y\n")
    spec = {"service": "main", "source": folder.source(format="CSVWithNames")}
    spec["destination"] = {"table": "mixed"}
    draft = pipe_from({"metadata": {"name": "draft", "uid": "5"}, "spec": spec})
    with lab.replica(with_key(lab)) as replica:
        assert [each.name for each in destination_columns(replica, draft)] == ["id", "text"]
