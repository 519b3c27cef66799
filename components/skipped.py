"""Outputs of resources that an update has not created, as with `pulumi up --target`."""

from typing import Any

import pulumi


def unknown_if_skipped[T](output: pulumi.Output[T]) -> pulumi.Output[T]:
    """The SDK makes such an output None. If it is unknown, nothing is computed from it."""
    unknown: Any = pulumi.UNKNOWN
    return output.apply(lambda value: unknown if value is None else value)
