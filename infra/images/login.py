"""Registry logins: the cloud's credentials for ECR and Azure Container Registry, and otherwise the
logins stored by `docker login` or `podman login`."""

from __future__ import annotations

import base64
import json
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from clickhouse_byoc.infra.aws import ecr
from clickhouse_byoc.infra.azure import container_registry as acr
from clickhouse_byoc.infra.images.manifest import ImageError
from clickhouse_byoc.infra.images.reference import DOCKER_HUB

HUB_KEY = "https://index.docker.io/v1/"
"""Docker's files use this old address for Docker Hub."""
HELPER_TIMEOUT_S = 30
NO_LOGIN = "credentials not found"
"""The protocol has no other sign that a helper works, but does not know the registry."""


class Login(NamedTuple):
    user: str
    password: str


def login(registry: str, env: Mapping[str, str]) -> Login | None:
    """Returns None for anonymous access. Raises ImageError if a file or helper is broken."""
    if found := ecr.HOST.fullmatch(registry):
        return decode_login(ecr.token(found[2], env))
    if acr.HOST.fullmatch(registry) and (token := acr.refresh_token(registry, env)):
        return Login(acr.TOKEN_USER, token)
    names = (HUB_KEY, registry) if registry == DOCKER_HUB else (registry, f"https://{registry}")
    for file in login_files(env):
        if known := stored_login(file, names, env):
            return known
    return None


def login_files(env: Mapping[str, str]) -> list[Path]:
    home = Path(env.get("HOME") or "/")
    docker = Path(env.get("DOCKER_CONFIG") or home / ".docker") / "config.json"
    podman = Path(env.get("XDG_RUNTIME_DIR") or "/run/user/none") / "containers" / "auth.json"
    return [Path(env.get("REGISTRY_AUTH_FILE") or podman), docker]


def stored_login(file: Path, names: Sequence[str], env: Mapping[str, str]) -> Login | None:
    """As in Docker, the registry's own helper comes first, then the general one. The entries of the
    file count only without a helper. `names` are the spellings of one registry."""
    try:
        document = json.loads(file.read_bytes().strip() or b"{}")
        helpers, entries = document.get("credHelpers") or {}, document.get("auths") or {}
        own = next((name for name in names if name in helpers), None)
        helper = helpers[own] if own else document.get("credsStore")
        if not helper:
            pairs = (entries.get(name, {}).get("auth") for name in names)
            return next((decode_login(pair) for pair in pairs if pair), None)
    except FileNotFoundError, NotADirectoryError:
        return None
    except (OSError, ValueError, AttributeError, TypeError) as error:
        raise ImageError(f"cannot read the logins in {file}: {error}") from error
    answers = (from_helper(helper, name, file, env) for name in ([own] if own else names))
    return next(filter(None, answers), None)


def from_helper(helper: str, name: str, file: Path, env: Mapping[str, str]) -> Login | None:
    """Docker's credential helper protocol: the helper reads the registry and prints a JSON
    document."""
    program = f"docker-credential-{helper}"
    failure = f"{program}, which {file} names, gives no login for {name}"
    try:
        answer = subprocess.run(
            [program, "get"],
            input=name,
            env=dict(env),
            capture_output=True,
            text=True,
            timeout=HELPER_TIMEOUT_S,
            check=False,
        )
    except FileNotFoundError as error:
        raise ImageError(f"{failure}: it is not on PATH") from error
    except (OSError, subprocess.TimeoutExpired) as error:
        raise ImageError(f"{failure}: {error}") from error
    if answer.returncode:
        if NO_LOGIN in answer.stdout + answer.stderr:
            return None
        said = " ".join((answer.stderr.strip() or answer.stdout).split())
        raise ImageError(f"{failure}: {said or f'exit code {answer.returncode}'}")
    try:
        found = json.loads(answer.stdout)
        return Login(found["Username"], found["Secret"]) if found["Secret"] else None
    except ValueError, KeyError, TypeError:
        raise ImageError(f"{failure}: its answer lacks Username and Secret") from None


def decode_login(pair: str) -> Login:
    """Raises ValueError if it is not in base64."""
    user, _, password = base64.b64decode(pair).decode().partition(":")
    return Login(user, password)
