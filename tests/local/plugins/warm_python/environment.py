"""A virtual environment with the commands of ours, whose `python` is the client."""

from __future__ import annotations

import atexit
import os
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
from functools import cache
from pathlib import Path

HERE = Path(__file__).parent
SERVERS = 2
"""Forks share the hash seed of their server. With two servers, a program that depends on the order
of a set still changes from run to run."""


@cache
def warm_environment(root: Path) -> Path:
    """It lasts as long as this process. `root` is on the import path."""
    folder = Path(tempfile.mkdtemp(prefix="warm-python-"))
    atexit.register(shutil.rmtree, folder)
    sockets = [folder / f"{number}.socket" for number in range(SERVERS)]
    for path in sockets:
        atexit.register(start_server(path, root).communicate)
    (folder / "bin").mkdir()
    for command in Path(sys.executable).parent.iterdir():
        if not command.name.startswith("python"):
            (folder / "bin" / command.name).symlink_to(command)
    client = [sys.executable, "-I", "-S", str(HERE / "client.py"), ":".join(map(str, sockets))]
    python = folder / "bin" / "python"
    python.write_text(f'#!/bin/sh\nexec {shlex.join(client)} "$@"\n')
    python.chmod(0o755)
    return folder


def start_server(path: Path, root: Path) -> subprocess.Popen[bytes]:
    """It ends when its input is closed."""
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(str(path))
        listener.listen()
        return subprocess.Popen(
            [sys.executable, "-u", "-P", HERE / "server.py", str(listener.fileno())],
            cwd=path.parent,
            env={"PATH": os.environ["PATH"], "PYTHONPATH": str(root)},
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            pass_fds=[listener.fileno()],
            start_new_session=True,
        )
