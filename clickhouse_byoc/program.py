"""Runs the Pulumi program and the policy pack of a project."""

from __future__ import annotations

import runpy
from pathlib import Path


def run() -> None:
    """Declares the resources for the stack file."""
    import pulumi

    use_policy_settings(Path(pulumi.get_root_directory()))
    runpy.run_module("clickhouse_byoc.infra", run_name="__main__")


def run_policies(project: Path) -> None:
    """Serves the policy pack."""
    use_policy_settings(project)
    from clickhouse_byoc.policies.pack import run

    run()


def use_policy_settings(project: Path) -> None:
    """Reads levels, parameters and exemptions from the project's settings file, if it exists."""
    from clickhouse_byoc.policies import settings

    settings.FILE = settings.find_file(project)
