"""`byoc kube-token` for any cloud. Other commands get their first token here, in process."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime
from importlib import import_module
from pathlib import Path
from typing import Protocol, cast

from clickhouse_byoc.cli.errors import CliError, exit_code, report
from clickhouse_byoc.cli.exec_credential import credential, requested_version

COMMAND = "kube-token"
NAMES_GCP = re.compile(rb"cloud\W+gcp\b")


class Tokens(Protocol):
    """The module of a cloud."""

    def token(self, arguments: Sequence[str]) -> str: ...

    def preload(self) -> None: ...


def tokens(*, google: bool) -> Tokens:
    return cast(
        "Tokens", import_module(f"clickhouse_byoc.cli.{'gcp' if google else 'aws'}.kube_token")
    )


def main(arguments: Sequence[str]) -> int:
    """Prints the token and returns the exit code."""
    try:
        made = token(arguments)
    except CliError as error:
        report(error)
        return exit_code(error)
    sys.stdout.write(json.dumps(credential(made, datetime.now(UTC), requested_version())) + "\n")
    return 0


def token(arguments: Sequence[str]) -> str:
    return tokens(google="--google" in arguments).token(arguments)


def preload(folder: Path, stack: str | None) -> None:
    """Loads the libraries of the cloud that the stack file names, or all stack files. A wrong guess
    only costs time."""
    files = [folder / f"Pulumi.{stack}.yaml"] if stack else [*folder.glob("Pulumi.*.yaml")]
    with suppress(OSError):
        google = bool(files) and all(NAMES_GCP.search(file.read_bytes()) for file in files)
        tokens(google=google).preload()


def first_token(kubeconfig: str) -> str | None:
    """None if the kubeconfig has another command, or if signing in fails. The client then runs the
    command and reports its error."""
    try:
        [user] = json.loads(kubeconfig)["users"]
        command = user["user"]["exec"]
        name, *arguments = command["args"]
    except (ValueError, KeyError, TypeError):
        return None
    if (command.get("command"), name) != ("byoc", COMMAND) or command.get("env"):
        return None
    try:
        return token(arguments)
    except CliError:
        return None
