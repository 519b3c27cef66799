"""Optional packages that only some commands need."""

from __future__ import annotations

import re

from clickhouse_byoc.common.extras import extras, install_command
from clickhouse_byoc.errors import OperationError


def missing_extra(module: str) -> OperationError | None:
    """Returns an error that names the extra to install, or None if no extra has the module."""
    name = module.partition(".")[0]
    for extra, requirements in extras().items():
        if any(re.split(r"[^\w.-]", each)[0] in (name, f"{name}-cffi") for each in requirements):
            return OperationError(
                f"This command needs the package {name}, which is not installed.",
                f"Install the extra `{extra}` with: {install_command(extra)}",
            )
    return None
