"""A Pulumi project on a local Google Cloud."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from clickhouse_byoc.local.gcp.environment import environment
from clickhouse_byoc.local.gcp.settings import DEFAULT_PROJECT
from tests.local.gcp.server import LocalGcp
from tests.local.plugins.project import Project, new_project

REGION = "europe-west4"
DEFAULT_LABELS = {"clickhouse-byoc": "true"}


def gcp_project(folder: Path, cli: Path, gcp: LocalGcp) -> Project:
    folder.mkdir(exist_ok=True)
    project = new_project(folder, cli)
    project.add_plugin("pulumi-resource-gcp", "clickhouse_byoc.local.plugins.gcp")
    project.env = environment(gcp.url, DEFAULT_PROJECT, REGION)
    configure(project)
    return project


def configure(project: Project, overrides: dict[str, dict[str, Any]] | None = None) -> None:
    project.configure(
        {
            "gcp:defaultLabels": DEFAULT_LABELS,
            "everything:overrides": json.dumps(overrides or {}),
        }
    )
