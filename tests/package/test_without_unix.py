"""The library and the command line import on a system without Unix's modules, such as Windows."""

from __future__ import annotations

import subprocess
import sys

PROGRAM = """
import builtins, importlib, pkgutil, sys, types

MODULES = {"fcntl", "grp", "pty", "pwd", "readline", "resource", "syslog", "termios", "tty"}
NAMES = {
    "signal": {"SIGALRM", "SIGCHLD", "SIGHUP", "SIGKILL", "SIGPIPE", "SIGQUIT", "SIGWINCH"},
    "os": {"fork", "getuid", "geteuid", "killpg", "setsid", "uname", "O_NONBLOCK", "O_NOFOLLOW"},
}
real_import = builtins.__import__

def import_as_on_windows(name, globals=None, locals=None, fromlist=(), level=0):
    # Libraries choose by sys.platform, so they still get everything.
    if not level and (globals or {}).get("__name__", "").startswith("clickhouse_byoc"):
        if name in MODULES:
            raise ModuleNotFoundError(f"No module named {name!r}", name=name)
        if name in NAMES:
            members = vars(real_import(name))
            return types.SimpleNamespace(**{k: members[k] for k in members.keys() - NAMES[name]})
    return real_import(name, globals, locals, fromlist, level)

builtins.__import__ = import_as_on_windows
for part in sys.argv[1:]:
    package = importlib.import_module(f"clickhouse_byoc.{part}")
    for module in pkgutil.walk_packages(package.__path__, f"{package.__name__}."):
        if "__main__" not in module.name:
            importlib.import_module(module.name)
"""


def import_everything_in(*parts: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-c", PROGRAM, *parts]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def test_the_library_and_the_command_line_import() -> None:
    done = import_everything_in("aws", "gcp", "azure", "infra", "policies", "cli", "operations")
    assert done.returncode == 0, done.stderr


def test_a_program_for_linux_is_noticed() -> None:
    assert "No module named 'fcntl'" in import_everything_in("controller.activator").stderr
