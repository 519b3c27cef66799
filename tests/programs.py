"""Programs that tests start. They get them in the same way as the local cloud."""

from __future__ import annotations

import os
from functools import cache
from pathlib import Path

from clickhouse_byoc.local.catalog import TOOLS
from clickhouse_byoc.local.images import package_data
from clickhouse_byoc.local.obtain import obtain
from tests.suites.table import FILE, Suite

running: Suite | None = None
"""The row of the test that runs now. Benchmarks and scripts have none."""


def program(name: str) -> str:
    """The path of a program of the catalog, or of one of its companions."""
    [tool] = [t for t in TOOLS.values() if name in (t.name, *t.on_path, *t.companions)]
    assert running is None or tool.name in running.programs, (
        f"This test needs {tool.name}, which `{running.name}` in {FILE} does not list."
        " Add the program there, or move the test to a suite that has it."
    )
    path = path_of(tool.name)
    return str(path.with_name(name) if name in tool.companions else path)


@cache
def path_of(tool: str) -> Path:
    return obtain(TOOLS[tool], os.environ, print).path


def with_its_data(name: str) -> list[str]:
    """The words that start it, with its package's data in the place where it looks for them."""
    path = program(name)
    words = [
        word
        for place, folder in package_data(Path(path)).items()
        for word in ("--ro-bind", folder, place)
    ]
    return (
        [program("bwrap"), "--die-with-parent", "--dev-bind", "/", "/", *words, path]
        if words
        else [path]
    )
