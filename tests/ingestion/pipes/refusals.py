"""Runs the check of a new pipe on the lab's servers."""

from __future__ import annotations

import uuid
from collections.abc import Mapping

from clickhouse_byoc.contract.pipes.objects import pipe_from
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.pipes.preflight import check_pipe
from tests.ingestion.pipes.files import KEYS
from tests.ingestion.pipes.lab import COLUMNS, Document, Lab


def refusal(lab: Lab, source: Document, login: Mapping[str, str] = KEYS, **more: object) -> str:
    """Returns "" if the pipe is accepted. The check must leave nothing behind."""
    spec: Document = {"service": "main", "source": source, **more}
    spec["destination"] = {"table": "tried", "columns": COLUMNS} | spec.get("destination", {})
    draft = pipe_from({"metadata": {"name": "draft", "uid": str(uuid.uuid4())}, "spec": spec})
    problem = ""
    with lab.replica(login) as replica:
        try:
            check_pipe(replica, draft)
        except InvalidRequestError as error:
            problem = error.problem
    assert draft.key not in lab["a"].query("SELECT name FROM system.named_collections")
    assert draft.key not in "".join(lab.local_tables("a"))
    assert lab["a"].query("EXISTS tried") == "0"
    assert "sesame" not in problem
    return problem
