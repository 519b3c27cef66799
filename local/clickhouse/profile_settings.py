"""Settings of the profile `default` in users.xml, put into the statement that defines it."""

from __future__ import annotations

import re
from collections.abc import Mapping

from clickhouse_byoc.local.clickhouse.server_config import ServerConfig

PROFILE = "default"
DEFINITION = re.compile(rf"ATTACH SETTINGS PROFILE `?{PROFILE}`?(?= |;|$)")
ITEM = re.compile(r"(?:'(?:[^'\\]|\\.)*'|[^,;'])+")
NUMBER = re.compile(r"-?[0-9.]+")


def settings_in(users: ServerConfig) -> dict[str, str]:
    """Returns the profile's settings without their constraints."""
    return {
        element.tag: (element.text or "").strip()
        for root in users.roots
        for element in root.findall(f"profiles/{PROFILE}/*")
        if not len(element)
    }


def with_settings(text: str, before: Mapping[str, str], now: Mapping[str, str]) -> str:
    """Only changes what differs, because the engine writes some values in its own way."""
    definition = DEFINITION.match(text)
    if definition is None or before == now:
        return text
    head, rest = text[: definition.end()], text[definition.end() :].strip(" ;\n")
    items = {}
    for item in ITEM.findall(rest.removeprefix("SETTINGS ")):
        name, _, value = item.strip().partition(" ")
        items[name] = value
    for name in before.keys() - now.keys():
        items.pop(name, None)
    for name, value in now.items():
        if before.get(name) != value:
            items[name] = f"= {value}" if NUMBER.fullmatch(value) else f"= '{value}'"
    settings = ", ".join(f"{name} {value}".strip() for name, value in items.items())
    return f"{head} SETTINGS {settings};" if settings else f"{head};"
