"""The package's optional dependencies."""

from __future__ import annotations

import re
import shlex
from importlib.metadata import requires

DISTRIBUTION = "clickhouse-byoc"
OPTIONAL = re.compile(r"""(.+?) *; extra == ["'](\w+)["']""")
LIMITS_PROTOBUF = re.compile(r"pulumi(-policy)?[<>=]")


def extras() -> dict[str, list[str]]:
    """Returns the requirements of each extra."""
    found: dict[str, list[str]] = {}
    for line in requires(DISTRIBUTION) or ():
        if optional := OPTIONAL.fullmatch(line):
            found.setdefault(optional[2], []).append(optional[1])
    return found


def install_command(extra: str) -> str:
    """Names the dependencies and not this package, which pip might fetch from a stranger.
    pip keeps the limits only of packages that it is given, and Pulumi's limit protobuf."""
    limits = [line for line in requires(DISTRIBUTION) or () if LIMITS_PROTOBUF.match(line)]
    return shlex.join(["pip", "install", *extras()[extra], *limits])
