"""The wheel is complete, and offers no name but the product's own."""

from __future__ import annotations

from pathlib import Path
from zipfile import ZipFile

import pytest

from tests.package.wheel import PROJECT, build_wheel, copy_sources, tracked_files

PACKAGE = "clickhouse_byoc"
FOLDERS = {PACKAGE, "components", "control", "infra", "local", "permissions", "policies"}


@pytest.fixture(scope="module")
def names(tmp_path_factory: pytest.TempPathFactory) -> set[str]:
    sources = tmp_path_factory.mktemp("sources")
    copy_sources(sources)
    with ZipFile(build_wheel(sources, tmp_path_factory.mktemp("wheel"))) as wheel:
        return set(wheel.namelist())


def test_an_installation_offers_one_importable_name(names: set[str]) -> None:
    first = {name.partition("/")[0] for name in names}
    assert {name for name in first if not name.endswith(".dist-info")} == {PACKAGE}


def test_every_file_of_the_product_is_in_the_wheel(names: set[str]) -> None:
    folders = [Path(name) for name in tracked_files() if name.partition("/")[0] in FOLDERS]
    folders = [file for file in folders if not (PROJECT / file).is_symlink()]
    inside = {str(Path(PACKAGE, *file.parts[file.parts[0] == PACKAGE :])) for file in folders}
    assert len(inside) > 900
    assert inside - names == set()


def test_the_manual_is_in_the_wheel(names: set[str]) -> None:
    pages = {name for name in tracked_files() if name.startswith("docs/") and name.endswith(".md")}
    assert "docs/alerts.md" in pages
    assert {f"{PACKAGE}/{page}" for page in pages} - names == set()
