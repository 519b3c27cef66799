"""Files and addresses of the machine that runs an operation."""

import os
import pwd
from collections.abc import Mapping
from pathlib import Path
from urllib.parse import urlsplit


def expand_home(file: str, environment: Mapping[str, str]) -> Path:
    """Replaces ~ as a process with this environment does."""
    home = environment.get("HOME") or pwd.getpwuid(os.getuid()).pw_dir
    return Path(home, file[2:]) if file.startswith("~/") else Path(file).expanduser()


def is_on_this_machine(url: str) -> bool:
    host = urlsplit(url).hostname or ""
    return host == "localhost" or host.startswith("127.")
