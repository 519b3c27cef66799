"""The machine of a reader of the guide: Python, Pulumi with its plugins, and an AWS profile.

The local cloud is behind the profile and the plugins. None of its variables reaches the shell.
"""

from __future__ import annotations

import os
import shlex
import subprocess
from collections.abc import Mapping
from pathlib import Path

from clickhouse_byoc.local.environment import turn_off_debug_log
from clickhouse_byoc.local.instance import write_atomically
from clickhouse_byoc.local.internet.acme import ADDRESS_VARIABLE
from tests.local.plugins.project import ONE_CHECKPOINT
from tests.programs import program

PROFILE = "acme"
OFFLINE = {
    "PULUMI_SKIP_UPDATE_CHECK": "true",
    "PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION": "true",
    "AWS_EC2_METADATA_DISABLED": "true",
}
"""They only keep the test from asking servers that are not its own."""
QUICK = {"PIP_NO_COMPILE": "1", "PIP_QUIET": "1", **ONE_CHECKPOINT}
FOR_THE_INDEX = ("PIP_", "SSL_CERT_", "REQUESTS_CA_", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY")
"""How this machine reaches its package index."""


def set_up(home: Path, python: str, cloud: Mapping[str, str]) -> dict[str, str]:
    """Returns the variables of a new shell. `cloud` has those of the local cloud."""
    tools = home / "tools"
    interpreter = subprocess.check_output([python, "-c", "import sys; print(sys.executable)"])
    write_command(tools / "python3", interpreter.decode().strip())
    # Pulumi takes the home folder from the list of users, not from HOME.
    write_command(tools / "pulumi", "env", f"PULUMI_HOME={home / '.pulumi'}", program("pulumi"))
    install_plugins(home, tools, cloud)
    write_atomically(
        home / ".aws" / "config",
        f"[profile {PROFILE}]\n"
        f"endpoint_url = {cloud['AWS_ENDPOINT_URL']}\n"
        f"aws_access_key_id = {cloud['AWS_ACCESS_KEY_ID']}\n"
        f"aws_secret_access_key = {cloud['AWS_SECRET_ACCESS_KEY']}\n",
    )
    return {
        "HOME": str(home),
        "USER": "reader",
        "PATH": f"{tools}:{os.defpath}",
        "XDG_CONFIG_HOME": os.environ.get("XDG_CONFIG_HOME", str(Path.home() / ".config")),
        "XDG_CACHE_HOME": os.environ.get("XDG_CACHE_HOME", str(Path.home() / ".cache")),
        **{
            name: each
            for name, each in os.environ.items()
            if name.upper().startswith(FOR_THE_INDEX)
        },
        **OFFLINE,
        **QUICK,
    }


def install_plugins(home: Path, tools: Path, cloud: Mapping[str, str]) -> None:
    """The stand-ins, in the places of the official ones. Like those, they know where AWS is."""
    addresses = [f"{name}={cloud[name]}" for name in ("AWS_ENDPOINT_URL", ADDRESS_VARIABLE)]
    host = Path(cloud["PATH_PREFIX"].split(":")[0], "pulumi-language-python")
    write_command(tools / host.name, "env", *addresses, str(host))
    pulumi_home = Path(cloud["PULUMI_HOME"])
    for plugin in pulumi_home.glob("plugins/*/pulumi-resource-*"):
        target = home / ".pulumi" / plugin.relative_to(pulumi_home)
        write_command(target, "env", *addresses, str(plugin))
    turn_off_debug_log(home / ".pulumi")


def write_command(file: Path, *words: str) -> None:
    write_atomically(file, f'#!/bin/sh\nexec {shlex.join(words)} "$@"\n', mode=0o755)
