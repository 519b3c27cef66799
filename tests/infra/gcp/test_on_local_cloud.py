"""Preflight and search for leftovers, as they ask the local Google Cloud."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.gcp import support
from clickhouse_byoc.infra.preflight.account_check import Outcome
from clickhouse_byoc.local.gcp.environment import environment
from clickhouse_byoc.local.gcp.settings import DEFAULT_PROJECT
from tests.infra.config.gcp_documents import GOOD_GCP
from tests.local.gcp.server import started_local_gcp

CONFIG = parse(GOOD_GCP | {"project": DEFAULT_PROJECT})


@pytest.fixture(scope="module")
def settings(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, str]]:
    with started_local_gcp(tmp_path_factory.mktemp("gcp")) as gcp:
        yield environment(gcp.url, DEFAULT_PROJECT, CONFIG.region)


def test_a_new_project_needs_services(settings: dict[str, str]) -> None:
    found = {
        result.subject: result
        for check in support.preflight(CONFIG, settings)
        for result in check.results
    }
    assert found[DEFAULT_PROJECT].outcome is Outcome.OK
    assert found["create"].outcome is Outcome.OK, found["create"].found
    assert "gcloud services enable" in found["services"].remedy
    stops = [result.subject for result in support.problems_before_up(CONFIG, settings)]
    assert stops == ["services"]


def test_services_that_are_off_are_reported_as_unknown(settings: dict[str, str]) -> None:
    scan = support.leftovers(CONFIG, settings, ())
    assert scan.orphans == ()
    assert {unknown.kind for unknown in scan.unknown} >= {"cluster", "network"}
