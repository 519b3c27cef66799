"""An image has bytecode for its programs and for its base's library, or the build warns."""

from __future__ import annotations

import marshal
import sys
import tarfile
from dataclasses import replace
from pathlib import Path

import pytest

from clickhouse_byoc.infra.images.contents import SBOM
from clickhouse_byoc.infra.images.control_image import APP, CONTROL, DOCKERFILE, build
from clickhouse_byoc.infra.images.layout import Layout
from clickhouse_byoc.infra.images.library_bytecode import UNNEEDED
from clickhouse_byoc.local.instance import write_atomically
from tests.infra.images.base_image import base

PYTHON, TAG = "{}.{}".format(*sys.version_info), sys.implementation.cache_tag
LIBRARY = f"usr/local/lib/python{PYTHON}"


def fill(root: Path, architecture: str, python: str) -> None:
    for name in ("program.py", SBOM):
        write_atomically(root / APP / name, "")


def built(folder: Path, python: str, *sources: str) -> tuple[dict[str, bytes], list[str]]:
    """The files of the new layer, and the warnings."""
    for name in sources:
        write_atomically(folder / "root" / name, "ANSWER = 42\n")
    layout, said = Layout(folder / "built").create(), []
    index = build(
        layout,
        str(base(folder, f"PYTHON_VERSION={python}.1")),
        recipe=replace(CONTROL, fill=fill),
        version="1",
        architectures=["arm64"],
        say=said.append,
    )
    image = layout.manifest(index.document["manifests"][0]["digest"])
    with tarfile.open(layout.blob(image.document["layers"][-1]["digest"])) as tar:
        files = {each.name: tar.extractfile(each).read() for each in tar if each.isfile()}
    return files, [line for line in said if line.startswith("warning")]


def test_the_library_gets_bytecode_and_is_not_copied(tmp_path: Path) -> None:
    sources = (f"{LIBRARY}/json/decoder.py", f"{LIBRARY}/idlelib/idle.py", "usr/bin/other.py")
    files, warnings = built(tmp_path, PYTHON, *sources)
    compiled = f"{LIBRARY}/json/__pycache__/decoder.{TAG}.pyc"
    assert [name for name in files if not name.startswith("app/")] == [compiled]
    assert marshal.loads(files[compiled][16:]).co_filename == f"/{sources[0]}"
    assert f"app/__pycache__/program.{TAG}.pyc" in files
    assert warnings == []


@pytest.mark.parametrize(("python", "words"), [("3.99", "only Python 3.99"), (PYTHON, LIBRARY)])
def test_what_cannot_be_compiled_is_reported(python: str, words: str, tmp_path: Path) -> None:
    [warning] = built(tmp_path, python)[1]
    assert words in warning


def test_the_dockerfile_leaves_out_the_same_folders() -> None:
    assert f"'/({'|'.join(sorted(UNNEEDED))})/'" in DOCKERFILE.read_text()
