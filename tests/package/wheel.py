"""The wheel of the project as it stands."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]


def tracked_files() -> list[str]:
    """What git tracks or would track, and what is still there."""
    listed = subprocess.run(
        ["git", "ls-files", "--cached", "--others", "--exclude-standard", "-z"],
        cwd=PROJECT,
        capture_output=True,
        text=True,
        check=True,
    ).stdout
    return [name for name in filter(None, listed.split("\0")) if (PROJECT / name).exists()]


def copy_sources(folder: Path) -> None:
    for name in tracked_files():
        target = folder / name
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(PROJECT / name, target, follow_symlinks=False)


def build_wheel(sources: Path, folder: Path) -> Path:
    """By way of a source distribution, as a release is built; so that one is complete as well."""
    uv = Path(sys.executable).with_name("uv")
    words = ["build", "--quiet", "--no-build-isolation", "--python", sys.executable]
    subprocess.run([uv, *words, "--out-dir", folder, sources], check=True)
    [wheel] = folder.glob("*.whl")
    return wheel
