"""Rules on pods as CEL expressions, which the API server evaluates."""

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

Parameters = Mapping[str, Any]


class Each(StrEnum):
    """What an expression checks; `c` is one of these containers."""

    POD = "pod"
    CONTAINER = "containers"
    """Including init and ephemeral containers."""
    RESERVED = "reserved"
    """This is like CONTAINER, but excludes ephemeral containers, which cannot request resources."""
    SERVER = "servers"
    """This excludes init and ephemeral containers."""


VARIABLES = {
    "pod": (
        "dyn(object).kind == 'Pod' ? dyn(object).spec"
        " : dyn(object).kind == 'CronJob' ? dyn(object).spec.jobTemplate.spec.template.spec"
        " : dyn(object).spec.template.spec"
    ),
    "servers": "variables.pod.?containers.orValue([])",
    "reserved": "variables.servers + variables.pod.?initContainers.orValue([])",
    "containers": "variables.reserved + variables.pod.?ephemeralContainers.orValue([])",
}
"""The order matters: a variable sees only those before it."""


@dataclass(frozen=True, kw_only=True)
class Cel:
    """A CEL expression that is true if a pod complies with the rule."""

    holds: str | Callable[[Parameters], str]
    each: Each = Each.POD
    kinds: tuple[str, ...] = ()
    """The kinds of objects it applies to, if not all that create pods."""

    def expression(self, parameters: Parameters) -> str:
        return self._of_kinds(self._everywhere(self._holds(parameters)))

    def message(self, rule: str, says: str, parameters: Parameters) -> str:
        """CEL for the error message, which names the containers."""
        if self.each is Each.POD:
            return quoted(f"{rule}: {says}")
        wrong = f"variables.{self.each}.filter(c, !({self._holds(parameters)})).map(c, c.name)"
        return f"{quoted(f'{rule}: container ')} + {wrong}.join(', ') + {quoted(f': {says}')}"

    def _holds(self, parameters: Parameters) -> str:
        return self.holds if isinstance(self.holds, str) else self.holds(parameters)

    def _everywhere(self, holds: str) -> str:
        return holds if self.each is Each.POD else f"variables.{self.each}.all(c, {holds})"

    def _of_kinds(self, expression: str) -> str:
        if not self.kinds:
            return expression
        return f"!(dyn(object).kind in {quoted_list(self.kinds)}) || ({expression})"


def field(place: str, path: str, default: str) -> str:
    """A field that may be missing, at any step of its path."""
    return f"{place}.?{'.?'.join(path.split('.'))}.orValue({default})"


def inherited_field(path: str, default: str) -> str:
    """A field that a container inherits from its pod."""
    return field("c", path, field("variables.pod", path, default))


def quoted(text: str) -> str:
    """A string of CEL has JSON's escapes."""
    return json.dumps(text)


def quoted_list(values: Sequence[str]) -> str:
    return json.dumps(list(values))
