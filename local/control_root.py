"""The root file system of the control image, without a registry or a container engine: Debian's
libraries and conda-forge's Python in place of the official image, and the image's dependencies."""

from __future__ import annotations

import hashlib
import os
import platform
import shutil
from collections.abc import Callable, Mapping
from pathlib import Path

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.infra.images import contents
from clickhouse_byoc.infra.images.manifest import ImageError
from clickhouse_byoc.local import catalog
from clickhouse_byoc.local.cache import GIB, building, require_disk_space
from clickhouse_byoc.local.debian import Scope, fetch, release_codename
from clickhouse_byoc.local.errors import LocalError

Say = Callable[[str], None]

PACKAGES = ("libc6", "libstdc++6", "netbase", "tzdata")
"""The parts of the official image that the programs can use; numpy needs the C++ library."""
[PYTHON] = catalog.OLDEST_PYTHON.sources
PREFIX = Path("usr/local")
"""Where the official image has Python."""
PLACE = "app"
MOUNT_POINTS = (Path("dev"), Path("proc"), Path("run"), Path("sys"), Path("tmp"))
WITHOUT_BYTECODE = shutil.ignore_patterns("__pycache__")
MERGED = ("bin", "lib", "lib64", "sbin")
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}


def provision(cache: Path, env: Mapping[str, str], say: Say, cloud: Cloud = Cloud.AWS) -> Path:
    """Unpacks the image once per lock file. It has no programs: a checkout is mounted there.

    Raises LocalError if apt is missing or cannot reach the packages.
    """
    target = cache / "images" / f"control-{release_codename()}-{recipe(cloud)}"
    if target.exists():
        return target
    require_disk_space(cache, GIB // 2, "The control image")
    base = fetch(PACKAGES, cache, env=env, say=say, scope=Scope.WITH_DEPENDENCIES)
    PYTHON.fetch(cache, env, say)
    python = PYTHON.program(cache).parent.parent
    with building(target) as draft:
        if draft is not None:
            say("control image: installing its dependencies")
            shutil.copytree(base, draft, symlinks=True, copy_function=link, dirs_exist_ok=True)
            shutil.copytree(
                python, draft / PREFIX, symlinks=True, copy_function=link, ignore=WITHOUT_BYTECODE
            )
            complete(draft)
            add_dependencies(draft, cloud)
    return target


def recipe(cloud: Cloud) -> str:
    parts = (contents.LOCKS.get(cloud, contents.LOCK), Path(contents.__file__), Path(__file__))
    texts = [PYTHON.version.encode(), *(part.read_bytes() for part in parts)]
    return hashlib.sha256(b"\0".join(texts)).hexdigest()[:12]


def link(source: str, target: str) -> None:
    """Uses hard links, so that the base takes no additional space."""
    os.link(source, target, follow_symlinks=False)


def complete(root: Path) -> None:
    """Does what Debian's packages leave to their installation scripts."""
    for name in MERGED:
        if not (root / name).exists() and (root / "usr" / name).exists():
            (root / name).symlink_to(f"usr/{name}")
    for folder in MOUNT_POINTS:
        (root / folder).mkdir(parents=True, exist_ok=True)
    (root / "tmp").chmod(0o1777)


def add_dependencies(root: Path, cloud: Cloud) -> None:
    folder = root / PLACE
    python = (root / PREFIX / "bin" / "python3").readlink().name.removeprefix("python")
    try:
        contents.add_dependencies(
            folder,
            architecture=ARCHITECTURES[platform.machine()],
            python=python,
            lock=contents.LOCKS.get(cloud, contents.LOCK),
        )
    except ImageError as problem:
        raise LocalError(
            f"The dependencies of the control image cannot be installed: {problem}",
            "Check the network, and run `byoc local up` again.",
        ) from problem
    if contents.can_compile(python):
        contents.compile_all(folder, f"/{PLACE}")
        library = f"{PREFIX}/lib/python{python}"  # else every pod compiles it at every start
        contents.compile_all(root / library, f"/{library}")
    for place, part in contents.program_parts().items():
        (folder / place).parent.mkdir(exist_ok=True)
        (folder / place).mkdir() if part.is_dir() else (folder / place).touch()
