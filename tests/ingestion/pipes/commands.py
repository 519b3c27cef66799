"""Runs `byoc` against the lab, whose Kubernetes is in memory."""

from __future__ import annotations

from dataclasses import dataclass

import pytest
from typer.testing import CliRunner

from clickhouse_byoc.cli.root import app
from clickhouse_byoc.operations.cluster import Kind
from tests.cli.conftest import Answer
from tests.ingestion.pipes.lab import Document, Lab


@dataclass(frozen=True)
class LabCluster:
    lab: Lab

    def find(self, kind: Kind, name: str, namespace: str) -> Document | None:
        with self.lab.lock:
            return self.lab.stage.kube.find(key_of(kind), namespace, name)

    def list(self, kind: Kind, namespace: str) -> list[Document]:
        with self.lab.lock:
            return self.lab.stage.kube.list(key_of(kind), namespace, {})

    def patch(self, kind: Kind, name: str, namespace: str, change: Document) -> Document:
        with self.lab.lock:
            self.lab.due_s.pop(name, None)
            return self.lab.stage.kube.patch(key_of(kind), namespace, name, change)


def key_of(kind: Kind) -> str:
    return f"{kind.group}/{kind.name}".lstrip("/")


def byoc(lab: Lab, *arguments: str) -> Answer:
    """Its output can have lines of the controller's log, which runs in the same process."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("clickhouse_byoc.cli.connection.connect", lambda _: LabCluster(lab))
        patch.setattr(
            "clickhouse_byoc.operations.pipes.pipes.open_replica",
            lambda _cluster, _pipe, credentials: lab.replica(credentials),
        )
        result = CliRunner().invoke(app, arguments, catch_exceptions=False)
    print(f"$ byoc {' '.join(arguments)}\n{result.output}exit {result.exit_code}")
    return Answer(code=result.exit_code, out=result.stdout, err=result.stderr)
