"""Programs for earlier releases import the same objects under the names of that time."""

import subprocess
import sys
from importlib import import_module
from pathlib import Path
from pkgutil import resolve_name

import pytest

from clickhouse_byoc.earlier_names import MOVED, RENAMED

ROOT = Path(__file__).parents[2]
USE_CASES = Path(__file__).with_name("earlier_use_cases.txt")


def run_python(*arguments: str, folder: Path = ROOT) -> str:
    done = subprocess.run(
        [sys.executable, *arguments], cwd=folder, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


@pytest.mark.parametrize(
    "place",
    [
        "components.kubernetes.cloud:Cloud",
        "components.kubernetes.names:Namespace",
        "permissions.aws.operator:OPERATOR_ROWS",
        "policies.rule:Rule",
        "infra.config:StackConfig",
    ],
)
def test_a_top_level_name_gives_the_object_of_the_package(place: str) -> None:
    assert resolve_name(place) is resolve_name(f"clickhouse_byoc.{place}")


def test_every_use_case_is_the_object_of_the_package() -> None:
    rows = [line.split(":") for line in USE_CASES.read_text().splitlines() if line[0] != "#"]
    found = {
        f"{module}:{name}": getattr(import_module(module), name, None)
        for module, names in rows
        for name in names.split()
    }
    assert [place for place, each in found.items() if each is None] == []
    for place, each in found.items():
        assert each.__module__.startswith("clickhouse_byoc."), place
        assert each is resolve_name(f"{each.__module__}:{each.__name__}"), place


def test_every_row_of_the_tables_can_be_imported() -> None:
    for name in (*MOVED, *RENAMED):
        import_module(name)


def test_a_module_keeps_its_other_names_if_one_was_renamed() -> None:
    code = """
from clickhouse_byoc import earlier_names, errors
earlier_names.RENAMED["control.operations.errors"] = {"Missing": "errors:NotFoundError"}
from control.operations.errors import Missing, OperationError
print(Missing is errors.NotFoundError, OperationError is errors.OperationError)
"""
    assert run_python("-c", code) == "True True"


def test_a_name_that_never_existed_is_not_found() -> None:
    with pytest.raises(ModuleNotFoundError, match=r"control\.operations\.nothing"):
        import_module("control.operations.nothing")


def test_pods_start_programs_by_their_earlier_names() -> None:
    assert "usage:" in run_python("-m", "control.controller", "--help")


def test_a_package_of_the_user_may_be_named_components(tmp_path: Path) -> None:
    (tmp_path / "components" / "kubernetes").mkdir(parents=True)
    (tmp_path / "components" / "__init__.py").touch()
    (tmp_path / "components" / "kubernetes" / "names.py").write_text("OWNER = 'user'")
    (tmp_path / "program.py").write_text(
        "from clickhouse_byoc.components.kubernetes import names as ours\n"
        "from components.kubernetes import names as theirs\n"
        "print(ours.Namespace.CLICKHOUSE, theirs.OWNER)"
    )
    assert run_python("program.py", folder=tmp_path) == "clickhouse user"


def test_the_package_leaves_the_import_system_alone(tmp_path: Path) -> None:
    code = """
import sys
before = [*sys.path], [*sys.meta_path]
import clickhouse_byoc.components, clickhouse_byoc.infra, clickhouse_byoc.local
import clickhouse_byoc.permissions, clickhouse_byoc.policies, clickhouse_byoc.cli.main
import clickhouse_byoc.operations.deployments.checks
earlier = {"components", "control", "infra", "local", "permissions", "policies"}
print(before == (sys.path, sys.meta_path), *earlier & set(sys.modules))
"""
    assert run_python("-c", code, folder=tmp_path) == "True"
