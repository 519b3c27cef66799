"""Creates a pipe whose table is inferred from its source, and reads the rows."""

from __future__ import annotations

from dataclasses import asdict

from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.operations.pipes.discovery import destination_columns, with_delimiter
from tests.ingestion.pipes.files import KEYS
from tests.ingestion.pipes.lab import Lab


def create_inferred(lab: Lab, name: str, source: dict, login: dict = KEYS, **more) -> None:
    spec = {"service": "main", "source": source, "destination": {"table": name}}
    with lab.replica(login) as replica:
        draft = pipe_from({"metadata": {"name": "draft", "uid": "3"}, "spec": spec})
        draft = with_delimiter(replica, draft)
        columns = list(map(asdict, destination_columns(replica, draft)))
    more |= {"formatOptions": dict(draft.format_options)} if draft.format_options else {}
    lab.create(name, source, login, destination={"columns": columns}, **more)


def rows(lab: Lab, table: str, columns: str = "*") -> list[str]:
    lab.counts(table)
    return (
        lab["a"].query(f"SELECT {columns} FROM {table} ORDER BY id").replace("\t", "|").split("\n")
    )
