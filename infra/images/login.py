"""Registry logins: the cloud's credentials for ECR and Azure Container Registry, and otherwise the
logins stored by `docker login` or `podman login`."""

from __future__ import annotations

import base64
import binascii
import json
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from clickhouse_byoc.infra.aws import ecr
from clickhouse_byoc.infra.azure import container_registry as acr
from clickhouse_byoc.infra.images.reference import DOCKER_HUB

HUB_KEY = "https://index.docker.io/v1/"
"""Docker's files use this old address for Docker Hub."""
HELPER_TIMEOUT_S = 30


class Login(NamedTuple):
    user: str
    password: str


def login(registry: str, env: Mapping[str, str]) -> Login | None:
    """Returns None for anonymous access."""
    if found := ecr.HOST.fullmatch(registry):
        return decode_login(ecr.token(found[2], env))
    if acr.HOST.fullmatch(registry) and (token := acr.refresh_token(registry, env)):
        return Login(acr.TOKEN_USER, token)
    names = (HUB_KEY, registry) if registry == DOCKER_HUB else (registry, f"https://{registry}")
    for document in login_files(env):
        for name in names:
            if known := stored_login(document, name, env):
                return known
    return None


def login_files(env: Mapping[str, str]) -> Iterator[Mapping[str, Any]]:
    home = Path(env.get("HOME") or "/")
    docker = Path(env.get("DOCKER_CONFIG") or home / ".docker") / "config.json"
    podman = Path(env.get("XDG_RUNTIME_DIR") or "/run/user/none") / "containers" / "auth.json"
    for file in (
        Path(env["REGISTRY_AUTH_FILE"]) if env.get("REGISTRY_AUTH_FILE") else podman,
        docker,
    ):
        if file.is_file():
            yield json.loads(file.read_text())


def stored_login(document: Mapping[str, Any], name: str, env: Mapping[str, str]) -> Login | None:
    helper = document.get("credHelpers", {}).get(name) or document.get("credsStore")
    entry = document.get("auths", {}).get(name, {})
    if entry.get("auth"):
        return decode_login(entry["auth"])
    return from_helper(helper, name, env) if helper else None


def from_helper(helper: str, name: str, env: Mapping[str, str]) -> Login | None:
    """Docker's credential helper protocol: the helper reads the registry and prints a JSON
    document."""
    try:
        answer = subprocess.run(
            [f"docker-credential-{helper}", "get"],
            input=name,
            env=dict(env),
            capture_output=True,
            text=True,
            timeout=HELPER_TIMEOUT_S,
            check=True,
        )
        found = json.loads(answer.stdout)
        return Login(found["Username"], found["Secret"])
    except (OSError, ValueError, KeyError, subprocess.SubprocessError):
        return None  # it has no login for this registry


def decode_login(pair: str) -> Login:
    try:
        user, _, password = base64.b64decode(pair).decode().partition(":")
    except (binascii.Error, UnicodeDecodeError):
        return Login("", "")
    return Login(user, password)
