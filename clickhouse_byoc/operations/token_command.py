"""The command with which a kubeconfig gets its token."""

from __future__ import annotations

import os
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

EXEC_API = "client.authentication.k8s.io/"


def prepare_exec(user: dict[str, Any]) -> None:
    """Sets the older API version that the client supports, and replaces `byoc` with this program in
    case it is not on PATH."""
    command = user.get("exec")
    if not command:
        return
    if command.get("apiVersion") == f"{EXEC_API}v1":
        command["apiVersion"] = f"{EXEC_API}v1beta1"
    own = Path(sys.executable).with_name("byoc")
    if command.get("command") == "byoc" and own.exists():
        command["command"] = str(own)


def isolate_exec(user: dict[str, Any], environment: Mapping[str, str]) -> None:
    """The client library adds variables to those of this process. So `env` removes the others."""
    command = user.get("exec")
    if not command:
        return
    others = [part for name in os.environ.keys() - environment.keys() for part in ("-u", name)]
    command["args"] = [*others, command["command"], *(command.get("args") or ())]
    command["command"] = "env"
    given = [{"name": name, "value": value} for name, value in environment.items()]
    command["env"] = [*given, *(command.get("env") or ())]
