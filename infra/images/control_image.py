"""Builds the control image without a container engine: the layers of a base image, plus one with
dependencies and programs. The Dockerfile next to this file builds the same image."""

from __future__ import annotations

import re
import shutil
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from clickhouse_byoc.infra.images.contents import (
    LOCKS,
    SBOM,
    add_dependencies,
    add_programs,
    can_compile,
    compile_all,
)
from clickhouse_byoc.infra.images.copying import copy
from clickhouse_byoc.infra.images.image import Base, Settings, made_image
from clickhouse_byoc.infra.images.layout import Layout
from clickhouse_byoc.infra.images.library_bytecode import LIBRARY, compile_library
from clickhouse_byoc.infra.images.manifest import INDEX, ImageError, Manifest, Store, manifest_of
from clickhouse_byoc.infra.images.reference import parse
from clickhouse_byoc.infra.images.registry import Repository

DOCKERFILE = Path(__file__).with_name("Dockerfile")
NAME = "clickhouse-byoc/control"
APP = Path("app")
PLACE = f"/{APP}"
ARCHITECTURES = ("amd64", "arm64")
OLDEST_PYTHON = (3, 14)
PYTHON_VERSION = "PYTHON_VERSION"
"""Official Python images set this variable to their version."""


def default_base() -> str:
    """The base image in the Dockerfile, with its digest."""
    found = re.search(r"^ARG BASE=(\S+)$", DOCKERFILE.read_text(), re.MULTILINE)
    assert found
    return found[1]


def settings(version: str, cloud: str = "aws") -> Settings:
    return Settings(
        user="10001:10001",
        env={
            "PYTHONPATH": PLACE,
            "PYTHONDONTWRITEBYTECODE": "1",
            "PYTHONUNBUFFERED": "1",
            "CLOUD": cloud,
        },
        command=("python", "-m", "control.controller"),
        health=("python", "-m", "control.telemetry.health"),
        labels={
            "org.opencontainers.image.title": "clickhouse-byoc-control",
            "org.opencontainers.image.version": version,
        },
    )


@dataclass(frozen=True, kw_only=True)
class Recipe:
    """What an image adds to its base."""

    name: str
    settings: Callable[[str], Settings]
    """Returns the settings for a version."""
    fill: Callable[[Path, str, str], None]
    """Writes below the root folder, for a processor and a version of Python."""


def fill(root: Path, architecture: str, python: str, cloud: str = "aws") -> None:
    add_dependencies(root / APP, architecture=architecture, python=python, lock=LOCKS[cloud])
    add_programs(root / APP)


CONTROL = Recipe(name=NAME, settings=settings, fill=fill)
CONTROL_GCP, CONTROL_AZURE = (
    Recipe(
        name=f"{NAME}-{cloud}",
        settings=partial(settings, cloud=cloud),
        fill=partial(fill, cloud=cloud),
    )
    for cloud in ("gcp", "azure")
)


def build(
    layout: Layout,
    base: str,
    *,
    recipe: Recipe = CONTROL,
    version: str,
    architectures: Sequence[str] = ARCHITECTURES,
    say: Callable[[str], None],
) -> Manifest:
    """Writes the image into the layout, under its name and version."""
    say(f"base: {base}")
    source, wanted = open_base(base)
    below = bases(layout, copy(source, wanted, layout, None, architectures))
    entries = []
    for architecture in architectures:
        say(f"{architecture}: dependencies and programs")
        image = build_on_base(layout, below[architecture], recipe, architecture, version, say)
        layout.put_manifest(image.digest, image)
        platform = {"architecture": architecture, "os": "linux"}
        entries.append({**image.descriptor, "platform": platform})
    index = manifest_of({"schemaVersion": 2, "mediaType": INDEX, "manifests": entries}, INDEX)
    layout.put_manifest(f"{recipe.name}:{version}", index)
    return index


def open_base(base: str) -> tuple[Store, str]:
    """A layout with one image, or an image in a registry."""
    folder = Path(base)
    if not (folder / "index.json").is_file():
        reference = parse(base)
        return Repository(reference), reference.version
    layout = Layout(folder)
    if len(layout.images) != 1:
        raise ImageError(f"{base} has {len(layout.images)} images, but must have one")
    return layout, layout.images[0]["digest"]


def bases(layout: Layout, found: Manifest) -> dict[str, Base]:
    """Returns the base images, keyed by architecture."""
    images = (
        [layout.manifest(each["digest"]) for each in found.document["manifests"]]
        if found.is_index
        else [found]
    )
    made = {}
    for image in images:
        config = layout.document(image.document["config"]["digest"])
        made[config["architecture"]] = Base(manifest=image.document, config=config)
    return made


def build_on_base(
    layout: Layout,
    base: Base,
    recipe: Recipe,
    architecture: str,
    version: str,
    say: Callable[[str], None],
) -> Manifest:
    python = python_of(base)
    with tempfile.TemporaryDirectory() as folder:
        root = Path(folder)
        recipe.fill(root, architecture, python)
        shutil.copyfile(root / APP / SBOM, layout.folder / SBOM)
        if gap := add_bytecode(layout, base, root, python):
            say(f"warning: programs in this image will start more slowly: {gap}")
        layer = layout.put_layer(root)
    return made_image(layout, base, [layer], recipe.settings(version), architecture)


def add_bytecode(layout: Layout, base: Base, root: Path, python: str) -> str:
    """Returns what could not be compiled and why, if anything."""
    if not can_compile(python):
        return (
            f"only Python {python} can compile the image's bytecode. Run `byoc` with that version"
        )
    compile_all(root / APP, PLACE)
    layers = (layout.blob(each["digest"]) for each in base.manifest["layers"])
    if not compile_library(layers, root, python):
        return f"the base image has no readable /{LIBRARY.format(version=python)} to compile"
    return ""


def supported(python: str) -> str:
    if tuple(map(int, python.split("."))) < OLDEST_PYTHON:
        oldest = ".".join(map(str, OLDEST_PYTHON))
        raise ImageError(f"the base image has Python {python}, and the programs need {oldest}")
    return python


def python_of(base: Base) -> str:
    for variable in base.config["config"].get("Env") or ():
        name, _, value = variable.partition("=")
        if name == PYTHON_VERSION:
            return supported(".".join(value.split(".")[:2]))
    raise ImageError(
        f"{PYTHON_VERSION} is not set in the base image, so its Python version is unknown"
    )
