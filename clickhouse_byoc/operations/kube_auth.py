"""Signs requests to the API server as the user in a kubeconfig."""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Callable, Generator, Mapping
from functools import partial
from pathlib import Path
from typing import Any

import httpx

UNAUTHORIZED = 401


class KubeconfigError(Exception):
    """The kubeconfig names something that does not exist or does not work."""


class BearerToken(httpx.Auth):
    """Gets a token for the first request, and another when the API server rejects it."""

    def __init__(self, renew: Callable[[], str]) -> None:
        self.renew = renew
        self.token: str | None = None

    def auth_flow(self, request: httpx.Request) -> Generator[httpx.Request, httpx.Response, None]:
        if rejected := self.token:
            request.headers["Authorization"] = f"Bearer {rejected}"
            if (yield request).status_code != UNAUTHORIZED:
                return
        self.token = token = self.renew()
        request.headers["Authorization"] = f"Bearer {token}"
        yield request


def authentication(user: Mapping[str, Any], environment: Mapping[str, str] | None) -> httpx.Auth:
    """`environment` replaces that of this process for the user's command."""
    if user.get("tokenFile"):
        return BearerToken(partial(token_from_file, Path(user["tokenFile"])))
    if user.get("token"):
        return BearerToken(lambda: str(user["token"]))
    if command := user.get("exec"):
        argv = [program(command["command"]), *(command.get("args") or ())]
        variables = {each["name"]: each["value"] for each in command.get("env") or ()}
        base = os.environ if environment is None else dict(environment)
        return BearerToken(lambda: token_from_command(argv, {**base, **variables}))
    if user.get("username") and user.get("password"):
        return httpx.BasicAuth(user["username"], user["password"])
    if user.get("auth-provider"):
        raise KubeconfigError("auth-provider is not supported. Use exec.")
    return httpx.Auth()


def program(name: str) -> str:
    """`byoc` is this program, also if it is not on PATH."""
    own = Path(sys.executable).with_name("byoc")
    return str(own) if name == "byoc" and own.exists() else name


def token_from_file(file: Path) -> str:
    try:
        return file.read_text().strip()
    except OSError as error:
        raise KubeconfigError(f"tokenFile {file}: {error.strerror}.") from error


def token_from_command(argv: list[str], environment: Mapping[str, str]) -> str:
    import subprocess  # slow to import, and most calls have a token or a certificate

    try:
        done = subprocess.run(argv, env=environment, capture_output=True, check=False)
    except OSError as error:
        raise KubeconfigError(f"Exec {argv[0]} did not start: {error.strerror}.") from error
    if done.returncode:
        problem = done.stderr.decode(errors="replace")
        raise KubeconfigError(f"Exec {argv[0]} returned {done.returncode}: {problem}")
    try:
        return str(json.loads(done.stdout)["status"]["token"])
    except (ValueError, KeyError, TypeError):
        # Without the cause, which holds the output.
        raise KubeconfigError(f"Exec {argv[0]} printed no status.token.") from None
