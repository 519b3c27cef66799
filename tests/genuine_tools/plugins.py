"""Makes a Pulumi project use a genuine Terraform provider in place of the local plugin."""

from __future__ import annotations

import sys

from tests.genuine_tools.packages import provider_binary
from tests.local.plugins.project import Project


def use_genuine_provider(project: Project, cloud: str) -> None:
    script = project.folder / "bin" / f"pulumi-resource-{cloud}"
    bridge = "clickhouse_byoc.local.plugins.terraform"
    command = f"{sys.executable} -m {bridge} {cloud} {provider_binary(cloud)}"
    script.write_text(f'#!/bin/sh\nexec {command} "$@"\n')
    script.chmod(0o755)
