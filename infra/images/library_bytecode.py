"""Bytecode for the standard library of a base image. Python's official images have none, and a
container with a read-only root would compile the same modules at every start."""

import tarfile
from collections.abc import Iterable
from pathlib import Path, PurePosixPath

from clickhouse_byoc.infra.images.contents import compile_all

LIBRARY = "usr/local/lib/python{version}"
"""Its folder in the official images."""
UNNEEDED = frozenset({"ensurepip", "idlelib", "site-packages", "tkinter", "turtledemo"})


def compile_library(layers: Iterable[Path], root: Path, python: str) -> bool:
    """Writes only the bytecode below `root`. Returns False if the library was not found."""
    place = PurePosixPath(LIBRARY.format(version=python))
    try:
        sources = {
            name: text for each in layers for name, text in read_sources(each, place).items()
        }
    except tarfile.ReadError:  # a compression that Python does not know
        return False
    for name, text in sources.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_bytes(text)
    if sources:
        compile_all(root / place, f"/{place}")
    for name in sources:
        (root / name).unlink()
    return bool(sources)


def read_sources(layer: Path, place: PurePosixPath) -> dict[PurePosixPath, bytes]:
    sources = {}
    with tarfile.open(layer) as tar:
        for member in tar:
            name = PurePosixPath(member.name)
            is_wanted = name.is_relative_to(place) and not {"..", *UNNEEDED} & set(name.parts)
            if is_wanted and name.suffix == ".py" and member.isfile():
                file = tar.extractfile(member)
                assert file
                sources[name] = file.read()
    return sources
