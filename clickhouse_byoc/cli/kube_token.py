"""`byoc kube-token` for any cloud. Other commands get their first token here, in process."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Protocol, cast

from clickhouse_byoc.cli.errors import CliError, exit_code, report
from clickhouse_byoc.cli.exec_credential import TOKEN_LIFETIME, credential, requested_version
from clickhouse_byoc.common.clouds import DEFAULT_CLOUD, Cloud, CloudPart, import_cloud

COMMAND = "kube-token"
CLOUD_OPTIONS = {"--google": Cloud.GCP, "--azure": Cloud.AZURE, "--context": Cloud.KUBERNETES}
"""Kubeconfigs select the cloud with these options. Without one, the default cloud applies."""
LIFETIMES = {Cloud.AZURE: timedelta(minutes=4)}
"""How long a client may keep a token. `az` hands out its cached one until five minutes are left."""
NAMES_CLOUD = re.compile(rf"cloud\W+({'|'.join(Cloud)})\b")


class Tokens(Protocol):
    """The interface of each cloud's token module."""

    def token(self, arguments: Sequence[str]) -> str | dict[str, str]:
        """Returns a bearer token, or the whole status of an ExecCredential."""

    def preload(self) -> None: ...


def tokens(cloud: str) -> Tokens:
    return cast("Tokens", import_cloud(cloud, CloudPart.KUBE_TOKEN))


def main(arguments: Sequence[str]) -> int:
    """Prints the token and returns the exit code."""
    try:
        made = token(arguments)
    except CliError as error:
        report(error)
        return exit_code(error)
    lifetime = LIFETIMES.get(cloud_in(arguments), TOKEN_LIFETIME)
    document = credential(made, datetime.now(UTC), requested_version(), lifetime)
    sys.stdout.write(json.dumps(document) + "\n")
    return 0


def token(arguments: Sequence[str]) -> str | dict[str, str]:
    return tokens(cloud_in(arguments)).token(arguments)


def cloud_in(arguments: Sequence[str]) -> Cloud:
    named = (cloud for option, cloud in CLOUD_OPTIONS.items() if option in arguments)
    return next(named, DEFAULT_CLOUD)


def preload(folder: Path, stack: str | None) -> None:
    """Loads the libraries of the cloud that the stack file names, or all stack files. A wrong guess
    only costs time."""
    files = [folder / f"Pulumi.{stack}.yaml"] if stack else [*folder.glob("Pulumi.*.yaml")]
    with suppress(OSError):
        found = (NAMES_CLOUD.search(file.read_text("latin-1")) for file in files)
        clouds = {match[1] if match else DEFAULT_CLOUD for match in found}
        tokens(clouds.pop() if len(clouds) == 1 else DEFAULT_CLOUD).preload()


def first_token(kubeconfig: str) -> str | None:
    """Returns None if the kubeconfig has another command, or if signing in fails.

    The client then runs the command and reports its error.
    """
    try:
        [user] = json.loads(kubeconfig)["users"]
        command = user["user"]["exec"]
        name, *arguments = command["args"]
    except ValueError, KeyError, TypeError:
        return None
    if (command.get("command"), name) != ("byoc", COMMAND) or command.get("env"):
        return None
    try:
        made = token(arguments)
    except CliError:  # the client runs the command, and reports its error
        return None
    return made if isinstance(made, str) else None
