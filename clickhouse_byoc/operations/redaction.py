"""Removes secrets from the output of other programs before it is shown or logged."""

from __future__ import annotations

import re
from collections.abc import Mapping

from clickhouse_byoc.operations.clouds import CLOUDS

MASK = "[secret]"
SECRET_VARIABLES = (
    *(name for cloud in CLOUDS for name in cloud.secret_variables),
    "PULUMI_CONFIG_PASSPHRASE",
    "PULUMI_ACCESS_TOKEN",
    "BYOC_SQL_PASSWORD",
    "BYOC_SOURCE_PASSWORD",
)
MIN_SECRET_LENGTH = 6
PATTERNS = (
    *(re.compile(pattern) for cloud in CLOUDS for pattern in cloud.secret_patterns),
    re.compile(r"tskey-[\w-]+"),
    re.compile(r"(?i)(?<=bearer )[\w.~+/-]{8,}=*"),
    re.compile(r"""(?i)(?<=password[=:])\s*[^\s"',;&]+"""),
    re.compile(r"(?<=://)[^/\s:@]+:[^/\s@]+(?=@)"),
)


def redact(text: str, environment: Mapping[str, str]) -> str:
    for name in SECRET_VARIABLES:
        value = environment.get(name, "")
        if len(value) >= MIN_SECRET_LENGTH:
            text = text.replace(value, MASK)
    for pattern in PATTERNS:
        text = pattern.sub(MASK, text)
    return text
