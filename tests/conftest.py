"""Fixtures for tests that need genuine parts: the Pulumi CLI and an API server, each made once for
a test process."""

from __future__ import annotations

import gc
import os
import shutil
import signal
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from hypothesis import settings

from control.garbage_collection import collect_rarely
from local.cache import cache_dir
from local.genuine_node.requirements import missing_parts
from local.go_tools import KUBERNETES, PULUMI, ensure_built
from tests.distribution import EXTRA_NICENESS, FilesTogether, is_extra, long_files, place, timed
from tests.genuine_tools.packages import CLIENTS, conda_client
from tests.kube_api import KubeApi, started_kube_api

settings.register_profile("no clock", deadline=None)
settings.load_profile("no clock")


def pytest_configure(config: pytest.Config) -> None:
    """A job that a script started with `&` ignores SIGINT, and so would every program that a test
    starts to interrupt it."""
    collect_rarely()
    if hasattr(config, "workerinput") and is_extra(config.workerinput["workerid"]):
        os.nice(EXTRA_NICENESS)
    os.environ.setdefault("GOGC", "300")  # the Pulumi CLI spends much of its time on garbage
    if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.default_int_handler)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items.sort(key=lambda item: place(item.nodeid))


def pytest_collection_finish() -> None:
    gc.freeze()  # modules and test items live to the end


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log: Any) -> FilesTogether | None:
    return FilesTogether(config, log) if config.getoption("dist") == "loadgroup" else None


@pytest.hookimpl(trylast=True)
def pytest_sessionstart(session: pytest.Session) -> None:
    if reporter := session.config.pluginmanager.get_plugin("terminalreporter"):
        session.config.pluginmanager.register(FailuresAtOnce(reporter))


class FailuresAtOnce:
    """A run that CI stops at its time limit prints no summary."""

    def __init__(self, reporter: pytest.TerminalReporter) -> None:
        self.reporter = reporter

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.failed and hasattr(report, "node"):
            self.reporter.write_line(f"\nFAILED {report.nodeid}\n{report.longreprtext[-2000:]}")


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    if lines := list(long_files(timed(terminalreporter))):
        terminalreporter.write_sep("=", "time by file")
        terminalreporter.write("".join(f"{line}\n" for line in lines))
    if missing := list(missing_parts(os.environ)):
        terminalreporter.write_line(
            f"DESELECTED: tests on genuine nodes, which cannot run here: {'; '.join(missing)}"
        )
    if conda_client() is None:
        terminalreporter.write_line(
            f"DESELECTED: tests/genuine_tools, which need one of these: {', '.join(CLIENTS)}"
        )


@pytest.fixture(autouse=True)
def own_aws_session() -> None:
    """boto3 keeps the credentials that it found first for the whole process."""
    if boto3 := sys.modules.get("boto3"):
        boto3.DEFAULT_SESSION = None


@pytest.fixture(scope="session")
def pulumi_cli() -> Path:
    """The Pulumi CLI: the one on PATH, else ours from the cache (built if need be)."""
    on_path = shutil.which("pulumi")
    return (
        Path(on_path) if on_path else ensure_built(PULUMI, cache_dir(os.environ), os.environ, print)
    )


@pytest.fixture(scope="session")
def kube_api(tmp_path_factory: pytest.TempPathFactory, worker_id: str) -> Iterator[KubeApi]:
    """An API server of this test process, with controllers and scheduler and no node."""
    binary = ensure_built(KUBERNETES, cache_dir(os.environ), os.environ, print)
    with started_kube_api(binary, tmp_path_factory.mktemp("kube"), worker_id) as api:
        yield api
