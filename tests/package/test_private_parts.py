"""Private parts of a library can change in any release, and users choose the versions.

docs/decisions/0151-version-ranges.md has the reason for each exception.
"""

from __future__ import annotations

import ast
import json
import re
import subprocess
import sys
import tomllib
from importlib.metadata import version
from pathlib import Path

ROOT = Path(__file__).parents[2]
FOLDERS = ("clickhouse_byoc", "components", "infra", "permissions", "policies")
ATTRIBUTE_ASSIGNMENT = re.compile(r"\n +(?!self\.)\w+\.[\w.]+ = |\n\w+\.[\w.]+ = ")


def test_only_the_policy_sdk_has_an_exact_version() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    extras = project["optional-dependencies"]
    requirements = [
        *project["dependencies"],
        *(each for name in extras.keys() - {"dev", "local"} for each in extras[name]),
    ]
    exact = [each for each in requirements if "==" in each]
    assert exact == [f"pulumi-policy=={version('pulumi-policy')}"]


def test_no_other_file_uses_private_parts() -> None:
    """ruff does not see those of a base class, or names in strings."""
    rules = ["--preview", "--select=SLF001,PLC2701", "--output-format=json", "--exit-zero"]
    command = [sys.executable, "-m", "ruff", "check", "--no-cache", *rules, *FOLDERS]
    found = json.loads(subprocess.check_output(command, cwd=ROOT))
    files = {Path(each["filename"]).resolve().relative_to(ROOT.resolve()) for each in found}
    assert set(map(str, files)) == {
        "clickhouse_byoc/operations/verification/ownership.py",  # parts of our own class
        "policies/serving.py",
    }


def test_no_other_file_replaces_a_part_of_a_library() -> None:
    replaced = {
        (str(file.relative_to(ROOT)), target)
        for folder in FOLDERS
        for file in (ROOT / folder).rglob("*.py")
        if file.resolve() == ROOT.resolve() / file.relative_to(ROOT)
        for target in assignments_to_libraries(file.read_text())
    }
    assert replaced == {
        ("infra/__main__.py", "pulumi.runtime.settings.SETTINGS.dry_run"),
        ("policies/serving.py", "sdk._PolicyAnalyzerServicer"),
    }


def assignments_to_libraries(source: str) -> list[str]:
    if not ATTRIBUTE_ASSIGNMENT.search(source):  # parsing every file takes seconds
        return []
    imported, targets = set(), []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import | ast.ImportFrom):
            for alias in node.names:
                package = (getattr(node, "module", None) or alias.name).partition(".")[0]
                if package != "clickhouse_byoc" and package not in sys.stdlib_module_names:
                    imported.add(alias.asname or alias.name.partition(".")[0])
        elif isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
            targets.append(ast.unparse(node))
    return [target for target in targets if target.partition(".")[0] in imported]
