"""The image of the programs in the cluster, for both processors, from a base in a folder."""

from __future__ import annotations

import json
import re
import shlex
import tarfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from clickhouse_byoc.infra.images.contents import LOCKS
from clickhouse_byoc.infra.images.control_image import (
    DOCKERFILE,
    NAME,
    build,
    default_base,
    settings,
)
from clickhouse_byoc.infra.images.layout import Layout
from clickhouse_byoc.infra.images.manifest import ImageError, Manifest
from tests.infra.images.base_image import base

VERSION = "1.2.3"
MACHINES = {"amd64": b"\x3e", "arm64": b"\xb7"}
"""Byte 18 of an ELF file: its processor, EM_X86_64 or EM_AARCH64 in elf.h."""


@pytest.fixture(scope="module")
def layout(tmp_path_factory: pytest.TempPathFactory) -> Layout:
    folder = tmp_path_factory.mktemp("control")
    layout = Layout(folder / "built").create()
    build(layout, str(base(folder, "PYTHON_VERSION=3.14.8")), version=VERSION, say=print)
    return layout


def images(layout: Layout) -> Iterator[tuple[str, Manifest]]:
    for entry in layout.manifest(f"{NAME}:{VERSION}").document["manifests"]:
        yield entry["platform"]["architecture"], layout.manifest(entry["digest"])


def test_each_processor_has_its_own_libraries(layout: Layout) -> None:
    found = {}
    for architecture, image in images(layout):
        with tarfile.open(layout.blob(image.document["layers"][-1]["digest"])) as tar:
            libraries = [name for name in tar.getnames() if ".so" in name]
            file = tar.extractfile(libraries[0])
            assert file
            found[architecture] = file.read(19)[18:]
    assert found == MACHINES


def test_programs_of_workstations_stay_out_and_packages_are_listed(layout: Layout) -> None:
    _, image = next(images(layout))
    with tarfile.open(layout.blob(image.document["layers"][-1]["digest"])) as tar:
        names = set(tar.getnames())
        sbom = tar.extractfile("app/sbom.cdx.json")
        assert sbom
        listed = {each["name"] for each in json.load(sbom)["components"]}
    assert {"app/clickhouse_byoc/controller/__main__.py", "app/control/__init__.py"} <= set(names)
    assert "app/clickhouse_byoc/controller/__pycache__/__main__.cpython-314.pyc" in names
    assert not [name for name in names if name.startswith(("app/clickhouse_byoc/cli", "app/bin"))]
    assert {"boto3", "lightkube", "numpy"} <= listed


def test_building_again_gives_the_same_digest(layout: Layout, tmp_path: Path) -> None:
    again = Layout(tmp_path / "again").create()
    folder = str(base(tmp_path, "PYTHON_VERSION=3.14.8"))
    build(again, folder, version=VERSION, architectures=["amd64"], say=print)
    assert next(images(again)) == next(images(layout))


def test_a_base_without_python_is_refused(tmp_path: Path) -> None:
    with pytest.raises(ImageError, match="PYTHON_VERSION"):
        build(Layout(tmp_path / "new").create(), str(base(tmp_path)), version=VERSION, say=print)


def instructions() -> Iterator[tuple[str, str]]:
    """Those of the Dockerfile's last stage."""
    text = DOCKERFILE.read_text().rpartition("\nFROM ")[2]
    for line in text.splitlines()[1:]:
        word, _, rest = line.partition(" ")
        yield word, rest.replace("${VERSION}", VERSION).replace("${CLOUD}", "aws")


def pairs(text: str) -> dict[str, str]:
    return dict(word.split("=", 1) for word in shlex.split(text))


def test_the_dockerfile_makes_the_same_image() -> None:
    found: dict[str, Any] = dict(instructions())
    wanted = settings(VERSION)
    assert pairs(found["ENV"]) == wanted.env
    assert pairs(found["LABEL"]) == wanted.labels
    assert found["USER"] == wanted.user
    assert tuple(json.loads(found["CMD"])) == wanted.command
    assert tuple(json.loads(found["HEALTHCHECK"].removeprefix("CMD "))) == wanted.health
    copied = [rest for word, rest in instructions() if word == "COPY"]
    assert copied == ["--from=contents /bytecode /", "--from=contents /app /app"]


@pytest.mark.parametrize(("cloud", "sdk"), {"aws": "boto3", "gcp": "google-cloud-storage"}.items())
def test_each_cloud_has_an_image_with_its_own_sdk(cloud: str, sdk: str) -> None:
    names = {line.partition("==")[0] for line in LOCKS[cloud].read_text().splitlines()}
    assert names & {"boto3", "google-cloud-storage"} == {sdk}


def test_the_base_is_pinned_by_digest() -> None:
    assert re.fullmatch(
        r"docker\.io/library/python:3\.14\.\d+-slim-\w+@sha256:[0-9a-f]{64}", default_base()
    )


def test_a_base_with_an_older_python_is_refused(tmp_path: Path) -> None:
    folder = str(base(tmp_path, "PYTHON_VERSION=3.11.18"))
    with pytest.raises(ImageError, match=r"has Python 3\.11, and the programs need 3\.14"):
        build(Layout(tmp_path / "new").create(), folder, version=VERSION, say=print)
