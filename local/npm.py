"""A program of the npm registry, with the dependencies of its lock file, and a script that starts
it."""

from __future__ import annotations

import shlex
import shutil
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import ClassVar

from clickhouse_byoc.local.cache import building
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.obtain import Say, Tool, obtain

LOCKS = Path(__file__).with_name("tools")
INSTALL = ("ci", "--ignore-scripts", "--omit=optional", "--no-audit", "--no-fund")


@dataclass(frozen=True, kw_only=True)
class NpmPackage:
    origin: ClassVar[str] = "npm"

    name: str
    """The name of the package, its program, and the folder in `tools` that pins it."""
    version: str
    node: Tool

    def program(self, cache: Path) -> Path:
        return cache / "npm" / f"{self.name}-{self.version}" / self.name

    def fetch(self, cache: Path, env: Mapping[str, str], say: Say) -> None:
        home, node = self.program(cache).parent, obtain(self.node, env, say).path
        with building(home) as draft:
            if draft is None:
                return
            say(f"{self.name} {self.version}: installing from the npm registry")
            shutil.copytree(LOCKS / self.name, draft, dirs_exist_ok=True)
            done = subprocess.run(
                [node.with_name("npm"), *INSTALL],
                cwd=draft,
                env={
                    **env,
                    "PATH": f"{node.parent}:{env.get('PATH', '')}",
                    "npm_config_update_notifier": "false",
                },
                capture_output=True,
                text=True,
                check=False,
            )
            if done.returncode:
                reason = " ".join(done.stderr.split())[-400:]
                raise LocalError(f"npm cannot install {self.name}: {reason}", "Check the network.")
            command = shlex.join([str(node), str(home / "node_modules" / ".bin" / self.name)])
            script = draft / self.name
            script.write_text(f'#!/bin/sh\nexec {command} "$@"\n')
            script.chmod(0o755)
