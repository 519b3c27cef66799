"""The environment of a deployment, kept in a separate file."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path

from clickhouse_byoc.errors import OperationError

DEPLOYMENT_VARIABLE = "BYOC_DEPLOYMENT"
LOCAL_STACK = "local"
PATH_PREFIX = "PATH_PREFIX"
"""Folders that go in front of the caller's PATH."""
REMEDY = "Fix the file. For the local cloud, `byoc local up` recreates it."


def read_environment(file: Path) -> dict[str, str]:
    try:
        document = json.loads(file.read_text())
    except (OSError, ValueError) as error:
        raise OperationError(f"Cannot read {file}: {error}", REMEDY) from error
    if not isinstance(document, dict) or not all(isinstance(v, str) for v in document.values()):
        raise OperationError(f"{file} is not a JSON object of strings.", REMEDY)
    return document


def with_variables(variables: Mapping[str, str], env: Mapping[str, str]) -> dict[str, str]:
    """Returns `env` with the variables set and the folders of PATH_PREFIX first in PATH."""
    prefix = [part for part in variables.get(PATH_PREFIX, "").split(":") if part]
    rest = [part for part in env.get("PATH", "").split(":") if part and part not in prefix]
    values = {name: value for name, value in variables.items() if name != PATH_PREFIX}
    return {**env, **values, "PATH": ":".join([*prefix, *rest])}
