"""The environment of the stack on the local cloud, which writes it to a file while it runs."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from clickhouse_byoc.cli.errors import UsageError
from clickhouse_byoc.operations.deployments.environment import LOCAL_STACK, read_environment

PROJECT_FILE = "Pulumi.yaml"
ENVIRONMENT_FILE = Path(".byoc", "local", "env.json")


def find_project(folder: Path) -> Path:
    """The folder itself or its nearest parent with a Pulumi project."""
    for candidate in (folder, *folder.parents):
        if (candidate / PROJECT_FILE).is_file():
            return candidate
    raise UsageError(
        f"There is no {PROJECT_FILE} in {folder} or above it.",
        "Change to the project's folder first.",
    )


def find_local_environment(folder: Path) -> dict[str, str] | None:
    """Returns None if no local cloud is running for the project that contains `folder`."""
    for candidate in (folder, *folder.parents):
        file = candidate / ENVIRONMENT_FILE
        if file.is_file():
            return read_environment(file)
    return None


def stack_of(local: Mapping[str, str]) -> str:
    """The stack that the local cloud was started for."""
    return local.get("BYOC_STACK", LOCAL_STACK)
