"""Delays an output until other resources exist."""

from collections.abc import Iterable
from typing import Any

import pulumi


def once(value: pulumi.Output[str], there: Iterable[pulumi.Output[Any]]) -> pulumi.Output[str]:
    """Returns `value` once every output in `there` has resolved."""
    return pulumi.Output.all(value, *there).apply(_first)


def _first(values: list[str]) -> str:
    return values[0]
