"""The plugin for Google Cloud under the genuine engine, on a local Google Cloud of its own."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from clickhouse_byoc.local.plugins.gcp.table import TYPES
from tests.local.gcp.server import LocalGcp, started_local_gcp
from tests.local.plugins.gcp.project import gcp_project
from tests.local.plugins.project import Project

pytestmark = pytest.mark.engine

EVERYTHING = """
    from tests.local.plugins.gcp.everything import build

    build()
"""


@pytest.fixture(scope="module")
def gcp(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LocalGcp]:
    with started_local_gcp(tmp_path_factory.mktemp("gcp"), "--operations-take=0.02") as local_gcp:
        yield local_gcp


@pytest.fixture
def project(tmp_path: Path, pulumi_cli: Path, gcp: LocalGcp) -> Project:
    return gcp_project(tmp_path / "project", pulumi_cli, gcp)


def resources(project: Project) -> dict[str, Any]:
    return {n: r for n, r in project.resources().items() if r["type"].partition("/")[2]}


def operations(project: Project) -> dict[str, str]:
    """What a preview says that it would do to each."""
    text = project.run("preview", "--json").check()
    document, _ = json.JSONDecoder().raw_decode(text[text.index("{") :])
    return {step["urn"].rpartition("::")[2]: step["op"] for step in document["steps"]}


def unchanged(project: Project) -> None:
    """Neither a refresh nor an update finds something to do."""
    project.run("up", "--refresh", "--yes", "--skip-preview", "--expect-no-changes").check()


def test_everything_is_made_and_deleted(project: Project) -> None:
    """test_types has the changes, without the genuine engine."""
    project.write(EVERYTHING)
    project.up().check()
    assert {resource["type"] for resource in resources(project).values()} == set(TYPES)
    project.run("up", "--refresh", "--yes", "--skip-preview", "--expect-no-changes").check()
    project.destroy().check()


def test_a_preview_needs_no_cloud(project: Project) -> None:
    project.write(
        """
        import pulumi_gcp as gcp
        vpc = gcp.compute.Network("vpc", auto_create_subnetworks=False)
        gcp.compute.Subnetwork("nodes", network=vpc.id, ip_cidr_range="10.0.0.0/20")
        """
    )
    project.env |= {"GOOGLE_COMPUTE_CUSTOM_ENDPOINT": "http://127.203.0.9:9/compute/v1/"}
    assert "[unknown]" in project.preview().check()
