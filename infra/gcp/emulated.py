"""Whether Google Cloud is emulated on this machine, as by the local cloud."""

from clickhouse_byoc.common.this_machine import is_on_this_machine
from clickhouse_byoc.infra.environment import Environment

ENDPOINT = "GOOGLE_CONTAINER_CUSTOM_ENDPOINT"
"""The Pulumi provider reads this variable too."""


def is_emulated(environment: Environment) -> bool:
    return is_on_this_machine(environment.get(ENDPOINT, ""))
