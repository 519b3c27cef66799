"""Stacks of the user's own Pulumi programs, which have `Deployment` components of the library."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.fixed.state import name_of
from clickhouse_byoc.infra.nesting import as_own_stack, find_components
from clickhouse_byoc.operations.deployments.environment import DEPLOYMENT_VARIABLE


def component_state(
    stack: str, state: Mapping[str, Any], environment: Mapping[str, str]
) -> dict[str, Any] | None:
    """The state of the chosen or only component, as if it had a stack of its own. None if the stack
    has no component."""
    resources, wanted = state.get("resources") or (), environment.get(DEPLOYMENT_VARIABLE)
    found = find_components(resources)
    if not found and not wanted:
        return None
    chosen = [each for each in found if not wanted or name_of(each) == wanted]
    if len(chosen) == 1:
        return {**state, "resources": as_own_stack(chosen[0], resources)}
    names = ", ".join(sorted(map(name_of, found)))
    raise InvalidRequestError(
        f"Stack {stack} has no Deployment resource named {wanted!r}."
        if wanted
        else f"Stack {stack} has {len(found)} deployments.",
        f"Choose one with `byoc --deployment NAME COMMAND`: {names}."
        if found
        else f"Leave out --deployment, and unset {DEPLOYMENT_VARIABLE}.",
    )


def require_stack_file_program(stack: str, state: Mapping[str, Any]) -> None:
    """Other resources of such a stack are the user's, and the commands do not know their data."""
    if find_components(state.get("resources") or ()):
        raise InvalidRequestError(
            f"Stack {stack} belongs to a program that uses the library.",
            "Delete its deployments with Pulumi, as docs/library.md describes.",
        )
