"""Which values a property may have. A check returns why a value is wrong, or None."""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Callable, Collection
from functools import cache
from typing import Any

from botocore.loaders import Loader

Check = Callable[[Any], str | None]

ARN = re.compile(r"arn:aws[\w-]*:[\w-]+:[\w-]*:(?:\d{12}|aws|aws-managed|)?:.+", re.ASCII)


def one_of(*accepted: object) -> Check:
    return in_collection(lambda: accepted)


def enum(service: str, shape: str) -> Check:
    """The values that AWS's own service model lists."""
    return in_collection(lambda: model_shapes(service)[shape]["enum"])


def in_collection(accepted: Callable[[], Collection[object]]) -> Check:
    def check(value: Any) -> str | None:
        if value in accepted():
            return None
        return f"must be one of {', '.join(map(str, accepted()))}"

    return check


@cache
def model_shapes(service: str) -> dict[str, dict[str, Any]]:
    shapes: dict[str, dict[str, Any]] = Loader().load_service_model(service, "service-2")["shapes"]
    return shapes


def between(lowest: int, highest: int) -> Check:
    return lambda value: (
        None if lowest <= value <= highest else f"must be between {lowest} and {highest}"
    )


def at_least(lowest: int) -> Check:
    return lambda value: None if value >= lowest else f"must be {lowest} or more"


def text(pattern: str, longest: int, characters: str) -> Check:
    known = re.compile(pattern, re.ASCII)

    def check(value: Any) -> str | None:
        if len(value) > longest:
            return f"has {len(value)} characters, and may have {longest}"
        return None if known.fullmatch(value) else f"may only have {characters}"

    return check


def length(shortest: int, longest: int) -> Check:
    return lambda value: (
        None
        if shortest <= len(value) <= longest
        else f"has {len(value)} characters, and may have {shortest} to {longest}"
    )


def arn(value: Any) -> str | None:
    return None if not value or ARN.fullmatch(value) else "must be an ARN"


def json_document(value: Any) -> str | None:
    try:
        json.loads(value)
    except ValueError as error:
        return f"must be a JSON document: {error}"
    return None


def policy(value: Any) -> str | None:
    if value and not value.lstrip().startswith("{"):
        return "must be a JSON policy document"
    return json_document(value) if value else None


def network(shortest: int = 0, longest: int = 32) -> Check:
    def check(value: Any) -> str | None:
        try:
            known = ipaddress.IPv4Network(value)
        except ValueError as error:
            return f"must be an IPv4 network: {error}"
        if shortest <= known.prefixlen <= longest:
            return None
        return f"must have a prefix from /{shortest} to /{longest}"

    return check


def network_v6(value: Any) -> str | None:
    try:
        ipaddress.IPv6Network(value)
    except ValueError as error:
        return f"must be an IPv6 network: {error}"
    return None
