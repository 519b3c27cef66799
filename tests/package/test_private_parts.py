"""Private parts of a library can change in any release, so a library is pinned if we use them."""

from __future__ import annotations

import json
import subprocess
import sys
import tomllib
from importlib.metadata import version
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PINNED = {
    "clickhouse_byoc/operations/sql/tunnel.py": "httpx",
    "infra/images/registry.py": "python-dxf",
    "policies/serving.py": "pulumi-policy",
}
OTHERS = {
    "clickhouse_byoc/operations/verification/ownership.py",  # parts of our own class
    "infra/preview_speed.py",  # falls back, because we accept a range of Pulumi SDKs
}
FOLDERS = ("clickhouse_byoc", "components", "infra", "permissions", "policies")


@pytest.mark.parametrize(("file", "library"), PINNED.items())
def test_the_library_is_pinned_to_the_tested_version(file: str, library: str) -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    assert (ROOT / file).is_file()
    assert f"{library}=={version(library)}" in [
        each.replace("[socks]", "") for each in project["dependencies"]
    ]


def test_no_other_file_uses_private_parts() -> None:
    """ruff does not see those of a base class, or names in strings."""
    rules = ["--preview", "--select=SLF001,PLC2701", "--output-format=json", "--exit-zero"]
    command = [sys.executable, "-m", "ruff", "check", "--no-cache", *rules, *FOLDERS]
    found = json.loads(subprocess.check_output(command, cwd=ROOT))
    files = {Path(each["filename"]).resolve().relative_to(ROOT.resolve()) for each in found}
    assert "policies/serving.py" in map(str, files)
    assert set(map(str, files)) - PINNED.keys() - OTHERS == set()
