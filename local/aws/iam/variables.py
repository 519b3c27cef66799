"""Policy variables: `${aws:PrincipalTag/team}` and the like in resources and conditions."""

from __future__ import annotations

import re
from collections.abc import Mapping

VARIABLE = re.compile(r"\$\{([^}]+)\}")
LITERALS = {"*": "[*]", "?": "[?]", "$": "$"}


def substitute_variables(text: str, keys: Mapping[str, str | list[str]]) -> str | None:
    """Substitutes variables by lower-case key, or returns None if one has no value.

    An escaped wildcard character, or one that comes from a value, is matched literally.
    """
    missing = False

    def value(found: re.Match[str]) -> str:
        nonlocal missing
        name, _, default = (part.strip() for part in found[1].partition(","))
        if name in LITERALS:
            return LITERALS[name]
        given = keys.get(name.lower())
        if isinstance(given, str):
            return given.replace("*", LITERALS["*"]).replace("?", LITERALS["?"])
        if default:
            return default.strip("'")
        missing = True
        return ""

    text = VARIABLE.sub(value, text)
    return None if missing else text
