"""The onboarding resources of a stack for tools other than Pulumi."""

from collections.abc import Callable, Mapping
from typing import Any

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.aws.access.onboarding_settings import plan_access
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.permissions.aws.onboarding.cloudformation import cloudformation
from clickhouse_byoc.permissions.aws.onboarding.plan import AccessPlan
from clickhouse_byoc.permissions.aws.onboarding.terraform import terraform

TOOLS: Mapping[str, Callable[[AccessPlan], dict[str, Any]]] = {
    "cloudformation": cloudformation,
    "terraform": terraform,
}


def onboarding_template(config: AwsStackConfig, tool: str) -> dict[str, Any]:
    if tool not in TOOLS:
        raise InvalidRequestError(f"{tool!r} is not one of {', '.join(TOOLS)}")
    return TOOLS[tool](plan_access(config)[0])
