"""Reads from the Pulumi CLI without the Automation API, whose import takes longer than the call."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from clickhouse_byoc.errors import OperationError

NO_PULUMI = (
    'For the local cloud, run `byoc local up` and `eval "$(byoc local env)"`.'
    " For other stacks, install it: https://www.pulumi.com/docs/install/"
)

COLLECT_LATE = {"GOGC": "off", "GOMEMLIMIT": "1GiB"}
"""A short call ends before garbage collection matters. This saves a sixth of its time."""


def not_installed() -> OperationError:
    return OperationError("The Pulumi CLI is not on PATH.", NO_PULUMI)


def run(
    arguments: Sequence[str], project: Path, environment: Mapping[str, str]
) -> subprocess.CompletedProcess[str]:
    try:
        return subprocess.run(
            ["pulumi", *arguments, "--non-interactive"],
            cwd=project,
            env={**COLLECT_LATE, **environment, "PULUMI_AUTOMATION_API": "true"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
        )
    except FileNotFoundError:
        raise not_installed() from None


def read(arguments: Sequence[str], project: Path, environment: Mapping[str, str]) -> str:
    """Raises the Automation API's CommandError if the command fails."""
    done = run(arguments, project, environment)
    if done.returncode:
        from pulumi.automation import CommandResult
        from pulumi.automation.errors import create_command_error

        raise create_command_error(
            CommandResult(stdout=done.stdout, stderr=done.stderr, code=done.returncode)
        )
    return done.stdout


def state_in(export: str) -> dict[str, Any]:
    return dict(json.loads(export).get("deployment") or {})
