"""Tables, files and short intervals for pipes that read from a bucket."""

from __future__ import annotations

from datetime import timedelta

import pytest

from clickhouse_byoc.contract.pipes.status import PipeStatus
from clickhouse_byoc.controller.pipes import file_loader
from tests.ingestion.pipes.files import Folder, written_as
from tests.ingestion.pipes.lab import Lab

HASTY = {"object_storage_polling_interval_ms": 100}
NO_DEDUPLICATION = (
    "replicated_deduplication_window = 0, replicated_deduplication_window_for_async_inserts = 0"
)
NAMING_FORMATS = ("Parquet", "Avro", "JSONEachRow", "CSVWithNames", "TabSeparatedWithNames")


def plain_table(lab: Lab, name: str) -> None:
    """Has no deduplication window, like a MergeTree table of an earlier release."""
    columns = "(id UInt64, text String) ORDER BY id"
    lab["a"].query(f"CREATE TABLE {name} {columns} SETTINGS {NO_DEDUPLICATION}")


@pytest.fixture(autouse=True)
def frequent_listings(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(file_loader, "LISTING_INTERVAL", timedelta(seconds=1))


def put_row(folder: Folder, file_format: str, name: str, values: str) -> None:
    folder.put(name, written_as(folder.lab, file_format, f"SELECT {values}"))


def errors_in(status: PipeStatus) -> dict[str, str]:
    return {each.path.rpartition("/")[2]: each.error for each in status.bad_files}
