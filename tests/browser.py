"""Chromium for tests: the installed one, else Debian's packages in a root folder of their own."""

from __future__ import annotations

import os
import shlex
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from playwright.sync_api import Browser, sync_playwright

from clickhouse_byoc.local.cache import cache_dir
from clickhouse_byoc.local.debian import Scope, fetch
from tests.programs import program

PACKAGES = ("chromium", "fonts-dejavu-core")
OWN = ("dev", "proc", "run", "tmp")
SHARED = ("/tmp", "/dev/shm")
"""Playwright's profile is there."""
OPTIONS = ("--no-sandbox", "--disable-gpu", "--force-prefers-reduced-motion")
"""Its own sandbox does not work for root, nor inside of another one. Without a GPU, the console's
animation takes a fifth of a core."""


@contextmanager
def launch_chromium(folder: Path) -> Iterator[Browser]:
    executable = browser(folder)
    with sync_playwright() as playwright:
        launched = playwright.chromium.launch(executable_path=executable, args=list(OPTIONS))
        yield launched
        launched.close()


def browser(folder: Path) -> Path:
    """A program that Playwright can start."""
    if installed := shutil.which("chromium"):
        return Path(installed)
    return unpacked(folder)


def unpacked(folder: Path) -> Path:
    root = fetch(
        PACKAGES, cache_dir(os.environ), env=os.environ, say=print, scope=Scope.WITH_DEPENDENCIES
    )
    folders = [path for path in sorted(root.iterdir()) if path.name not in OWN]
    words = [
        program("bwrap"), "--die-with-parent", "--tmpfs", "/",
        *(word for path in folders for word in ("--ro-bind", str(path), f"/{path.name}")),
        "--proc", "/proc", "--dev", "/dev",
        *(word for path in SHARED for word in ("--bind", path, path)),
        "/usr/lib/chromium/chromium",
    ]  # fmt: skip
    script = folder / "chromium"
    script.write_text(f'#!/bin/sh\nexec {shlex.join(words)} "$@"\n')
    script.chmod(0o755)
    return script
