"""Builds the folder that the control image adds to its base: the dependencies in `control.lock`
and the parts of this package that run in a cluster. The Dockerfile runs this file as a program."""

from __future__ import annotations

import argparse
import os
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from clickhouse_byoc.common.folders import PACKAGE
from clickhouse_byoc.infra.images.manifest import ImageError
from clickhouse_byoc.infra.images.sbom import write_sbom

LOCK = Path(__file__).with_name("control.lock")
LOCKS = {"aws": LOCK} | {name: LOCK.with_name(f"control-{name}.lock") for name in ("gcp", "azure")}
"""Dependencies of the programs in a cluster of each cloud. Any other cluster uses those of AWS."""
PARTS = (
    *("__init__.py", "access", "clouds", "common", "contract", "controller", "data_keys"),
    *("earlier_names.py", "errors.py", "ingress", "log_store", "object_cache", "scaling", "sql"),
    *("collector", "seeding", "telemetry", "warehouses"),
)
"""What the programs in a cluster import."""
MACHINES = {"amd64": "x86_64", "arm64": "aarch64"}
GLIBC = ("2_28", "2_17")
"""Minimum glibc of wheels; every base image since Debian 11 has a newer one."""
WITHOUT_WHEEL = "www-authenticate"
"""Pure Python, and published as source only."""
UNNEEDED = (
    ".lock",
    "bin",
    "numpy/*/tests",
    "numpy/tests",
    "*.dist-info/INSTALLER",
    "*.dist-info/RECORD",
)
"""Files in wheels that the image does not need: commands, tests and installer records."""
SBOM = "sbom.cdx.json"
INSTALL_TIMEOUT_S = 600


class ContentsError(ImageError):
    """The dependencies cannot be installed; the text is the installer's output."""


def add_dependencies(folder: Path, *, architecture: str, python: str, lock: Path = LOCK) -> None:
    """Works for other processors and Python versions as well, because none of the files is run."""
    install(folder, architecture=architecture, python=python, lock=lock)
    for pattern in UNNEEDED:
        for path in folder.glob(pattern):
            shutil.rmtree(path) if path.is_dir() else path.unlink()
    write_sbom(folder, folder / SBOM)


def add_programs(folder: Path) -> None:
    (folder / PACKAGE.name).mkdir()
    for place, part in program_parts().items():
        if part.is_dir():
            shutil.copytree(part, folder / place, ignore=shutil.ignore_patterns("__pycache__"))
        else:
            shutil.copyfile(part, folder / place)


def program_parts() -> dict[str, Path]:
    """The keys are paths in the image's folder. Pods start programs as `python -m control.NAME`."""
    parts = {f"{PACKAGE.name}/{name}": PACKAGE / name for name in PARTS}
    return parts | {"control": (PACKAGE / "control").resolve()}


def install(folder: Path, *, architecture: str, python: str, lock: Path) -> None:
    argv = [
        *installer(MACHINES[architecture]),
        *("--python-version", python, "--only-binary", ":all:", "--no-binary", WITHOUT_WHEEL),
        *("--no-deps", "--require-hashes", "--target", str(folder), "-r", str(lock)),
    ]
    done = subprocess.run(
        argv, capture_output=True, text=True, timeout=INSTALL_TIMEOUT_S, check=False
    )
    if done.returncode:
        raise ContentsError(" ".join(done.stderr.strip().splitlines()[-3:]))


def installer(machine: str) -> list[str]:
    """uv, next to this interpreter or on PATH, or else pip."""
    beside = Path(sys.executable).parent / "uv"
    uv = str(beside) if beside.exists() else shutil.which("uv")
    if uv:
        platform = f"{machine}-manylinux_{GLIBC[0]}"
        return [uv, "pip", "install", "--quiet", "--python-platform", platform]
    platforms = [word for glibc in GLIBC for word in ("--platform", f"manylinux_{glibc}_{machine}")]
    return [sys.executable, "-m", "pip", "install", "--quiet", "--no-compile", *platforms]


def can_compile(python: str) -> bool:
    """Bytecode only works with the same minor version of Python."""
    return python == f"{sys.version_info.major}.{sys.version_info.minor}"


def compile_all(folder: Path, shown_at: str) -> None:
    """Compiles bytecode now, because containers have a read-only root. A separate process with a
    fixed hash seed makes the result reproducible."""
    subprocess.run(
        [
            *(sys.executable, "-I", "-m", "compileall", "-q", "-j0", "--invalidation-mode"),
            *("unchecked-hash", "-s", str(folder), "-p", shown_at, str(folder)),
        ],
        env={**os.environ, "PYTHONHASHSEED": "0"},
        stdout=subprocess.DEVNULL,
        check=False,  # some packages include sources for other versions of Python
    )


def main(argv: Sequence[str]) -> None:
    parser = argparse.ArgumentParser(prog="python -m clickhouse_byoc.infra.images.contents")
    parser.add_argument("folder", type=Path)
    parser.add_argument("--cloud", choices=sorted(LOCKS), default="aws")
    parser.add_argument("--architecture", choices=sorted(MACHINES), required=True)
    parser.add_argument("--shown-at", required=True, help="Where the image has the folder.")
    asked = parser.parse_args(argv)
    python = f"{sys.version_info.major}.{sys.version_info.minor}"
    asked.folder.mkdir(parents=True)
    lock = LOCKS[asked.cloud]
    add_dependencies(asked.folder, architecture=asked.architecture, python=python, lock=lock)
    add_programs(asked.folder)
    compile_all(asked.folder, asked.shown_at)


if __name__ == "__main__":
    main(sys.argv[1:])
