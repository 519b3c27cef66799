"""Files and addresses of the machine that runs an operation."""

import os
from collections.abc import Mapping
from pathlib import Path
from urllib.parse import urlsplit


def expand_home(file: str, environment: Mapping[str, str]) -> Path:
    """Replaces ~ as a process with this environment does."""
    if not file.startswith("~/"):
        return Path(file).expanduser()
    return Path(environment.get("HOME") or default_home(environment), file[2:])


def default_home(environment: Mapping[str, str]) -> str:
    """Does not read this process's HOME, which the other process would not have."""
    try:
        import pwd
    except ModuleNotFoundError:  # Windows
        return environment.get("USERPROFILE") or str(Path.home())
    return pwd.getpwuid(os.getuid()).pw_dir


def is_on_this_machine(url: str) -> bool:
    host = urlsplit(url).hostname or ""
    return host == "localhost" or host.startswith("127.")
