"""Defines the AWS profile that a stack's program uses, with the role that suits each command.

This keeps the plan identical, whichever role creates or applies it. Only the program's providers
use the profile. The engine and its backend keep the caller's credentials.
"""

from __future__ import annotations

import configparser
import shlex
import sys
import tempfile
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from clickhouse_byoc.common.this_machine import expand_home
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.access import profile as stack_profile
from clickhouse_byoc.infra.aws.clients import FILES
from clickhouse_byoc.operations.deployments.acting import Acting, EngineSetup

CONFIG_FILE, DEFAULT_FILE = FILES["config_file"]


@dataclass(frozen=True, kw_only=True)
class Profile:
    """The profile from a stack's configuration."""

    name: str
    region: str
    role_arns: Mapping[str, str]
    """Keyed by `Acting`."""
    external_id: str | None


def profile_of(file: Path) -> Profile | None:
    """The AWS profile that the program of a stack file uses, if any."""
    found = stack_profile.profile(file)
    return None if found is None else Profile(**found)


def use_profile(deployment: EngineSetup, acting: Acting) -> None:
    """Defines the profile for every run of the engine on this stack. A profile of that name that
    the caller already has is left alone."""
    profile = profile_of(deployment.stack_file)
    if profile is None:
        return
    held = current_profile(deployment.environment)
    if defines(held, profile.name):
        return
    folder = tempfile.TemporaryDirectory(prefix="byoc-aws-")
    deployment.kept.append(folder)
    file = Path(folder.name, "config")
    file.touch(mode=0o600)
    file.write_text(held + section(profile, acting))
    deployment.set_variable(CONFIG_FILE, str(file))


def current_profile(env: Mapping[str, str]) -> str:
    """The caller's AWS configuration, so that other profiles keep working."""
    file = expand_home(env.get(CONFIG_FILE) or DEFAULT_FILE, env)
    try:
        return file.read_text()
    except FileNotFoundError:
        return ""
    except (OSError, UnicodeDecodeError) as error:
        raise InvalidRequestError(
            f"Cannot read the AWS configuration {file}: {error}.",
            f"Set {CONFIG_FILE} to another file.",
        ) from error


def defines(text: str, name: str) -> bool:
    parser = configparser.RawConfigParser(strict=False)
    try:
        parser.read_string(text)
    except configparser.Error as error:
        raise InvalidRequestError(
            f"The AWS configuration is not valid: {error.message}",
            f"Fix it, or set {CONFIG_FILE} to another file.",
        ) from error
    return parser.has_section(f"profile {name}")


def section(profile: Profile, acting: Acting) -> str:
    """AWS SDKs run the process for credentials, and again before they expire."""
    command = [
        own_program(), "aws-session", "--region", profile.region,
        "--role-arn", profile.role_arns[acting],
    ]  # fmt: skip
    if profile.external_id is not None:
        command += ["--external-id", profile.external_id]
    return (
        f"\n[profile {profile.name}]\nregion = {profile.region}\n"
        f"credential_process = {shlex.join(command)}\n"
    )


def own_program() -> str:
    return str(Path(sys.executable).with_name("byoc"))
