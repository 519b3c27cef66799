"""`$(VAR)` in commands, arguments and values; `$$(VAR)` stays as `$(VAR)`."""

from __future__ import annotations

import re
from collections.abc import Mapping

REFERENCE = re.compile(r"\$\$|\$\(([^()]*)\)")


def expand(text: str, variables: Mapping[str, str]) -> str:
    """A name that is not defined stays as it is written."""

    def substitute(match: re.Match[str]) -> str:
        if match[0] == "$$":
            return "$"
        return variables.get(match[1], match[0])

    return REFERENCE.sub(substitute, text)
