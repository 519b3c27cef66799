"""The contracts of import-linter in pyproject.toml. `make lint` checks the code against them."""

import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

from clickhouse_byoc.infra.images.contents import program_parts

ROOT = Path(__file__).parents[2]
SETTINGS = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["importlinter"]
LAYERS, IMAGE = SETTINGS["contracts"]
NAMES = {name.strip() for line in LAYERS["layers"] for name in line.split("|")}


def test_the_contract_of_the_image_separates_its_parts_from_all_others() -> None:
    parts = {Path(place).stem for place in program_parts()} - {"__init__"}
    assert set(IMAGE["source_modules"]) == {f"clickhouse_byoc.{name}" for name in parts}
    assert set(IMAGE["forbidden_modules"]) == {f"clickhouse_byoc.{name}" for name in NAMES - parts}


def test_wrong_imports_are_found_also_behind_a_link(tmp_path: Path) -> None:
    package = tmp_path / "clickhouse_byoc"
    for folder in (package, tmp_path / "infra", *(package / name for name in NAMES - {"infra"})):
        folder.mkdir()
        (folder / "__init__.py").touch()
    (package / "infra").symlink_to("../infra")
    (tmp_path / "infra" / "wrong.py").write_text("def f():\n    import clickhouse_byoc.operations")
    (package / "controller" / "wrong.py").write_text("import clickhouse_byoc.permissions")
    shutil.copy(ROOT / "pyproject.toml", tmp_path)
    linter = Path(sys.executable).with_name("lint-imports")
    done = subprocess.run([linter], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert "clickhouse_byoc.infra.wrong -> clickhouse_byoc.operations" in done.stdout
    assert "clickhouse_byoc.controller.wrong -> clickhouse_byoc.permissions" in done.stdout
