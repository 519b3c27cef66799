"""Fixtures for tests that need genuine parts, each made once for a test process."""

from __future__ import annotations

import gc
import os
import signal
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from hypothesis import settings

from clickhouse_byoc.common.garbage_collection import collect_rarely
from clickhouse_byoc.components.aws.eks_releases import OTHER_DAY
from clickhouse_byoc.local.clickhouse.engine import Engine, provision
from clickhouse_byoc.local.environment import NO_AWS_PROFILES
from clickhouse_byoc.local.instance import ClickHouse
from clickhouse_byoc.operations.deployments.environment import DEPLOYMENT_VARIABLE
from clickhouse_byoc.operations.deployments.local_variables import foreign_names
from tests.kube_api import KubeApi, started_kube_api
from tests.programs import program

SUPPORT_DAY = "2026-12-27"
"""Support dates are compared with this day, also in programs that tests start."""

pytest_plugins = ["tests.suites.plugin", "tests.kube_fixtures"]
settings.register_profile("no clock", deadline=None)
settings.load_profile("no clock")


def pytest_configure(config: pytest.Config) -> None:
    """A job that a script started with `&` ignores SIGINT, and so would every program that a test
    starts to interrupt it."""
    forget_cloud_settings()
    collect_rarely()
    os.environ.setdefault(OTHER_DAY, SUPPORT_DAY)
    os.environ.setdefault("GOGC", "300")  # the Pulumi CLI spends much of its time on garbage
    if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.default_int_handler)


def forget_cloud_settings() -> None:
    """No test may reach an account or a cluster of the developer. An endpoint in an AWS profile
    would even get past moto."""
    for name in {*foreign_names(os.environ), "BYOC_STACK", DEPLOYMENT_VARIABLE}:
        os.environ.pop(name, None)
    os.environ.update(NO_AWS_PROFILES)


def pytest_collection_finish() -> None:
    serialize_imports_of_moto()
    gc.freeze()  # modules and test items live to the end


@pytest.fixture(autouse=True)
def own_aws_session() -> None:
    """boto3 keeps the credentials that it found first for the whole process."""
    if boto3 := sys.modules.get("boto3"):
        boto3.DEFAULT_SESSION = None


@pytest.fixture(scope="session")
def pulumi_cli() -> Path:
    return Path(program("pulumi"))


@pytest.fixture(scope="session")
def clickhouse_engine() -> Engine:
    """The program of ClickHouse's pods on this machine."""
    return provision(os.environ, print, ClickHouse(os.environ.get("BYOC_CLICKHOUSE", "auto")))


@pytest.fixture(scope="session")
def kube_api(tmp_path_factory: pytest.TempPathFactory, worker_id: str) -> Iterator[KubeApi]:
    """An API server of this test process, with controllers and scheduler and no node."""
    with started_kube_api(tmp_path_factory.mktemp("kube"), worker_id) as api:
        yield api


def serialize_imports_of_moto() -> None:
    """Makes threads take turns when moto imports a service: its circular imports can deadlock."""
    if (backends := sys.modules.get("moto.backends")) is None:
        return
    turn, load = threading.RLock(), backends._import_backend

    def load_in_turn(*arguments: str) -> object:
        with turn:
            return load(*arguments)

    backends._import_backend = load_in_turn
