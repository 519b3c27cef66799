"""Clients of other projects, such as dbt, as their users install them."""

from __future__ import annotations

import hashlib
import os
import subprocess
import sys
from pathlib import Path

from clickhouse_byoc.local.cache import building, cache_dir

LOCK = Path(__file__).parent / "stack" / "tools" / "requirements.lock"


def client_tools() -> Path:
    """Their programs, in an environment of their own: their dependencies are not ours."""
    digest = hashlib.sha256(LOCK.read_bytes()).hexdigest()[:12]
    target = cache_dir(os.environ) / "tests" / f"tools-{digest}"
    uv = [str(Path(sys.executable).with_name("uv"))]
    with building(target) as draft:
        if draft is not None:
            subprocess.run([*uv, "venv", "--quiet", "--relocatable", "--clear", draft], check=True)
            install = [
                "pip",
                "install",
                "--quiet",
                "--no-deps",
                "--python",
                draft / "bin" / "python",
            ]
            subprocess.run([*uv, *install, "--require-hashes", "-r", LOCK], check=True)
    return target / "bin"
