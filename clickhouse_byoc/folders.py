"""Finds the product's folders: in the root of a checkout, or inside this package if installed.

An installation must not expose names like `infra` or `local` to other programs, or confuse a user's
folders with its own. So each process adds the package's folder to its own import path.
"""

from __future__ import annotations

import sys
from pathlib import Path

PACKAGE = Path(__file__).resolve().parent
INSTALLED = (PACKAGE / "control").is_dir()
CODE = PACKAGE if INSTALLED else PACKAGE.parent
"""The folder with infra, components, permissions, policies, control and local."""
PYTHON = "byoc-python"


def import_own_folders() -> None:
    """Does nothing in a checkout, where they are already importable."""
    if INSTALLED and str(CODE) not in sys.path[:1]:
        sys.path.insert(0, str(CODE))


def start_own_modules() -> None:
    """Makes `sys.executable -m MODULE` find the product's modules, as in a checkout."""
    python = Path(sys.executable).with_name(PYTHON)
    if INSTALLED and python.exists():
        sys.executable = str(python)
