"""Runs the Pulumi program and the policy pack of a project."""

from __future__ import annotations

import runpy
from pathlib import Path

from clickhouse_byoc.folders import import_own_folders


def run() -> None:
    """Declares the resources for the stack file."""
    import pulumi

    import_own_folders()
    use_policy_settings(Path(pulumi.get_root_directory()))
    runpy.run_module("infra", run_name="__main__")


def run_policies(project: Path) -> None:
    """Serves the policy pack."""
    import_own_folders()
    use_policy_settings(project)
    from policies.pack import run

    run()


def use_policy_settings(project: Path) -> None:
    """Reads levels, parameters and exemptions from the project's settings file, if it exists."""
    from policies import settings

    settings.FILE = settings.find_file(project)
