"""Which suites a change of a file selects."""

from __future__ import annotations

from collections.abc import Collection
from functools import cache
from pathlib import Path

import grimp

from tests.suites.table import ROOT, Suite, is_below, row_of_file

SELECT_ALL = ("bootstrap.lock", "requirements.lock", "tests/conftest.py")
POD_PACKAGES = ("control", "controller", "ingress", "clouds", "log_store", "telemetry", "data_keys")


def is_selected(suite: Suite, files: Collection[str]) -> bool:
    """By its `paths`, by its tests, and by the modules that its tests import themselves."""
    paths = (*suite.paths, *SELECT_ALL)
    named = any(is_below(file, path) for file in files for path in paths)
    return (
        named or has_changed_tests(suite, files) or not imported_files(suite.name).isdisjoint(files)
    )


def has_changed_tests(suite: Suite, files: Collection[str]) -> bool:
    return any(row_of_file(file) == suite for file in files if is_below(file, "tests"))


def changes_its_pods(suite: Suite, files: Collection[str]) -> bool:
    """Pods run code that no test imports, and that `paths` name only for the suites about it."""
    return has_pods(suite) and not pod_files().isdisjoint(files)


def has_pods(suite: Suite) -> bool:
    return {"pulumi", "haproxy"} <= set(suite.programs)


@cache
def pod_files() -> set[str]:
    return set(map(file_of, with_imports(modules_of_packages(POD_PACKAGES))))


def modules_of_packages(names: Collection[str]) -> set[str]:
    roots = [f"clickhouse_byoc.{name}" for name in names]
    return set(roots).union(*map(imports().find_descendants, roots))


def with_imports(modules: Collection[str], prefix: str = "") -> set[str]:
    """The modules, and what they import at any depth through modules with that prefix."""
    waiting, found = set(modules), set()
    while waiting:
        found.add(module := waiting.pop())
        used = imports().find_modules_directly_imported_by(module)
        waiting |= {each for each in used if each.startswith(prefix)} - found
    return found


@cache
def imported_files(suite: str) -> set[str]:
    own = modules_of_tests(suite)
    direct = (imports().find_modules_directly_imported_by(module) for module in own)
    return set(map(file_of, own.union(*direct)))


@cache
def modules_of_tests(suite: str) -> set[str]:
    """Its test files, and all modules below `tests` that they use."""
    files = (file.relative_to(ROOT) for file in (ROOT / "tests").rglob("test_*.py"))
    tests = [file for file in files if row_of_file(file.as_posix()).name == suite]
    fixtures = {folder / "conftest.py" for file in tests for folder in file.parents}
    modules = {".".join(file.with_suffix("").parts) for file in (*tests, *fixtures)}
    return with_imports(modules & imports().modules, prefix="tests.")


@cache
def imports() -> grimp.ImportGraph:
    return grimp.build_graph("clickhouse_byoc", "tests", cache_dir=None)


@cache
def file_of(module: str) -> str:
    """As Git names it, without the links of the package."""
    path = ROOT / Path(*module.split("."))
    file = path / "__init__.py" if path.is_dir() else path.with_suffix(".py")
    return file.resolve().relative_to(ROOT.resolve()).as_posix()
