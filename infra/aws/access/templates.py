"""The onboarding resources of a stack for tools other than Pulumi."""

from collections.abc import Callable, Mapping
from typing import Any

from control.operations.errors import InvalidRequestError
from infra.aws.access.onboarding_settings import planned
from infra.config.stack import StackConfig
from permissions.aws.onboarding.cloudformation import cloudformation
from permissions.aws.onboarding.plan import AccessPlan
from permissions.aws.onboarding.terraform import terraform

TOOLS: Mapping[str, Callable[[AccessPlan], dict[str, Any]]] = {
    "cloudformation": cloudformation,
    "terraform": terraform,
}


def onboarding_template(config: StackConfig, tool: str) -> dict[str, Any]:
    if tool not in TOOLS:
        raise InvalidRequestError(f"{tool!r} is not one of {', '.join(TOOLS)}")
    return TOOLS[tool](planned(config)[0])
