"""One process works on several deployments at a time, without a terminal."""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from clickhouse_byoc.operations.deployments.failure import DeploymentFailedError
from clickhouse_byoc.operations.deployments.lifecycle import open_checked, up
from clickhouse_byoc.operations.deployments.listener import Listener, Operation
from clickhouse_byoc.operations.deployments.operation import Outcome, Result
from clickhouse_byoc.operations.deployments.progress import Progress, Running
from tests.cli.no_program import no_program
from tests.cli.sample_program import STACK, Project, sample_project, set_step

pytestmark = pytest.mark.engine


def project(folder: Path, cli: Path) -> Project:
    folder.mkdir()
    made = sample_project(folder, cli)
    made.init()
    return made


def brought_up(project: Project, listener: Listener | None = None) -> Outcome:
    environment = {**os.environ, **project.environment()}
    deployment = open_checked(project.folder, STACK, environment)
    return up(deployment, listener=listener or Listener())


def test_deployments_with_backends_of_their_own_are_updated_together(
    tmp_path: Path,
    pulumi_cli: Path,
    monkeypatch: pytest.MonkeyPatch,
    capfd: pytest.CaptureFixture[str],
) -> None:
    no_program(monkeypatch)
    projects = [project(tmp_path / name, pulumi_cli) for name in ("one", "two")]
    environment = dict(os.environ)
    capfd.readouterr()
    with ThreadPoolExecutor(2) as threads:
        outcomes = list(threads.map(brought_up, projects))
    assert [outcome.progress.counts.total() for outcome in outcomes] == [5, 5]
    assert [len(list((each.folder / "shelf").iterdir())) for each in projects] == [3, 3]
    assert dict(os.environ) == environment
    assert capfd.readouterr() == ("", "")


class Interrupting(Listener):
    """Interrupts the engine as soon as it creates the book that is never ready."""

    interrupt: Callable[[], None]
    told: Sequence[Running] = ()

    def started(self, operation: Operation, stack: str, interrupt: Callable[[], None]) -> None:
        self.interrupt = interrupt

    def progressed(self, progress: Progress, now_s: float) -> None:
        if not self.told and any(
            each.resource.name == "cluster-nodes" for each in progress.running
        ):
            self.interrupt()

    def interrupted(self, count: int, running: Sequence[Running]) -> None:
        self.told = running


def test_an_update_is_interrupted_without_a_signal_to_this_process(
    tmp_path: Path, pulumi_cli: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    no_program(monkeypatch)
    made = project(tmp_path / "one", pulumi_cli)
    set_step(made, "slow")
    listener = Interrupting()
    with pytest.raises(DeploymentFailedError, match="up of test was interrupted") as failed:
        brought_up(made, listener)
    assert failed.value.outcome.result is Result.CANCELLED
    assert "cluster-nodes" in [each.resource.name for each in listener.told]
    assert "byoc up --stack test" in failed.value.remedy
